/** The interfaces between a Session (session.ts) and its callers. */
import type { MemoryViews } from '../../../shards/wasm/copy.js';

/** The thread's side of a session. To abort a script, a method throws; the session must then be rolled back. */
export interface SessionHost {
  /** The unit is about to use this shard for the first time. Returns once the thread has locked it. */
  acquire(shard: number): void;
  /** The shard for a command that can run on any, such as PING, while the unit has used none. */
  anyShard(): number;
  /** An unfinished command of another client holds a key that the unit needs. */
  held(shard: number): never;
  /** Called between the steps of a long command in `Session.call`. A step takes at most about 0.1 ms. */
  step(): void;
}

/** The settings of one transaction or script run. `Session.begin` copies them. */
export interface UnitSettings {
  /** The client's connection, for key notes. With 0, commands do not count in the total or for hot keys. */
  readonly connection: number;
  /** BATCH_NO_TOUCH, BATCH_TRACK, BATCH_LOGGED. A logged unit takes its time and version from the shards' last mark. */
  readonly flags: number;
  readonly database: number;
  readonly protocol: number;
  readonly nowMs: number;
}

/** A string of one byte per character, a number, or the consecutive parts of a long string. */
export type Argument = string | number | readonly Uint8Array[];

/** One RESP reply. It is valid until the session's next call. */
export interface Reply {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

/** Bytes in a shard's memory. Their receiver must release `blob` (ShardPort.releaseBlob). */
export interface PinnedBytes {
  readonly shard: number;
  readonly address: number;
  readonly length: number;
  readonly blob: number;
}

/** Receives the replies of frames, in order. */
export interface ReplySink {
  /** Whole replies, which it must copy now. */
  write(from: MemoryViews, start: number, end: number): void;
  /** A part of a reply, which it may keep. */
  append(chunk: Buffer | PinnedBytes): void;
}

/** Long work, which yields between its steps. */
export type Steps<T = void> = Generator<void, T, void>;
