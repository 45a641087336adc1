/** Thrown through a running script, which cannot catch it and is rolled back. No Error: a stack trace is slow. */
export class Abort {
  readonly reason: AbortReason;

  constructor(reason: AbortReason) {
    this.reason = reason;
  }
}

/**
 * `shard`: it needs one that is not available. `held`: it needs a held key. `long`: it is too much for the acceptor.
 * `write`: a probe is about to write. `steps`, `memory`, `stored`, `stack`: it has reached that limit.
 * `debug`: the debugger gives up its shards. `full`: a shard has no memory for its writes or its journal.
 */
export type AbortReason =
  | 'shard'
  | 'held'
  | 'long'
  | 'write'
  | 'killed'
  | 'steps'
  | 'memory'
  | 'stored'
  | 'stack'
  | 'debug'
  | 'full';
