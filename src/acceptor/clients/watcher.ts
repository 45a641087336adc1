/** The keys that one client watches. transactions/watches.ts adds them, and finds out which have changed. */

import { ShardSet } from '../../base/shard-set.js';
import type { ShardPort } from '../shards/shard-port.js';

export interface Watch {
  readonly watcher: Watcher;
  readonly database: number;
  readonly key: Uint8Array;
  readonly hash: bigint;
  readonly port: ShardPort;
  /** When the key or one of its fields expires: Infinity for never, 0 if the key was missing. */
  readonly expiresAt: number;
  /** The shard's counters when the watch began. */
  readonly swaps: number;
  readonly loads: number;
  readonly failures: number;
  /** Another database has had a key of this name. */
  hasNamesake: boolean;
}

/** The watches of one client. */
export class Watcher {
  readonly keys: Watch[] = [];
  readonly shards = new ShardSet();
  bytes = 0;
  /** A command has written one of the keys. Up to date while their shards are locked. */
  isWritten = false;
  /** Called when a command or a move has set that. */
  onWritten: (() => void) | undefined;
  /** Ends the watches that other groups keep for it. */
  onClear: (() => void) | undefined;
  /** The watcher belongs to a guard, which is replicated state: only entries of the log may change it. */
  readonly isGuard: boolean;

  constructor(isGuard = false) {
    this.isGuard = isGuard;
  }
}
