/**
 * The keys that clients wait for, each with its line of waiters. A key is known by its 64-bit hash, and stands for that
 * name in all databases. The engines have a filter of these hashes (engine/layout/wait.ts).
 */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import { SCRATCH_LIST, WAITS } from '../../engine/layout/memory.js';
import { FILTER_BITS, LISTED_HASH_SIZE, WAIT_FILTER, WAITED_KEYS } from '../../engine/layout/wait.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { type Call, type Place, WaitedKey } from './call.js';

const FILTER_MASK = 2 ** FILTER_BITS - 1;
const KEYS_PER_STEP = 256;

/** Index of the first word of an entry that `listHashes` has written. */
const listed = (index: number): number => (SCRATCH_LIST + index * LISTED_HASH_SIZE) >> 2;

export class WaitedKeys {
  readonly #engine: Engine;
  readonly #ports: readonly ShardPort[];
  /** By bit of the filter. Keys that share a bit are chained. */
  readonly #chains = new Map<number, WaitedKey>();
  /** Places made so far. */
  #places = 0;
  /** For INFO: pairs of database and key with waiters, and with readers of a consumer group. */
  total = 0;
  withGroupReaders = 0;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, ports: readonly ShardPort[]) {
    this.#engine = engine;
    this.#ports = ports;
  }

  get isEmpty(): boolean {
    return this.#chains.size === 0;
  }

  find(low: number, high: number): WaitedKey | undefined {
    let key = this.#chains.get(low & FILTER_MASK);
    while (key !== undefined && (key.low !== low || key.high !== high)) key = key.next;
    return key;
  }

  /** The waited keys among the first HASHES_PER_STEP keys of a frame. */
  of(frame: number): WaitedKey[] {
    const { exports, words } = this.#engine;
    const keys: WaitedKey[] = [];
    for (let i = 0, count = exports.listHashes(frame, 0, 0); i < count; i++) {
      const key = this.find(words[listed(i)] as number, words[listed(i) + 1] as number);
      if (key !== undefined) keys.push(key);
    }
    return keys;
  }

  *forEach(visit: (key: WaitedKey) => void): Steps<void> {
    let visited = 0;
    for (const first of this.#chains.values()) {
      for (let key: WaitedKey | undefined = first; key !== undefined; key = key.next) visit(key);
      if (++visited % KEYS_PER_STEP === 0) yield;
    }
  }

  /** Puts a call at the end of its keys' lines. With many keys, returns the work that remains. */
  join(call: Call): Steps<void> | undefined {
    const cursor = this.#joinSome(call, 0, 0);
    return cursor && this.#joinRest(call, cursor);
  }

  *#joinRest(call: Call, cursor: [number, number] | undefined): Steps<void> {
    for (; cursor !== undefined; cursor = this.#joinSome(call, ...cursor)) yield;
  }

  #joinSome(call: Call, low: number, high: number): [number, number] | undefined {
    const { exports, words } = this.#engine;
    const count = exports.listHashes(call.frame, low, high);
    const sources = call.isMove ? 1 : count;
    for (let at = listed(0); at < listed(sources); at += LISTED_HASH_SIZE >> 2) {
      const key = this.#keyFor(words[at] as number, words[at + 1] as number, words[at + 2] as number);
      const index = call.keyCount++;
      if (key.last?.call === call) continue;
      key.append(call, index, ++this.#places);
      this.#count(key, call, 1);
    }
    const end = listed(count);
    return words[end] === 0 ? undefined : [words[end] as number, words[end + 1] as number];
  }

  /** Undoes `join`. */
  leave(call: Call): Steps<void> | undefined {
    return this.#leaveSome(call) ? undefined : this.#leaveRest(call);
  }

  *#leaveRest(call: Call): Steps<void> {
    while (!this.#leaveSome(call)) yield;
  }

  #leaveSome(call: Call): boolean {
    for (let i = 0; i < KEYS_PER_STEP && call.places !== undefined; i++) {
      const place: Place = call.places;
      call.places = place.sibling;
      place.key.remove(place);
      this.#count(place.key, call, -1);
      if (place.key.first === undefined) this.#drop(place.key);
    }
    return call.places === undefined;
  }

  #count(key: WaitedKey, { database, readsGroup }: Call, change: number): void {
    this.total += countIn(key.waiters, database, change);
    if (readsGroup) this.withGroupReaders += countIn(key.groupReaders, database, change);
  }

  #keyFor(low: number, high: number, shard: number): WaitedKey {
    const found = this.find(low, high);
    if (found !== undefined) return found;
    const bit = low & FILTER_MASK;
    const key = new WaitedKey(low, high, this.#ports[shard] as ShardPort, this.#chains.get(bit));
    this.#chains.set(bit, key);
    updateFilter(this.#engine, bit, true, 1);
    updateFilter(key.port.engine, bit, true, 1);
    return key;
  }

  #drop(key: WaitedKey): void {
    const bit = key.low & FILTER_MASK;
    let first = this.#chains.get(bit);
    if (first === key) first = key.next;
    let isOnShard = false;
    for (let other = first; other !== undefined; other = other.next) {
      if (other.next === key) other.next = key.next;
      isOnShard ||= other.port === key.port;
    }
    if (first === undefined) this.#chains.delete(bit);
    else this.#chains.set(bit, first);
    updateFilter(this.#engine, bit, first !== undefined, -1);
    updateFilter(key.port.engine, bit, isOnShard, -1);
  }
}

/** Changes a count. Returns the change in the number of counts that are not 0. */
function countIn(counts: number[], index: number, change: number): number {
  const before = counts[index] ?? 0;
  counts[index] = before + change;
  return before === 0 || before + change === 0 ? change : 0;
}

/** A shard's thread sees a new bit in time, because a lock round lies between this and the client's sleep. */
function updateFilter({ low: { bytes, words } }: Engine, bit: number, isSet: boolean, keys: number): void {
  const at = WAITS + WAIT_FILTER + (bit >> 3);
  const mask = 1 << (bit & 7);
  bytes[at] = isSet ? (bytes[at] as number) | mask : (bytes[at] as number) & ~mask;
  words[(WAITS + WAITED_KEYS) >> 2] = (words[(WAITS + WAITED_KEYS) >> 2] as number) + keys;
}
