/** A replica's state machine: the real group state, and a model of the engine with keys that hold numbers. */

import { applyChange, type Change } from '../../../src/coordinator/partition/protocol/changes.js';
import { checkInvariants } from '../../../src/coordinator/partition/protocol/invariants.js';
import type { BinExport } from '../../../src/coordinator/partition/protocol/ports.js';
import { binStates, type GroupState } from '../../../src/coordinator/partition/protocol/state.js';
import { BIN_ABSENT, BIN_OWNED, BIN_SEALED } from '../../../src/engine/layout/bins.js';
import { USED_BINS, type World } from './world.js';

/** The value 0 deletes a key. */
export type Entry =
  | { readonly kind: 'change'; readonly change: Change }
  | { readonly kind: 'write'; readonly key: number; readonly value: number }
  | { readonly kind: 'load'; readonly token: number; readonly chunk: Uint8Array }
  | { readonly kind: 'purge'; readonly token: number; readonly bins: readonly number[] };

const CHUNK_KEYS = 2;

export class Machine {
  state: GroupState | undefined;
  readonly values = new Map<number, number>();
  readonly #world: Pick<World, 'canary' | 'sleep'>;
  #bins: Uint8Array = new Uint8Array(0);
  readonly #followers = new Set<(key: number) => void>();

  constructor(world: Pick<World, 'canary' | 'sleep'>) {
    this.#world = world;
  }

  serves(bin: number): boolean {
    const isSealed = this.#bins[bin] === BIN_SEALED;
    return this.#bins[bin] === BIN_OWNED || (isSealed && this.#world.canary === 'source-writes-after-seal');
  }

  /** Returns why the entry has no effect, if so. */
  apply(entry: Entry): string | undefined {
    if (entry.kind === 'change') return this.#change(entry.change);
    const { canary } = this.#world;
    if (entry.kind === 'write') {
      if (!this.serves(entry.key % USED_BINS) && canary !== 'ownership-from-a-stale-map') return 'TRYAGAIN';
      this.#set(entry.key, entry.value);
      return undefined;
    }
    const isCurrent = entry.token === this.state?.incoming?.token;
    if (entry.kind === 'purge') return entry.token === 0 || isCurrent ? this.#purge(entry) : 'an old token';
    if (!isCurrent && canary !== 'target-takes-old-chunks') return 'an old token';
    const pairs = new Uint32Array(entry.chunk.buffer);
    for (let i = 0; i < pairs.length; i += 2) this.#set(pairs[i] as number, pairs[i + 1] as number);
    return undefined;
  }

  #change(change: Change): string | undefined {
    if (change.type === 'refuse' && this.#world.canary === 'target-forgets-its-refusal') return undefined;
    const next = applyChange(this.state, change);
    if (typeof next === 'string') return next;
    checkInvariants(this.state, next, change);
    this.state = next;
    this.#bins = binStates(next);
    return undefined;
  }

  #purge({ bins, token }: Extract<Entry, { kind: 'purge' }>): undefined {
    if (this.#world.canary === 'target-keeps-old-keys') return;
    for (const key of this.values.keys()) {
      const bin = key % USED_BINS;
      if (bins.includes(bin) && (token !== 0 || this.#bins[bin] === BIN_ABSENT)) this.#set(key, 0);
    }
  }

  #set(key: number, value: number): void {
    if (value === 0) this.values.delete(key);
    else this.values.set(key, value);
    for (const note of this.#followers) note(key);
  }

  export(bins: readonly number[]): BinExport {
    const isMoved = (key: number) => bins.includes(key % USED_BINS);
    const unread = [...this.values.keys()].filter(isMoved);
    const changed = new Set<number>();
    const note = (key: number) => isMoved(key) && changed.add(key);
    this.#followers.add(note);
    return {
      next: async () => {
        await this.#world.sleep(1);
        if (this.state?.outgoing?.phase === 'sealed' && this.#world.canary === 'accept-before-the-last-chunk') return;
        const keys = unread.length === 0 ? [...changed].slice(0, CHUNK_KEYS) : unread.splice(0, CHUNK_KEYS);
        for (const key of keys) changed.delete(key);
        const pairs = Uint32Array.from(keys.flatMap((key) => [key, this.values.get(key) ?? 0]));
        return keys.length === 0 ? undefined : new Uint8Array(pairs.buffer);
      },
      get hasScanned() {
        return unread.length === 0;
      },
      get changed() {
        return changed.size;
      },
      keys: 0,
      cut: () => void unread.splice(0),
      close: () => void this.#followers.delete(note),
    };
  }
}
