/** Thrown through a running script, which cannot catch it and is rolled back. No Error: a stack trace is slow. */
export class Abort {
  readonly reason: AbortReason;

  constructor(reason: AbortReason) {
    this.reason = reason;
  }
}

export type AbortReason =
  /** The script needs a shard that cannot be locked now. */
  | 'shard'
  /** The script needs a key that another client's unfinished command holds. */
  | 'held'
  /** The script takes too much time or memory for the acceptor. */
  | 'long'
  /** The script was tried as a read, and is about to write. */
  | 'write'
  /** A confined script reaches beyond one slot, or begins in a bin that its group does not own. */
  | 'slots'
  | `bin ${number}`
  /** A script that cannot be split calls a command on all keys, which other groups have too. */
  | 'all keys'
  /** A move has taken a declared key since the script was routed. */
  | 'moved'
  /** SCRIPT KILL or a shutdown has ended the script. */
  | 'killed'
  /** The script has reached `script-max-steps`, `script-max-memory`, `script-max-stored`, or the end of the stack. */
  | 'steps'
  | 'memory'
  | 'stored'
  | 'stack'
  /** The debugger gives up its shards. */
  | 'debug'
  /** A shard has no memory for the script's writes or its journal. */
  | 'full';
