/** A unit is one EXEC or one script run, from its submission to its reply (docs/atomic.md). */

import type { ShardSet } from '../../base/shard-set.js';
import type { Client } from '../../clients/client.js';
import type { Mark } from '../../message/commit.js';
import type { Execution } from './execution.js';

export const DONE = 0;
/** Nothing has changed, because a key is held. The unit runs again a little later. */
export const AGAIN = 1;
/** Nothing has changed, and the unit now states other needs. It runs again in the next lock round. */
export const REVISED = 2;
export type Progress = typeof DONE | typeof AGAIN | typeof REVISED;

/** Ends the units of a client that `isKilled`. */
export const CLIENT_KILLED = 'ERR the client was killed';

/** A unit that is applied from the log. Such units run in order, and are never refused or killed. */
export interface Logged {
  readonly timeMs: number;
  /** `Session.sequence`. Units that share this object continue each other's count. */
  sequence: number;
  /** Their entry, until the first of them has told the shards. */
  mark?: Mark | undefined;
}

export interface Unit {
  /** The units of a client run in order. */
  readonly client: Client | undefined;
  readonly logged?: Logged | undefined;
  /** The shards that it needs to start. It may use others only if it can undo its work (see `Abort`). */
  readonly shards: ShardSet;
  /** It will probably use other shards too, so a lock round should include them. */
  readonly wantsAll?: boolean;
  /** It expects to need a long lock, so it asks for that first. */
  readonly isLong?: boolean;
  /** After REVISED, the unit waits for this without any shard. */
  readonly ready?: Promise<void> | undefined;
  /** Runs on `execution.session`, which has begun. With a promise, the unit has a long lock until that settles. */
  run(execution: Execution): Progress | Promise<Progress> | Promise<void>;
  /** Called before it waits for a long unit. False ends it with an error instead. */
  mayWait?(): boolean;
  /** Called once, last: after DONE, or with the error that has ended it. `micros` is its last run's time. */
  end(error: string | undefined, micros: number): void;
}
