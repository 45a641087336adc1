/** Selects values by the paths that the generator writes: well-formed ones, whose filters have no parentheses inside. */
import { areEqual, isNumber, type Json, type JsonObject, parseJson } from './json-value.js';

/** A value and where it is. A root is the one element of an array. */
export interface Place {
  readonly parent: Json[] | JsonObject;
  readonly name: number | string;
  readonly value: Json;
  readonly outer: Place | undefined;
}

const STRING = String.raw`"(?:[^"\\]|\\.)*"`;
const SEGMENT = new RegExp(String.raw`\.\.|\[\?\((?:${STRING}|[^)"])*\)\]|\[(?:${STRING}|[^\]"])*\]|[^.[]+`, 'gs');
const SELECTOR = new RegExp(`${STRING}|[^,]+`, 'gs');

export const isLegacy = (path: string): boolean => !/^\$($|[.[])/.test(path);

export function segmentsOf(path: string): string[] {
  return (isLegacy(path) ? path : path.slice(1)).match(SEGMENT) ?? [];
}

const unquote = (text: string): string => text.slice(1, -1).replace(/\\(["\\])/g, '$1');

/** The name or index, if the segment is just one. */
export function onlyName(segment: string): string | number | undefined {
  if (new RegExp(String.raw`^\[${STRING}\]$`, 's').test(segment)) return unquote(segment.slice(1, -1));
  if (/^\[-?\d+\]$/.test(segment)) return Number(segment.slice(1, -1));
  return /^[[.*]/.test(segment) ? undefined : segment;
}

export function rootOf(holder: Json[]): Place {
  return { parent: holder, name: 0, value: holder[0] as Json, outer: undefined };
}

export function membersOf(outer: Place): Place[] {
  const parent = outer.value;
  if (typeof parent !== 'object' || parent === null) return [];
  return [...parent.entries()].map(([name, value]) => ({ parent, name, value, outer }));
}

const descendants = (place: Place): Place[] => [place, ...membersOf(place).flatMap(descendants)];

export function select(segments: readonly string[], from: Place, root = from): Place[] {
  let places = [from];
  for (const segment of segments) places = places.flatMap((place) => follow(segment, place, root));
  return places;
}

function follow(segment: string, place: Place, root: Place): Place[] {
  if (segment === '..') return descendants(place);
  const members = membersOf(place);
  if (segment.startsWith('[?')) return members.filter((member) => passes(segment.slice(3, -2), member, root));
  if (!segment.startsWith('[')) return members.filter(({ name }) => segment === '*' || name === segment);
  return (segment.slice(1, -1).match(SELECTOR) as string[]).flatMap((selector) => {
    if (selector === '*') return members;
    if (selector.startsWith('"')) return members.filter(({ name }) => name === unquote(selector));
    if (!Array.isArray(place.value)) return [];
    const [start, end, stride] = selector.split(':');
    const first = Number(start) < 0 ? Math.max(members.length + Number(start), 0) : Number(start);
    const range = members.slice(first, end === undefined ? first + 1 : end === '' ? undefined : Number(end));
    return range.filter((_, i) => i % Number(stride || 1) === 0);
  });
}

function passes(filter: string, current: Place, root: Place): boolean {
  const valuesOf = (operand: string): Json[] =>
    /^[@$]/.test(operand)
      ? select(segmentsOf(`$${operand.slice(1)}`), operand[0] === '@' ? current : root, root).map(({ value }) => value)
      : [operand.startsWith('"') ? unquote(operand) : (parseJson(operand) as Json)];
  const holds = (test: string): boolean => {
    if (test.startsWith('!')) return !holds(test.slice(1));
    const [left = '', operator, right = ''] = test.split(/ ([=!<>]=|[<>]|=~) /);
    if (operator === undefined) return valuesOf(left).length !== 0;
    if (operator === '!=') return !holds(`${left} == ${right}`);
    const others = valuesOf(right);
    return valuesOf(left).some((a) => others.some((b) => compares(a, operator, b)));
  };
  return filter.split(' || ').some((all) => all.split(' && ').every(holds));
}

function compares(a: Json, operator: string, b: Json): boolean {
  if (operator === '==') return areEqual(a, b, false);
  const areStrings = typeof a === 'string' && typeof b === 'string';
  if (operator === '=~') return areStrings && new RegExp(b, 'u').test(a);
  let order = Number.NaN;
  if (areStrings) order = Buffer.compare(Buffer.from(a), Buffer.from(b));
  else if (typeof a === 'bigint' && typeof b === 'bigint') order = Number(a - b);
  else if ((isNumber(a) && isNumber(b)) || (typeof a === 'boolean' && typeof b === 'boolean') || (a ?? b) === null)
    order = Number(a) - Number(b);
  return (
    (order < 0 && operator[0] === '<') || (order > 0 && operator[0] === '>') || (order === 0 && operator[1] === '=')
  );
}
