/**
 * On a single node, a read follows the writes that were read before it, from any connection. A staged read that shares a
 * key with such a write goes into the log with it, which keeps both their order and the group commit. Any other read
 * waits until those writes have been applied.
 */

import { ANY_KEY, reachedArguments, writtenArguments } from '../../../config/commands/reach.js';
import type { LaneMemory } from '../../../rings/lane-memory.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Connection } from '../../connection/connection.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Proposals } from '../proposals.js';
import { eachStaged, someFrame, someHash } from './frame-keys.js';

const SLOTS = 4096;

export interface EarlierWritesOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  readonly proposals: Proposals;
  readonly connection: (id: number) => Connection | undefined;
  readonly refusesWrites: () => boolean;
}

export class EarlierWrites {
  readonly #options: EarlierWritesOptions;
  /** By the low bits of a key's hash: the number of the last proposal that writes it. A collision only logs a read. */
  readonly #lastOn = new Float64Array(SLOTS);
  /** The last proposal with a staged write that does not name its keys. */
  #lastOnAll = 0;
  /** The proposal that takes the staged writes which were noted last. */
  #number = 0;
  /** The last proposal that is settled in the current turn. */
  #settled = 0;

  constructor(options: EarlierWritesOptions) {
    this.#options = options;
  }

  /** Whether a read of any key must wait. */
  exist(): boolean {
    return this.#options.proposals.hasUnsettled() && !this.#isStalled;
  }

  /** Reads go on while the disk hangs or fails. */
  get #isStalled(): boolean {
    const { lane, refusesWrites } = this.#options;
    return refusesWrites() || lane.isCommitStalled();
  }

  /** Notes the staged writes of the connections that the log takes in this turn, which the next proposal must have. */
  noteStaged(): void {
    const { engine, ports, proposals } = this.#options;
    proposals.flushUnits?.();
    this.#number = proposals.count + 1;
    for (const { shard } of ports) eachStaged(engine, shard, this.#noteBatch);
  }

  readonly #noteBatch = (batch: number, id: number): void => {
    const { engine, connection } = this.#options;
    if (connection(id)?.log.takesTurn === true) someFrame(engine, batch, writtenArguments, this.#noteFrame);
  };

  readonly #noteFrame = (frame: number, count: number): boolean => {
    if (count === ANY_KEY) this.#lastOnAll = this.#number;
    else someHash(this.#options.engine, frame, count, this.#noteKey);
    return false;
  };

  readonly #noteKey = (hash: number): boolean => {
    this.#lastOn[this.#slotOf(hash)] = this.#number;
    return false;
  };

  /** Sends the other connections' batches to the log too, if a read among them must go there. Call after `noteStaged`, if at all. */
  markReaders(): void {
    const { engine, ports, proposals } = this.#options;
    proposals.flushUnits?.();
    this.#settled = proposals.settled;
    if (this.#settled >= Math.max(proposals.count, this.#number) || this.#isStalled) return;
    for (const { shard } of ports) eachStaged(engine, shard, this.#markBatch);
  }

  readonly #markBatch = (batch: number, id: number): void => {
    const { engine, connection: find } = this.#options;
    const connection = find(id);
    if (connection?.log.takesTurn === false)
      connection.log.takeTurn(someFrame(engine, batch, reachedArguments, this.#follows));
  };

  readonly #follows = (frame: number, count: number): boolean => {
    const { engine, proposals } = this.#options;
    if (count === ANY_KEY || Math.max(this.#lastOnAll, proposals.lastUnnoted) > this.#settled) return true;
    return someHash(engine, frame, count, this.#isWritten);
  };

  readonly #isWritten = (hash: number): boolean => (this.#lastOn[this.#slotOf(hash)] as number) > this.#settled;

  #slotOf(hash: number): number {
    return (this.#options.engine.low.unsigned[hash >>> 2] as number) & (SLOTS - 1);
  }
}
