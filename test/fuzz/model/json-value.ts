/** JSON values as plain data: integers are bigints, doubles are numbers, and objects are maps, which keep their order. */
import { readElements } from '../../../src/lifecycle/snapshot/rdb/elements.js';
import type { Tree } from './state.js';

export type Json = null | boolean | bigint | number | string | Json[] | JsonObject;
export type JsonObject = Map<string, Json>;

export const JSON_TYPE = 'ReJSON-RL';
const TOKENS = /"(?:[^"\\]|\\.)*"|[[\]{}]|[^\s"[\]{},:]+/g;

export const fitsInteger = (n: bigint): boolean => n >= -(2n ** 63n) && n < 2n ** 64n;
export const isNumber = (value: Json): value is bigint | number => ['bigint', 'number'].includes(typeof value);

/** Undefined if the text is no JSON. */
export function parseJson(text: string): Json | undefined {
  try {
    JSON.parse(text);
  } catch {
    return undefined;
  }
  const tokens = (text.match(TOKENS) as string[]).reverse();
  const isAtEnd = (closer: string): boolean => tokens.at(-1) === closer && tokens.pop() !== undefined;
  const read = (): Json => {
    const token = tokens.pop() as string;
    if (token === '[') {
      const elements: Json[] = [];
      while (!isAtEnd(']')) elements.push(read());
      return elements;
    }
    if (token === '{') {
      const members: JsonObject = new Map();
      while (!isAtEnd('}')) members.set(read() as string, read());
      return members;
    }
    return /^(0|-?[1-9]\d*)$/.test(token) && fitsInteger(BigInt(token)) ? BigInt(token) : JSON.parse(token);
  };
  return read();
}

function floatText(x: number): string {
  if (x === 0) return Object.is(x, 0) ? '0.0' : '-0.0';
  if (Math.abs(x) >= 1e16 || Math.abs(x) < 1e-5) return x.toExponential().replace('+', '');
  return Number.isInteger(x) ? `${x}.0` : `${x}`;
}

export interface Layout {
  readonly INDENT?: string;
  readonly NEWLINE?: string;
  readonly SPACE?: string;
}

export function jsonText(value: Json, layout: Layout = {}, level = 0): string {
  if (typeof value === 'number') return floatText(value);
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value !== 'object' || value === null) return String(value);
  const { INDENT = '', NEWLINE = '', SPACE = '' } = layout;
  const members = [...value.entries()].map(([name, member]) => {
    const label = typeof name === 'string' ? `${JSON.stringify(name)}:${SPACE}` : '';
    return `${NEWLINE}${INDENT.repeat(level + 1)}${label}${jsonText(member, layout, level + 1)}`;
  });
  const inside = members.length === 0 ? '' : `${members.join(',')}${NEWLINE}${INDENT.repeat(level)}`;
  return Array.isArray(value) ? `[${inside}]` : `{${inside}}`;
}

/** With `isStrict`, no integer equals a double. */
export function areEqual(a: Json | undefined, b: Json | undefined, isStrict: boolean): boolean {
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((one, i) => areEqual(one, b[i], isStrict));
  if (a instanceof Map && b instanceof Map)
    return a.size === b.size && [...a].every(([name, one]) => areEqual(one, b.get(name), isStrict));
  return typeof a === typeof b || isStrict
    ? a === b
    : isNumber(a ?? null) && isNumber(b ?? null) && Number(a) === Number(b);
}

/** Puts the text together from the saved records (engine/type/json/document/records.ts). */
function savedText(saved: Buffer): string {
  const chunks = new Map<number, string[]>();
  for (const { name, value } of readElements(saved).slice(1)) {
    const record = Buffer.concat([name, value]);
    const owner = record.readUInt32BE();
    chunks.set(owner, [...(chunks.get(owner) ?? []), record.toString('utf8', 13, record.length - 1)]);
  }
  const inside = (owner: number): string =>
    // biome-ignore lint/suspicious/noControlCharactersInRegex: a reference begins with one
    (chunks.get(owner) ?? []).join(',').replace(/([\x01\x02])([a-p]{8})/g, (_, kind: string, letters: string) => {
      const id = [...letters].reduce((sum, letter) => sum * 16 + letter.charCodeAt(0) - 0x61, 0);
      return kind === '\x01' ? `[${inside(id * 4 + 1)}]` : `{${inside(id * 4 + 2)}}`;
    });
  return inside(0);
}

/** Its value must not be changed once it is stored. */
export class JsonDocument implements Tree {
  readonly type = JSON_TYPE;
  readonly savedType = 'module';
  readonly value: Json;

  constructor(value: Json) {
    this.value = value;
  }

  reads(key: string): string[][] {
    return [['JSON.GET', key]];
  }

  isSavedAs(saved: Buffer): boolean {
    return savedText(saved) === jsonText(this.value);
  }
}
