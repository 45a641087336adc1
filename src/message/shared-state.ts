/**
 * What all replicas have in common beside their keys, as a snapshot of them tells it: one field at the head of the file (RDB's
 * AUX), which holds JSON. With it a node can go on with the entry behind the snapshot as if it had run all before.
 */
import type { Membership } from '../raft/entry.js';
import type { Genesis } from './consensus.js';

/** Name of the field. */
export const STATE_FIELD = 'ringshard-log';
/** Another one, without a meaning to its value: each key was looked up when the snapshot was taken (SnapshotGrade). */
export const SURE_FIELD = 'ringshard-sure';

/** Which proposals of a node have taken effect (consensus/apply/origins.ts). */
export interface OriginState {
  readonly boot: bigint;
  readonly sequence: number;
}

export interface SharedState {
  /** The snapshot is what the shards had when they had run all entries up to this one. */
  readonly index: number;
  readonly term: number;
  readonly membership: Membership;
  /** The log's time there, in milliseconds since 1970. */
  readonly timeMs: number;
  readonly genesis: Genesis;
  readonly origins: ReadonlyMap<string, OriginState>;
}

export function writeSharedState({ origins, genesis, ...rest }: SharedState): string {
  return JSON.stringify({
    ...rest,
    genesis: { ...genesis, hashKey: genesis.hashKey.map(String) },
    origins: [...origins].map(([id, { boot, sequence }]) => [id, String(boot), sequence]),
  });
}

/** Throws an Error with one line for what is none. */
export function readSharedState(text: string): SharedState {
  try {
    const { index, term, membership, timeMs, genesis, origins } = JSON.parse(text);
    const [first, second] = genesis.hashKey.map(BigInt);
    if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term) || !Array.isArray(membership.voters)) throw Error();
    return {
      index,
      term,
      membership,
      timeMs,
      genesis: { ...genesis, hashKey: [first, second] },
      origins: new Map(
        origins.map(([id, boot, sequence]: [string, string, number]) => [id, { boot: BigInt(boot), sequence }]),
      ),
    };
  } catch {
    throw new Error(`it does not say which entries of the log it stands for: ${JSON.stringify(text.slice(0, 80))}`);
  }
}
