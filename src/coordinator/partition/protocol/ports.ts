/** The interfaces between the move protocol and a node. The server and the simulation each implement them. */
import type { Change } from './changes.js';
import type { ClusterMap } from './map.js';
import type { GroupState, MoveId, Outgoing } from './state.js';

/** Reads some bins on this replica while clients go on changing them. */
export interface BinExport {
  /**
   * The next chunk, to be loaded in order. First come all keys, then those that have changed or disappeared since.
   * Undefined means that the chunks so far equal the bins as of some moment after this call began, which is after every
   * entry that this node had applied by then. Rejects if changes can no longer be followed: after FLUSHALL, or when the
   * node loads a snapshot. One call at a time. `isQuiet`: the chunk may be larger, because hardly any client waits for it.
   */
  next(isQuiet?: boolean): Promise<Uint8Array | undefined>;
  /** Whether each key has been returned at least once. */
  readonly hasScanned: boolean;
  /** Changed keys that are yet to be returned. */
  readonly changed: number;
  /** Keys returned so far, repetitions included. */
  readonly keys: number;
  /** Ends the scan soon. The target never gets the keys that it has not reached. */
  cut(): void;
  close(): void;
}

/** The receiving group. Any call may reject, with or without having taken effect. */
export interface Target {
  /** Resolves to the import's token once the target's copy of the bins is empty. */
  begin(move: MoveId & Pick<Outgoing, 'bins' | 'epoch'>): Promise<number>;
  /**
   * Calls may overlap, take effect in order, and may resolve before their chunk is stored. An empty chunk resolves only if
   * all earlier ones are stored, and then checks the token, as a linearizable read.
   */
  load(token: number, chunk: Uint8Array): Promise<void>;
  /** Resolves to the target's map from after the move's first decision. */
  decide(move: MoveId, accepts: boolean): Promise<ClusterMap>;
}

export interface GroupLog {
  /** As far as this node has applied the log. */
  readonly state: GroupState | undefined;
  /** Resolves once this node has applied the change. Rejects if it had no effect, or if the outcome is unknown. */
  propose(change: Change): Promise<void>;
}

export interface Clock {
  /** Monotonic, and Unix, milliseconds. */
  elapsed(): number;
  wall(): number;
  sleep(ms: number): Promise<void>;
}
