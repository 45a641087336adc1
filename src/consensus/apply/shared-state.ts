/**
 * The replicated state other than keys, stored as JSON in an RDB AUX field at the start of a snapshot. It lets a node
 * continue with the entry after the snapshot as if it had applied all earlier ones.
 */

import type { Genesis } from '../../rings/messages/consensus.js';
import type { Membership } from '../raft/entry.js';
import type { Acceptors } from './acceptors.js';

/** Name of the AUX field. */
export const STATE_FIELD = 'ringshard-log';
/** An AUX field whose presence means that every key was looked up when the snapshot was taken (SnapshotGrade). */
export const SURE_FIELD = 'ringshard-sure';

/** Which proposals of a node have taken effect (consensus/apply/origins.ts). */
export interface OriginState {
  readonly boot: bigint;
  readonly sequence: number;
}

export interface SharedState {
  /** The last entry that the snapshot covers. */
  readonly index: number;
  readonly term: number;
  readonly membership: Membership;
  /** The log's time at that entry, in Unix milliseconds. */
  readonly timeMs: number;
  readonly genesis: Genesis;
  readonly origins: ReadonlyMap<string, OriginState>;
  readonly acceptors?: Acceptors | undefined;
}

export function writeSharedState({ origins, genesis, ...rest }: SharedState): string {
  return JSON.stringify({
    ...rest,
    genesis: { ...genesis, hashKey: genesis.hashKey.map(String) },
    origins: [...origins].map(([id, { boot, sequence }]) => [id, String(boot), sequence]),
  });
}

/** Throws a one-line Error if `text` is invalid. */
export function readSharedState(text: string): SharedState {
  try {
    const { index, term, membership, timeMs, genesis, origins, acceptors } = JSON.parse(text);
    const [first, second] = genesis.hashKey.map(BigInt);
    if (!Number.isSafeInteger(index) || !Number.isSafeInteger(term) || !Array.isArray(membership.voters)) throw Error();
    return {
      index,
      term,
      membership,
      timeMs,
      acceptors,
      genesis: { level: 1, ...genesis, hashKey: [first, second] },
      origins: new Map(
        origins.map(([id, boot, sequence]: [string, string, number]) => [id, { boot: BigInt(boot), sequence }]),
      ),
    };
  } catch {
    throw new Error(`it does not say which entries of the log it stands for: ${JSON.stringify(text.slice(0, 80))}`);
  }
}
