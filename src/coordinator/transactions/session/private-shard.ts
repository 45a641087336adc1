/** A shard that belongs to one thread and serves no clients. It has one database, and evicts nothing. */

import { latin1Slice } from '../../../base/system/bytes.js';
import { type Command, commandByFullName } from '../../../config/commands/table.js';
import { PAGE } from '../../../engine/layout/memory.js';
import { POLICY_NONE } from '../../../engine/layout/policy.js';
import { Engine, type HashKey } from '../../../shards/wasm/engine.js';
import { reserveMemory } from '../../../shards/wasm/memory.js';
import { writeTables } from '../../../shards/wasm/tables.js';
import type { Argument, Reply, SessionHost } from './contract.js';

const RESERVE_PAGES = 4096;
const STRING_MAX = 512 * 1024 ** 2;
const CR = 0x0d;
const MINUS = 0x2d;
const ZERO = 0x30;

/** Sparse slabs are compacted once the shard has more than `targetBytes`. */
export function privateShard(module: WebAssembly.Module, limitPages: number, targetBytes: number): Engine {
  const engine = new Engine(module, reserveMemory());
  const key = [...crypto.getRandomValues(new BigInt64Array(2))] as unknown as HashKey;
  const target = Math.min(limitPages, Math.ceil(targetBytes / PAGE));
  engine.exports.initShard(0, 1, 1, limitPages, RESERVE_PAGES, 0, ...key);
  engine.exports.configure(limitPages, target, RESERVE_PAGES, POLICY_NONE, 0, STRING_MAX);
  writeTables(engine);
  return engine;
}

export function soleOwner(step: () => void): SessionHost {
  return {
    acquire: () => {},
    anyShard: () => 0,
    held: () => {
      throw new Error('a key of a private shard is held');
    },
    step,
  };
}

export function named(name: string): Command {
  return commandByFullName(name) as Command;
}

export function textOf({ bytes, start, end }: Reply): string {
  return bytes.toString('latin1', start, end);
}

export function hasFailed({ bytes, start }: Reply): boolean {
  return bytes[start] === MINUS;
}

/** The integer on a reply's first line, or its length. Negative numbers give -1. */
export function countOf({ bytes, start }: Reply): number {
  if (bytes[start + 1] === MINUS) return -1;
  let count = 0;
  for (let at = start + 1; bytes[at] !== CR; at++) count = count * 10 + (bytes[at] as number) - ZERO;
  return count;
}

/** Short strings take the session's fast path; long ones are copied only once. */
export function argumentOf(bytes: Uint8Array, start = 0): Argument {
  if (bytes.length - start > 4096) return [bytes.subarray(start)];
  return latin1Slice.call(bytes, start, bytes.length);
}
