/**
 * The messages about a dry run at the leader, between its consensus thread (consensus/propose/sequencer.ts) and its
 * acceptor (transactions/logged/leader/leader-runs.ts).
 */
import type { Mark } from './commit.js';

/**
 * A proposal of scripts has at most this many units, and may become several entries. All but the last have a fraction
 * in their sequence: that of the origin's previous proposal, plus the units so far divided by this. Stored format.
 */
export const UNITS_MAX = 1024;

/** An entry or proposal within `RunWanted.data`, with the mark that it has or will get. */
export interface RunEntry extends Required<Omit<Mark, 'position'>> {
  readonly start: number;
  readonly end: number;
  /** Of a proposal of scripts: how many of its units are in earlier entries. */
  readonly unitsDone: number;
}

/** The log stands still until the answer, and no further entry is applied. */
export interface RunWanted {
  readonly type: 'run';
  readonly number: number;
  /** What will take effect after the entries in the commit rings: the rest of the log, and then the proposals. */
  readonly entries: readonly RunEntry[];
  readonly data: Uint8Array;
  /** The size of the largest entry that the disk can take. */
  readonly bytesMax: number;
}

/** The log has changed or has another leader, so the run's result is of no use. */
export interface RunCancelled {
  readonly type: 'run-cancelled';
}

export interface RunDone {
  readonly type: 'run-done';
  readonly number: number;
  /** The entries that replace the first proposals of scripts. Only the last may lack units of its proposal. */
  readonly entries: readonly Uint8Array[];
  /** The next run needs the entries up to this index applied, because this one could not replay them. */
  readonly needsApplied: number;
}

/** Sent on every tick while a script thread runs a unit, and passed on to the node of its client. */
export interface RunLasts {
  readonly type: 'run-lasts';
  /** The unit's number at its origin, and for how long it has run. */
  readonly unit: number;
  readonly ms: number;
  /** The BUSY error once the script is overdue, and until then empty. */
  readonly busy: string;
}

/**
 * A run replays at most this many bytes of plain writes, in about 2 ms, and as many of units. It takes proposals until they
 * have as much.
 */
export const RUN_BYTES = 256 * 1024;
