/** Helpers for the tests of the shards' indexes. */
import { expect } from 'vitest';
import type { Random } from '../../../support/random.js';
import { type Arg, bulkBytes, elementsOf } from '../../../support/resp.js';
import type { Stack } from '../../../support/stack.js';

export interface Results {
  readonly total: number;
  readonly keys: string[];
  readonly documents: Record<string, string>[];
}

/** Parses a RESP2 reply of FT.SEARCH. */
export function resultsOf(reply: string): Results {
  expect(reply).toMatch(/^\*/);
  const [total, ...rest] = elementsOf(Buffer.from(reply, 'latin1'));
  const text = (bulk: Buffer): string => bulkBytes(bulk).toString('latin1');
  const isList = (element: Buffer): boolean => element[0] === 0x2a;
  const documents = rest.filter(isList).map((list) => {
    const words = elementsOf(list).map(text);
    return Object.fromEntries(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]]] : [])));
  });
  return { total: Number(total?.toString().slice(1)), keys: rest.filter((one) => !isList(one)).map(text), documents };
}

export async function search(stack: Stack, ...args: Arg[]): Promise<Results> {
  return resultsOf(await stack.ask('FT.SEARCH', 'i', ...args));
}

export async function countOf(stack: Stack, query: string): Promise<number> {
  return (await search(stack, query, 'LIMIT', 0, 0)).total;
}

export async function createIndex(stack: Stack, definition: string): Promise<void> {
  expect(await stack.line(`FT.CREATE i ${definition}`)).toBe('+OK\r\n');
}

/** Sends `count` requests, a hundred at a time. Returns the errors. */
export async function sendMany(stack: Stack, count: number, requestOf: (i: number) => Arg[]): Promise<string[]> {
  const errors: string[] = [];
  for (let at = 0; at < count; at += 100) {
    const requests = Array.from({ length: Math.min(100, count - at) }, (_, i) => requestOf(at + i));
    errors.push(...(await stack.askAll(...requests)).filter((reply) => reply.startsWith('-')));
  }
  return errors;
}

export const floatBytes = (vector: ArrayLike<number>): Buffer => Buffer.from(Float32Array.from(vector).buffer);

/** About normally distributed. */
export function randomVector(random: Random, dimensions: number, scale = 1): Float32Array {
  return new Float32Array(dimensions).map(() => {
    const word = random.word();
    return (scale * ((word & 255) + ((word >> 8) & 255) + ((word >> 16) & 255) + (word >>> 24) - 510)) / 148;
  });
}

export const usedBytes = ({ shards }: Stack): number =>
  shards.reduce((sum, { exports }) => sum + exports.usedBytes(), 0);
export const indexBytes = ({ shards }: Stack): number =>
  shards.reduce((sum, { exports }) => sum + exports.indexBytes(), 0);
