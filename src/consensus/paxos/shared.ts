/** What the parts of a node's proposer share. */

import type { PaxosCounters } from '../../rings/messages/paxos-counters.js';
import type { Acceptor } from './acceptor.js';
import type { Machine } from './ports.js';
import type { Post } from './post.js';
import type { Seat } from './seat.js';

export interface Shared<Command, Reply> {
  readonly seat: Seat;
  readonly post: Post;
  /** This node's own. */
  readonly acceptor: Acceptor;
  readonly machine: Machine<Command, Reply>;
  readonly counters: PaxosCounters;
  /** Milliseconds. It must not jump, and must go on while the process is stopped. */
  readonly monotonic: () => number;
  /** The time that `monotonic` has missed so far (base/system/suspends.ts). */
  readonly suspendedMs?: (() => number) | undefined;
  /** 0 <= n < 1. */
  readonly random: () => number;
  /** A command fails after this many milliseconds. */
  readonly timeoutMs: number;
  /** The highest ballot that this node has seen, on any key. */
  highest: number;
}
