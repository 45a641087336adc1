/**
 * The shards that long units have reserved, and those who wait for them. The framer parks requests for such shards
 * (engine/wire/long-locks.ts). So their rings stay empty, and a waiting request can still be refused as a whole.
 */
import { ShardSet } from '../../base/shard-set.js';
import type { Engine } from '../../wasm/engine.js';

/** A waiter that has been sent from one shard to another this often stops new reservations. */
const DETOURS_MAX = 3;

export interface Reservation {
  readonly shards: ShardSet;
  /** The error for requests that need these shards. Without it they wait. */
  readonly busy?: string;
}

/** Something that waits for reserved shards, one at a time. */
export class ShardWaiter {
  readonly wake: () => void;
  shard = -1;
  detours = 0;

  constructor(wake: () => void) {
    this.wake = wake;
  }
}

export class Reservations {
  readonly #engine: Engine;
  readonly #all = new Set<Reservation>();
  readonly #waiters = new Map<number, Set<ShardWaiter>>();
  readonly reserved = new ShardSet();
  readonly busy = new ShardSet();
  /** The error of the latest busy reservation. It stays, for refusals that wait behind earlier replies. */
  busyError = 'BUSY';
  /** A shard whose waiter may be starving, or -1. Long units must wait behind it. */
  contended = -1;

  /** `engine` is the acceptor's. */
  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Call it again when the reservation has gained shards. */
  add(reservation: Reservation): void {
    this.#all.add(reservation);
    this.#update();
    if (reservation.busy !== undefined) this.#wake(reservation.shards);
  }

  remove(reservation: Reservation): void {
    if (!this.#all.delete(reservation)) return;
    this.#update();
    this.#wake(reservation.shards);
  }

  /** Wakes the waiter once, when a reservation of this reserved shard ends or turns busy. */
  wait(shard: number, waiter: ShardWaiter): void {
    const waiters = this.#waiters.get(shard) ?? new Set();
    if (waiters.has(waiter)) return;
    if (waiter.shard !== shard && waiter.detours++ >= DETOURS_MAX && !this.busy.has(shard)) this.contended = shard;
    waiter.shard = shard;
    this.#waiters.set(shard, waiters.add(waiter));
  }

  /** Resolves at a moment when none of the shards is reserved. */
  whenFree(ports: readonly { readonly shard: number }[]): Promise<void> {
    return new Promise((resolve) => {
      const waiter: ShardWaiter = new ShardWaiter(() => {
        const port = ports.find(({ shard }) => this.reserved.has(shard));
        if (port === undefined) resolve();
        else this.wait(port.shard, waiter);
      });
      waiter.wake();
    });
  }

  /** For a request that bypasses the framer. Resolves when the shard is free, or to the error if it is busy. */
  async admit(shard: number): Promise<string | undefined> {
    while (this.reserved.has(shard)) {
      if (this.busy.has(shard)) return this.busyError;
      await new Promise<void>((wake) => this.wait(shard, new ShardWaiter(wake)));
    }
    return undefined;
  }

  #update(): void {
    const reserved = this.reserved.clear();
    const busy = this.busy.clear();
    let hasBusy = false;
    for (const reservation of this.#all) {
      reserved.addAll(reservation.shards);
      if (reservation.busy === undefined) continue;
      busy.addAll(reservation.shards);
      hasBusy = true;
      this.busyError = reservation.busy;
    }
    this.#engine.exports.setReserved(reserved.low, reserved.high, busy.low, busy.high, hasBusy);
  }

  #wake(shards: ShardSet): void {
    for (const [shard, waiters] of [...this.#waiters]) {
      if (!shards.has(shard)) continue;
      this.#waiters.delete(shard);
      if (this.contended === shard) this.contended = -1;
      for (const { wake } of waiters) wake();
    }
  }
}
