/**
 * Keeps writes that store far more than their request from exhausting a shard: once in the log, they cannot be refused.
 * They pass at once while their upper bounds fit an allowance (engine/wire/growth.ts). Any other one waits until the
 * earlier ones are applied. Then its sources are measured, and it is proposed or refused.
 */
import { commandId } from '../../commands/table.js';
import { memoryBudget, SHARD_MAX_BYTES } from '../../config/index.js';
import { COMPUTED_FACTOR } from '../../engine/layout/growth.js';
import { MIB, PAGE } from '../../engine/layout/memory.js';
import { Failure } from '../../message/value.js';
import type { Environment } from '../environment.js';
import { parseReply } from '../internal/parse-reply.js';
import type { RequestParts } from '../internal/parts.js';
import type { SchedulingParts } from '../scheduling/parts.js';
import { SerialQueue } from '../scheduling/serial-queue.js';
import { runWork, settled, type Work } from '../scheduling/work.js';
import { Growth } from './growth.js';
import type { LogLane } from './log-lane.js';

const USAGE = commandId('memory|usage');
/** Kept free for ordinary writes in flight. */
const MARGIN = 64 * MIB;
/** Writes in flight may exceed `maxmemory` by 1/OVERSHOOT_SHARE of it, or by OVERSHOOT_MIN if that is more. */
const OVERSHOOT_SHARE = 4;
const OVERSHOOT_MIN = 64 * MIB;
/** The part of a shard's room for unmeasured writes. In a cluster, other nodes admit writes too. */
const ROOM_SHARE = { single: 2, cluster: 4 };
/** A measurement ignores this much in flight. */
const NEGLIGIBLE = MIB;
const ITEM_BYTES = 16 * 1024;
const NO_ROOM = new Failure('OOM command not allowed because its result may not fit into a shard.');
const NOT_CHECKED = new Failure('CLUSTERDOWN the free memory could not be checked in time: the write was not done');

export interface AdmissionOptions {
  readonly server: Environment & RequestParts & SchedulingParts;
  readonly lane: LogLane;
  /** Resolves when this node's proposals so far have been applied, or to a Failure. */
  readonly barrier: () => Promise<unknown>;
  /** Updates the gate, and calls `review`. */
  readonly checkMemory: () => void;
}

/** Adds the commands of a write to an estimate. */
type Describe = (growth: Growth) => Work<void>;
/** The reserved bytes, which the caller must `release` when the write has been answered; or its refusal. */
export type Admitted = number | Failure;

export class Admission {
  readonly #options: AdmissionOptions;
  readonly #waiting = new SerialQueue();
  #waiters = 0;
  #reserved = 0;
  #onReleased: (() => void) | undefined;
  /** The results of `review`. */
  #allowance = 0;
  #largest = 0;
  #shared = 0;

  constructor(options: AdmissionOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#waiters === 0;
  }

  /** The bytes that the fullest shard can still take, whatever `maxmemory` is. */
  get room(): number {
    const { server, lane } = this.#options;
    let pages = 0;
    for (const { engine } of server.ports) pages = Math.max(pages, engine.exports.usedPages());
    return Math.max(0, SHARD_MAX_BYTES - MARGIN - pages * PAGE - lane.unanswered - this.#reserved);
  }

  /** Call when the shards' memory use may have changed. */
  review(usedBytes: number): void {
    const { server, lane } = this.#options;
    const { current } = server.config;
    const budget = memoryBudget(current);
    const most = this.room / (current.clusterEnabled ? ROOM_SHARE.cluster : ROOM_SHARE.single);
    const free = Math.max(0, budget - usedBytes) + Math.max(budget / OVERSHOOT_SHARE, OVERSHOOT_MIN);
    let largest = ITEM_BYTES;
    this.#shared = 0;
    for (const { engine } of server.ports) {
      largest = Math.max(largest, engine.exports.largestValue());
      this.#shared = Math.max(this.#shared, engine.exports.largestShared());
    }
    this.#largest = largest + lane.unanswered;
    this.#allowance = this.isIdle ? Math.min(most, free) : 0;
    server.acceptor.engine.exports.limitGrowth(
      true,
      this.#allowance,
      most,
      this.#largest + this.#reserved,
      this.#shared,
    );
  }

  stop(): void {
    this.#options.server.acceptor.engine.exports.limitGrowth(false, 0, 0, 0, 0);
  }

  /** For a write that the framer has not seen. */
  admit(describe: Describe): Admitted | Promise<Admitted> {
    return runWork(this.#admit(describe));
  }

  *#admit(describe: Describe): Work<Admitted> {
    const bytes = yield* this.#estimate(describe, false);
    if (bytes === 0) return 0;
    const charged = this.#options.server.acceptor.engine.exports.chargedGrowth();
    if ((bytes + this.#reserved) * COMPUTED_FACTOR + charged >= this.#allowance) {
      return yield* settled(this.admitMeasured(describe));
    }
    this.#reserved += bytes;
    return bytes;
  }

  /** For a write beyond the allowance. */
  async admitMeasured(describe: Describe): Promise<Admitted> {
    this.#waiters++;
    // The caller may be inside the delivery of a reply, where no turn may begin.
    await Promise.resolve();
    this.#options.checkMemory();
    try {
      return await this.#waiting.run(() => this.#decide(describe));
    } finally {
      this.#waiters--;
      this.#options.checkMemory();
    }
  }

  release(bytes: number): void {
    this.#reserved -= bytes;
    this.#onReleased?.();
  }

  async #decide(describe: Describe): Promise<Admitted> {
    const { server, barrier } = this.#options;
    const { exports } = server.acceptor.engine;
    if (exports.chargedGrowth() > NEGLIGIBLE) {
      const answer = await barrier();
      if (answer instanceof Failure) return answer.text.startsWith('UNKNOWNOUTCOME') ? NOT_CHECKED : answer;
      exports.clearGrowth();
    }
    while (this.#reserved > NEGLIGIBLE) {
      await new Promise<void>((resolve) => {
        this.#onReleased = resolve;
      });
    }
    const bytes = await runWork(this.#estimate(describe, true));
    // A string gets up to an eighth of spare capacity.
    if (bytes + bytes / 8 > this.room) return NO_ROOM;
    this.#reserved += bytes;
    return bytes;
  }

  *#estimate(describe: Describe, measures: boolean): Work<number> {
    const { config, internal } = this.#options.server;
    const growth = new Growth({
      stringMax: config.current.protoMaxBulkLen,
      largest: this.#largest,
      shared: this.#shared,
      shardOf: (key) => internal.shardOf(key),
      measure: measures ? (database, key) => this.#measure(database, key) : undefined,
    });
    yield* describe(growth);
    return Math.ceil(growth.bytes);
  }

  *#measure(database: number, key: Uint8Array): Work<number> {
    const { internal } = this.#options.server;
    const { payload, error } = yield* settled(internal.call(internal.shardOf(key), USAGE, [key], { database }));
    return error === undefined ? Number(parseReply(payload)) : this.#largest;
  }
}
