/** Consecutive requests of one client for another group, from their sending to their last reply. */
import type { Connection } from '../../../acceptor/connection/connection.js';

export const UNKNOWN_OUTCOME = "UNKNOWNOUTCOME the link to the key's group broke: the write may be done";
export const GROUP_DOWN = "CLUSTERDOWN the key's group can't be reached";

export interface Forwarded {
  readonly sender: Connection;
  /** How often it has been sent. */
  tries: number;
  readonly isDone: boolean;
  /** One of the unanswered requests may change data. */
  readonly writes: boolean;
  /** The request may block on a key, so a missing reply is no failure. */
  readonly isPatient: boolean;
  /** Returns the unanswered requests, as chunks or as Latin-1 text, and forgets what has arrived of a reply. */
  rewind(): readonly Uint8Array[] | string;
  /** A part of the next reply that is not its last. The bytes are valid only during the call. */
  take(piece: Buffer): void;
  /** The next reply, or its last part. The bytes are valid until `flush`. */
  answer(bytes: Buffer, start: number, end: number): void;
  /** Passes the replies so far on. Must follow `answer` before another forwarded request is answered. */
  flush(): void;
  /** Fails the unanswered requests: all, or those up to the last write. `down` is the error of those without effect. */
  fail(which: 'all' | 'writes', down: string): void;
}
