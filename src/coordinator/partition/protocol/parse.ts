/** Checks what other nodes and operators send, before it can reach the log. Each function throws on bad input. */

import { BINS } from '../../../engine/layout/bins.js';
import type { ClusterMap } from './map.js';

export type Check = (value: unknown) => boolean;

export const isText: Check = (value) => typeof value === 'string';
export const isFlag: Check = (value) => typeof value === 'boolean';
export const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
export const isGroupId: Check = (value) => typeof value === 'string' && /^[0-9a-f]{8}$/.test(value);
export const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
export const shape =
  (fields: Readonly<Record<string, Check>>): Check =>
  (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(fields).every(([name, check]) => check((value as Record<string, unknown>)[name]));

export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);

export const isHostPort: Check = shape({ host: isText, port: isCount });

const isNode = shape({
  name: isText,
  peerAddress: isText,
  address: shape({ host: isText, port: isCount, tlsPort: isCount, hostname: isText, zone: optional(isText) }),
  isVoter: isFlag,
});

const isMap = shape({
  cluster: isText,
  replicas: isCount,
  generation: optional(isCount),
  claims: listOf(shape({ owner: isGroupId, epoch: isCount })),
  groups: listOf(
    shape({
      id: isGroupId,
      version: isCount,
      nodes: listOf(isNode),
      leader: isText,
      draining: listOf(isText),
      isRetired: isFlag,
      generation: optional(isCount),
    }),
  ),
});

/** With `known`, it may be a part of a map, which leaves out owners that the receiver knows. */
export function checkMap(value: unknown, known?: ClusterMap): ClusterMap {
  if (isMap(value)) {
    const map = value as ClusterMap;
    const ids = new Set([...map.groups, ...(known?.groups ?? [])].map(({ id }) => id));
    if (map.claims.length === BINS && map.claims.every(({ owner }) => ids.has(owner))) return map;
  }
  throw new Error('this is no map of a cluster');
}

export function parseGroupId(word: string): string {
  if (!isGroupId(word)) throw new Error('the id of a group has 8 hexadecimal digits');
  return word;
}

export function parseCount(word: string): number {
  if (!/^\d{1,15}$/.test(word)) throw new Error('value is not an integer or out of range');
  return Number(word);
}

/** Returns each bin once, in rising order. */
export function parseBins(words: readonly string[]): number[] {
  const bins = [...new Set(words.map(parseCount))].sort((a, b) => a - b);
  if (bins.some((bin) => bin >= BINS)) throw new Error(`bins are numbered from 0 to ${BINS - 1}`);
  return bins;
}
