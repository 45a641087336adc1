/** A store whose syncs the caller decides. A crash keeps the synced changes and some of the next. */
import type { Store, StoredPage } from '../../../src/consensus/paxos/ports.js';

interface Contents {
  state: string;
  registers: Map<string, Uint8Array>;
}

type Change = (contents: Contents) => void;

/** Keys fall into buckets, which are the pages of a scan. */
const BUCKETS = 3;

export class SimulatedStore implements Store {
  #current: Contents = { state: '', registers: new Map() };
  readonly durable: Contents = { state: '', registers: new Map() };
  #pending: Change[] = [];
  written = 0;
  isBehind = false;
  /** Claims that everything is durable. */
  lies = false;

  get state(): string {
    return this.#current.state;
  }

  get registers(): ReadonlyMap<string, Uint8Array> {
    return this.#current.registers;
  }

  get unsynced(): number {
    return this.#pending.length;
  }

  get synced(): number {
    return this.written - (this.lies ? 0 : this.unsynced);
  }

  get(key: string): Uint8Array | undefined {
    return this.#current.registers.get(key);
  }

  set(key: string, bytes: Uint8Array): void {
    this.#change(({ registers }) => registers.set(key, bytes));
  }

  delete(key: string): void {
    this.#change(({ registers }) => registers.delete(key));
  }

  clear(): void {
    this.#change(({ registers }) => registers.clear());
  }

  setState(state: string): void {
    this.#change((contents) => Object.assign(contents, { state }));
  }

  scan(cursor: number): StoredPage {
    const entries = [...this.registers].filter(([key]) => key.charCodeAt(key.length - 1) % BUCKETS === cursor);
    return { cursor: (cursor + 1) % BUCKETS, entries };
  }

  /** Makes the next `count` changes durable. */
  sync(count = this.unsynced): void {
    for (const change of this.#pending.splice(0, count)) change(this.durable);
  }

  crash(kept: number): void {
    this.sync(kept);
    this.#pending = [];
    this.#current = { state: this.durable.state, registers: new Map(this.durable.registers) };
  }

  #change(change: Change): void {
    change(this.#current);
    this.#pending.push(change);
    this.written++;
  }
}
