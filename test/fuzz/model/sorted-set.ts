/** A sorted set of the model, and the replies that list members. */
import { isDeepStrictEqual } from 'node:util';
import { readElements } from '../../../src/lifecycle/snapshot/rdb/elements.js';
import { doubleText } from '../../support/double-text.js';
import { array, bulk } from './reply.js';
import type { Model, Tree } from './state.js';

export type Scored = readonly [member: string, score: number];

export class SortedSet implements Tree {
  readonly type = 'zset';
  /** By score, then by member. */
  readonly members: readonly Scored[];

  constructor(members: Iterable<Scored>) {
    // Adding 0 turns -0 into 0.
    const normal = Array.from(members, ([member, score]): Scored => [member, score + 0]);
    this.members = normal.sort(([a, x], [b, y]) => ((x === y ? a < b : x < y) ? -1 : 1));
  }

  reads(key: string): string[][] {
    return [['ZRANGE', key, '0', '-1', 'WITHSCORES']];
  }

  isSavedAs(saved: Buffer): boolean {
    const found = readElements(saved).map(({ name, value }) => [value.toString('latin1'), name.readDoubleLE()]);
    return isDeepStrictEqual(found, this.members);
  }
}

/** A missing key has no members. */
export function membersOf(model: Model, key: string): readonly Scored[] {
  return model.treeOf<SortedSet>(key, 'zset')?.members ?? [];
}

/** Keeps the key's expiry. Without members, deletes the key. */
export function putMembers(model: Model, key: string, members: Iterable<Scored>): void {
  const set = new SortedSet(members);
  model.putTree(key, set.members.length === 0 ? undefined : set);
}

export function parseScore(text: string): number {
  return Number(text.replace('inf', 'Infinity'));
}

export function scoreReply(model: Model, score: number | undefined): Buffer {
  if (score === undefined) return model.nil;
  return model.protocol === 3 ? Buffer.from(`,${doubleText(score)}\r\n`) : bulk(doubleText(score));
}

export function membersReply(
  model: Model,
  members: readonly Scored[],
  withScores: boolean,
  isNested = model.protocol === 3,
): Buffer {
  if (!withScores) return array(members.map(([member]) => bulk(member)));
  const pairs = members.map(([member, score]) => [bulk(member), scoreReply(model, score)]);
  return array(isNested ? pairs.map(array) : pairs.flat());
}
