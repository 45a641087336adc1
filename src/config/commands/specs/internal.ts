/**
 * Internal commands, which the acceptor or the engine issues and clients cannot send. Subcommands with `place:
 * 'shard'`, such as OBJECT ENCODING, reach the engine the same way. Keys must be declared here too, so that a request
 * waits while one of its keys is held.
 */

import type { InternalSpec } from '../spec.js';
import { MEMCACHED } from './memcached.js';

export const INTERNAL: readonly InternalSpec[] = [
  /** One key of an MGET over several shards: the reply without the array around it. */
  { name: 'mget|part', arity: 2, keys: [1, 1] },
  /** The header of that array; the argument is its length. */
  { name: 'array|header', arity: 2, constant: 'HEADER_OF_ARRAY' },

  /** Retired, and in no log. They only keep the later commands at their numbers. */
  { name: 'lcs|values', arity: 1 },
  { name: 'bitop|values', arity: 1 },

  /** The steps of a change that the acceptor decides: hold and read keys, write them, release them. */
  { name: '_hold', arity: -4, keys: [3, -1] },
  { name: '_put', arity: -4, keys: [1, 1], write: true },
  { name: '_edit', arity: 6, keys: [1, 1], write: true },
  { name: '_release', arity: 2 },
  /** Starts or cancels this shard's part of a multi-shard command (BATCH_TOGETHER). */
  { name: '_go', arity: 3 },
  /** Ends the long reads of a closed connection. */
  { name: '_abandon', arity: 2 },

  /** Unpins blobs once the replies that refer to them have been sent. */
  { name: '_unpin', arity: -2 },
  /** Replaces a request for which there was no memory. */
  { name: '_fail', arity: -1 },
  /** Passes a changed option to the engine. */
  { name: '_config', arity: -2 },
  { name: '_encodings', arity: 11 },
  /** DEBUG SET-ACTIVE-EXPIRE: turns background expiry off (0) or on (1). */
  { name: '_active-expire', arity: 2 },
  /** Eviction through the log: pick victims, then evict them (replication/memory/evictor.ts). */
  { name: '_victims', arity: 4 },
  { name: '_evict', arity: -3, keys: [2, -1], write: true },
  /** Whether a source of a logged transaction is larger than it was admitted for (engine/command/bound.ts). */
  { name: '_outgrew', arity: 3, keys: [1, 1] },
  { name: 'debug|object', arity: 2, keys: [1, 1] },
  /** For HOTKEYS, the most requested keys. With arguments, the reads that nodes tell each other of. */
  { name: '_hot', arity: -1 },
  /** For BIGKEYS, one scan step that returns items above a given size. */
  { name: '_biggest', arity: 4 },
  /** CLUSTER COUNTKEYSINSLOT, and a step of GETKEYSINSLOT. */
  { name: '_slot', arity: 4 },
  /** A step of memcached's `lru_crawler metadump`. */
  { name: '_metadump', arity: 3 },

  /** Begin and end a shard's part of a snapshot (engine/snapshot). Beginning takes its number and memory budget. */
  { name: '_begin-snapshot', arity: -3, write: true },
  { name: '_end-snapshot', arity: 1 },
  /** Returns whether a multi-key write is partly applied. */
  { name: '_half-made', arity: 1 },
  /** Fills a shard with records of a snapshot (engine/snapshot/fill.ts). */
  { name: '_load', arity: -2 },
  { name: '_reserve', arity: 3 },
  /** What DEBUG DIGEST hashes of a key (engine/serial/digest.ts). */
  { name: '_digest', arity: 2, keys: [1, 1], constant: 'DEBUG_DIGEST' },

  /** A partitioned cluster's bins (engine/bins): their states, keys that arrive or leave, and their memory. */
  { name: '_bins', arity: 4 },
  { name: '_import', arity: 4, keys: [1, 1], write: true },
  { name: '_begin-export', arity: -3 },
  { name: '_export', arity: -2 },
  { name: '_end-export', arity: 2 },
  { name: '_tombstones', arity: 3 },
  { name: '_weigh', arity: 2 },

  /** Search (engine/search/commands.ts): set all definitions, get one by name, check JSON paths, run a plan. */
  { name: '_indexes', arity: -1 },
  { name: '_index-source', arity: 2 },
  { name: '_index-paths', arity: -2 },
  { name: '_search', arity: 2 },

  /**
   * An atomic HTTP write through the log: key, guard, change (handlers/compare-and-set/compare-and-set.ts).
   */
  { name: '_compare-and-set', arity: -3, keys: [1, 1], write: true, place: 'acceptor' },
  /** A change to the group's state in a partitioned cluster, as JSON (partition/protocol/changes.ts). */
  { name: '_group', arity: 2, place: 'acceptor' },

  ...MEMCACHED,
];
