/** A workload as plain data: weighted operations, a key distribution and value sizes. */

/** How keys are chosen. For zipf and hotspot, ranks are scrambled so that hot keys are not adjacent. */
export type KeyDistribution =
  | { readonly kind: 'uniform' }
  /** Rank k (from 1) has a share proportional to k^-exponent. */
  | { readonly kind: 'zipf'; readonly exponent: number }
  /** The newest key is the hottest, by Zipf's law; with inserts, the newest changes. */
  | { readonly kind: 'latest'; readonly exponent: number }
  /** A share of the keys gets a share of the operations; the rest is uniform. */
  | { readonly kind: 'hotspot'; readonly keys: number; readonly operations: number }
  /** In order, wrapping around. Each thread walks its own partition. */
  | { readonly kind: 'sequential' };

/** Bytes of a value. */
export type ValueSizes =
  | { readonly kind: 'fixed'; readonly bytes: number }
  /** A `range` is uniform. In a `log` range, each doubling of the size is as likely as any other. */
  | { readonly kind: 'range' | 'log'; readonly least: number; readonly most: number }
  /** Each value is one of the workload's `files`, whole. */
  | { readonly kind: 'files'; readonly least: number; readonly most: number }
  | { readonly kind: 'list'; readonly entries: readonly { readonly bytes: number; readonly weight: number }[] };

/** The files of `--values`. */
export interface ValueFiles {
  readonly folder: string;
  /** One file after the other. */
  readonly contents: Uint8Array;
  /** The offset of each file, and of the end of the last. */
  readonly starts: Uint32Array;
}

/** A part of an argument, a path or a body. */
export type Segment =
  | { readonly kind: 'text'; readonly text: string }
  /** The drawn key. `base64` is for APIs such as etcd's JSON. */
  | { readonly kind: 'key'; readonly base64?: boolean }
  /** A value of the drawn size, or of `bytes` bytes. */
  | { readonly kind: 'value'; readonly bytes?: number; readonly base64?: boolean }
  /** A random decimal integer, bounds included. */
  | { readonly kind: 'int'; readonly least: number; readonly most: number }
  /** A counter whose values are unique within the run. */
  | { readonly kind: 'sequence' };

/** An argument: the concatenation of its segments. */
export type Word = readonly Segment[];

/**
 * What one operation does with its key:
 *
 *   read     draws a key, reads its value (verified with --verify; a miss is counted)
 *   write    draws a key, stores a value
 *   insert   stores a value under a new key
 *   scan     reads up to `scanLength` consecutive keys in one request (redis MGET, memcached multi-key get)
 *   modify   reads a key, then writes it: two requests, timed as one
 *   lookup   reads a key, and writes it after a miss: one or two requests, timed as one
 *   command  sends the template in `words`
 */
export type OperationKind = 'read' | 'write' | 'insert' | 'scan' | 'modify' | 'lookup' | 'command';

/** The kinds that read a single value, and those that may write one. */
export const READING: ReadonlySet<OperationKind> = new Set(['read', 'modify', 'lookup']);
export const WRITING: ReadonlySet<OperationKind> = new Set(['write', 'insert', 'modify', 'lookup']);

/** In seconds. */
export interface Expiry {
  /** TTL of written values, if any. */
  readonly ttl?: number;
  /** If given, each write draws its TTL uniformly from `ttl` to this. */
  readonly maxTtl?: number;
}

export interface Operation {
  /** For reports, e.g. `get`, `set`, `ZADD`. Unique in a workload. */
  readonly name: string;
  readonly kind: OperationKind;
  /** Relative to the sum of all weights. */
  readonly weight: number;
  /**
   * The template of a `command`.
   *   redis       the command's arguments
   *   memcached   the words of the line; when the last word is a single value segment it is sent as data block,
   *               and the line gets its length
   *   http        method, path and an optional body
   */
  readonly words?: readonly Word[];
  /** Maximum number of keys in a scan. The actual number is uniform from 1 to this. */
  readonly scanLength?: number;
}

export interface Workload extends Expiry {
  readonly operations: readonly Operation[];
  /** Keys 0 to keys - 1. */
  readonly keys: number;
  /** A key is this prefix plus its decimal number, zero-padded to `keyDigits`. */
  readonly keyPrefix: string;
  readonly keyDigits: number;
  readonly distribution: KeyDistribution;
  readonly values: ValueSizes;
  /** The source of the values' contents. Without it they are random. */
  readonly files?: ValueFiles;
  /** A key has the same size in every write and every run. */
  readonly isSizeByKey?: boolean;
  /** Fields per key, if the keys are hashes. */
  readonly fields?: number;
  /** Members per key, if the keys are sorted sets. */
  readonly members?: number;
  /** The operations are a blocking pop and the push that serves it, on separate connections. */
  readonly isQueue?: boolean;
  readonly verify: boolean;
  /** With verify: a key that was written may be gone (evicted, expired). */
  readonly allowMisses: boolean;
}
