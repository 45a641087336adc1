/** The interfaces between the Paxos core and its host (docs/internals/paxos.md). Keys have one byte per character. */

/** A register's value, opaque to the core and never modified. Undefined: the key does not exist. */
export type Value = Uint8Array | undefined;

export interface StoredPage {
  /** 0 after the last page. */
  readonly cursor: number;
  readonly entries: readonly (readonly [key: string, bytes: Uint8Array])[];
}

/**
 * An acceptor's registers, as the bytes of register.ts. A change is visible at once and durable later. A crash keeps a
 * prefix of the changes, at least the first `synced`. Returned bytes stay valid.
 */
export interface Store {
  get(key: string): Uint8Array | undefined;
  set(key: string, bytes: Uint8Array): void;
  delete(key: string): void;
  /** Deletes all registers, but keeps `state`. */
  clear(): void;
  /** A short page, beginning with cursor 0. A scan returns every key that exists throughout it, perhaps twice. */
  scan(cursor: number): StoredPage;
  /** The acceptor's state other than registers; '' in a new store. */
  readonly state: string;
  setState(state: string): void;
  /** Counts the changes since the store was opened. */
  readonly written: number;
  /** How many of them are durable. */
  readonly synced: number;
  /** The disk fails or can't keep up, so the acceptor makes no more changes. */
  readonly isBehind: boolean;
}

export interface Outcome<Reply> {
  /** The very object that was passed in, if nothing has changed. */
  readonly value: Value;
  /** One reply for each command. */
  readonly replies: readonly Reply[];
}

/** Gives commands their meaning. */
export interface Machine<Command, Reply> {
  /** Runs commands in order, and keeps nothing. An expired value is a change: it becomes undefined. */
  run(key: string, value: Value, commands: readonly Command[]): Outcome<Reply>;
  /** When running no command would change the value, in the machine's own clock; Infinity if never. */
  expiryOf(value: Uint8Array): number;
  now(): number;
  /** Commands have taken so long that the host must get on with other work before more of them run. */
  isSpent(): boolean;
}
