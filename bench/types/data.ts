/** Generates strings, hashes and sets, and stores them. */

import { batchesOf, drive, storeKeys } from '../support/drive.js';
import { keyOf, valueText } from '../support/requests.js';
import type { RunningServer } from '../support/servers.js';

export const VALUE = valueText(64);
export const VALUE_REPLY = `$${VALUE.length}\r\n${VALUE}\r\n`;
export const OK = '+OK\r\n';
export const ONE = ':1\r\n';
export const INTEGER = /:[1-9]\d*\r\n/;
/** Elements of a small key. */
export const SMALL = 10;
export const BATCH_ELEMENTS = 500;
export const FILL_CONNECTIONS = 4;

/** Stores the data of a workload. */
export type Fill = (server: RunningServer) => Promise<void>;

/** `keys` hashes or sets, named `<prefix>0` and so on, of `size` elements each. */
export interface Collections {
  readonly prefix: string;
  readonly keys: number;
  readonly size: number;
  /** Length of a field's name or of a member. */
  readonly nameBytes: number;
  /** The value of every field. Sets have none. */
  readonly value?: string;
  /** The number of the first element; 0 by default. */
  readonly first?: number;
}

/** Never an integer, which servers store more compactly. */
export function elementName(index: number, bytes: number): string {
  return `e${String(index).padStart(bytes - 1, '0')}`;
}

export function stringKey(index: number): string {
  return keyOf({ prefix: 'key:', count: 0 }, index);
}

export async function storeStrings(server: RunningServer, count: number): Promise<void> {
  await storeKeys(server, { prefix: 'key:', count }, VALUE);
}

/** A divisor of `size`, so that all requests have the same reply. */
export function elementsPerRequest(size: number): number {
  let each = Math.min(size, 100);
  while (size % each !== 0) each--;
  return each;
}

/** Writes every element once. The replies must confirm that all of them are `state`. */
export async function store(
  server: RunningServer,
  { prefix, keys, size, nameBytes, value, first = 0 }: Collections,
  state: 'new' | 'existing' = 'new',
): Promise<void> {
  const each = elementsPerRequest(size);
  const request = (i: number): string[] => {
    const args = [value === undefined ? 'SADD' : 'HSET', prefix + Math.floor((i * each) / size)];
    for (let n = 0; n < each; n++) {
      args.push(elementName(first + ((i * each) % size) + n, nameBytes));
      if (value !== undefined) args.push(value);
    }
    return args;
  };
  const batches = batchesOf((keys * size) / each, Math.ceil(BATCH_ELEMENTS / each), request);
  await drive(server, batches, `:${state === 'new' ? each : 0}\r\n`, FILL_CONNECTIONS);
}
