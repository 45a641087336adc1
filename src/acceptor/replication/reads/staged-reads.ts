/**
 * Without a lease, reads wait for a read index. This file moves them from the staging areas to parked-reads.ts, except
 * for clients that accept stale reads.
 *
 * The leader, and a follower with a read lease, do so only for the reads that leased-reads.ts doubts.
 *
 * With the leader's lease, one check at dispatch is enough. No other node can have acknowledged a write, and every
 * acknowledged write is in the shards or their rings, ahead of the read. A write acknowledged later is concurrent with the
 * read, so either order is valid.
 *
 * A read that is split over several shards also needs a pause of the log (log-pause.ts). If it has to wait for one, so
 * do the later reads of its connection, but no others.
 */

import { COMMANDS, commandId } from '../../../config/commands/table.js';
import {
  BATCH_FLAGS,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_REMOTE,
  BATCH_SIZE,
  BATCH_STALE,
  FRAME_COMMAND,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Connection } from '../../connection/connection.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Pause, ReadBarrier } from '../../turn/log-route.js';
import type { StagedExchange, StagedExchanges } from '../../turn/staged-exchanges.js';
import { eachSender, takeBatches } from '../batches.js';
import type { FailBatch } from '../fail-batch.js';
import { eachStaged } from './frame-keys.js';
import type { LeasedReads } from './leased-reads.js';
import type { ParkedReads, Settle } from './parked-reads.js';

/** Commands that touch no data, such as PING. A health check must not wait for a leader. */
const DATALESS_COMMANDS: ReadonlySet<number> = new Set([
  ...COMMANDS.filter(({ place }) => place === 'anywhere').map(({ id }) => id),
  commandId('mc|text'),
  commandId('mc|binary|status'),
]);

export interface StagedReadsOptions {
  /** The acceptor's engine. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly parked: ParkedReads;
  readonly leased: LeasedReads;
  readonly pause: Pause;
  /** Runs batches on an idle shard, or else writes them to its request ring. */
  readonly send: (port: ShardPort, batches: Uint8Array) => void;
  readonly connection: (id: number) => Connection | undefined;
  readonly fail: FailBatch;
  /** Counts refused batches in the command statistics. */
  readonly refused: (batches: readonly Uint8Array[], error: string) => void;
  /** Runs a dispatcher turn, which publishes the request rings. */
  readonly turn: () => void;
}

type Chooser = (connection: Connection | undefined) => boolean;

/** Batches of reads for one shard. */
interface ReadBatches {
  readonly port: ShardPort;
  readonly bytes: Uint8Array;
}

/** The reads of one turn that wait for a pause. */
interface Group {
  readonly senders: ReadonlySet<Connection>;
  readonly reads: readonly ReadBatches[];
}

export class StagedReads {
  readonly #options: StagedReadsOptions;
  /** Each waiting connection's latest group. */
  readonly #awaitingPause = new Map<Connection, Group>();
  /** This turn has entered a pause. */
  #isInPause = false;

  constructor(options: StagedReadsOptions) {
    this.#options = options;
  }

  waitsForPause(connection: Connection): boolean {
    return this.#awaitingPause.has(connection);
  }

  /** The ids of the connections that have staged more than PING and its like. */
  readersOfData(): Set<number> {
    const { engine, ports } = this.#options;
    const readers = new Set<number>();
    for (const { shard } of ports) {
      eachStaged(engine, shard, (batch, id) => {
        if (!touchesNoData(engine, batch, engine.wordAt(batch + BATCH_SIZE))) readers.add(id);
      });
    }
    return readers;
  }

  /** On the leader, whose shards have applied the log: lets this turn's reads run, unless they meet a key that is due. */
  admitOnLeader(staged: StagedExchanges, nowMs: number): void {
    const { parked, leased } = this.#options;
    leased.checkOnLeader(nowMs);
    if (leased.doubtful.size !== 0) this.#askLeader(staged, true, 'uncommitted');
    if (parked.hasSenders) this.#keepOrder(staged);
    this.admit(staged);
  }

  /**
   * Lets this turn's reads run, which need no read index. Reads of several shards may still have to wait for a pause of
   * the log.
   */
  admit(staged: StagedExchanges): void {
    if (!this.#anyNeedsPause(staged)) return;
    if (this.#awaitingPause.size === 0 && (this.#isInPause || this.#options.pause.tryEnter())) this.#isInPause = true;
    else this.#sendInPause(this.#takeForPause(staged, () => true));
  }

  /** Parks this turn's reads, except those that a read lease covers, and those of READONLY clients on fresh data. */
  park(staged: StagedExchanges): void {
    const { parked, leased } = this.#options;
    const isLeased = leased.checkOnFollower();
    if (!isLeased || leased.doubtful.size !== 0) this.#askLeader(staged, isLeased, 'acknowledged');
    if (isLeased && parked.hasSenders) this.#keepOrder(staged);
    this.#markStale(staged);
    this.admit(staged);
  }

  /** For READONLY clients, keys expire by this node's clock. */
  #markStale(staged: StagedExchanges): void {
    const { engine, ports, connection } = this.#options;
    let hasAny = false;
    for (let i = 0; i < staged.count; i++) hasAny ||= staged.at(i).connection.readsStale;
    if (!hasAny) return;
    for (const { shard } of ports) {
      eachStaged(engine, shard, (batch, id) => {
        engine.bytes[batch + BATCH_STALE] = Number(connection(id)?.readsStale === true);
      });
    }
  }

  #askLeader(staged: StagedExchanges, isLeased: boolean, barrier: ReadBarrier): void {
    const { parked, leased } = this.#options;
    if (parked.startStaleRead() && parked.isEmpty) return;
    // Decided once for each connection: its data may cease to be fresh between the parts of a split read.
    const asking = new Set<Connection>();
    for (let i = 0; i < staged.count; i++) {
      const { connection } = staged.at(i);
      if (isLeased && !leased.doubtful.has(connection.id)) continue;
      if (!parked.acceptsStale(connection) && !parked.isConfirmed(connection)) asking.add(connection);
    }
    const settle = this.#setAside(staged, (connection) => connection === undefined || asking.has(connection));
    if (settle === undefined) return;
    const senders: Connection[] = [];
    for (let i = 0; i < staged.count; i++) if (staged.at(i).isParked) senders.push(staged.at(i).connection);
    parked.park(senders, settle, barrier);
    leased.noteRead();
  }

  /** Reads that the lease covers wait only for the parked reads of their own connection. */
  #keepOrder(staged: StagedExchanges): void {
    const { parked } = this.#options;
    for (let i = 0; i < staged.count; i++) {
      const { connection, isParked, isLogged } = staged.at(i);
      const earlier = isParked || isLogged ? undefined : parked.behind(connection);
      const settle =
        earlier && this.#setAside(staged, (other) => other !== undefined && parked.behind(other) === earlier);
      if (settle !== undefined) earlier?.push(settle);
    }
  }

  /** Takes the chosen connections' reads, and returns what sends them later. Undefined if they have none. */
  #setAside(staged: StagedExchanges, isChosen: Chooser): Settle | undefined {
    const split = this.#takeForPause(staged, isChosen);
    const reads = this.#take(staged, isChosen);
    if (reads.length === 0 && split === undefined) return undefined;
    return (error) => {
      if (error === undefined) {
        for (const { port, bytes } of reads) port.send(bytes, 0, bytes.byteLength);
        this.#sendInPause(split);
      } else {
        if (split !== undefined) this.#forget(split);
        this.#fail([...reads, ...(split?.reads ?? [])], error);
      }
      this.#options.turn();
    };
  }

  /** Call when the turn's batches have been dispatched. */
  endTurn(): void {
    if (!this.#isInPause) return;
    this.#isInPause = false;
    this.#options.pause.leave();
  }

  #needsPause({ isLogged, isParked, hasSplit, connection }: StagedExchange): boolean {
    return !isLogged && !isParked && (hasSplit || (this.#awaitingPause.size !== 0 && this.waitsForPause(connection)));
  }

  #anyNeedsPause(staged: StagedExchanges): boolean {
    for (let i = 0; i < staged.count; i++) if (this.#needsPause(staged.at(i))) return true;
    return false;
  }

  /** Takes the reads of those chosen connections that need a pause. */
  #takeForPause(staged: StagedExchanges, isChosen: Chooser): Group | undefined {
    if (!this.#anyNeedsPause(staged)) return undefined;
    const senders = new Set<Connection>();
    for (let i = 0; i < staged.count; i++) {
      const exchange = staged.at(i);
      if (this.#needsPause(exchange) && isChosen(exchange.connection)) senders.add(exchange.connection);
    }
    // A closed connection is not found, and its reads stay: nobody sees their order.
    const reads = this.#take(staged, (connection) => senders.has(connection as Connection));
    if (reads.length === 0) return undefined;
    const group = { senders, reads };
    for (const sender of senders) this.#awaitingPause.set(sender, group);
    return group;
  }

  #sendInPause(group: Group | undefined): void {
    if (group === undefined) return;
    const { pause, send, turn } = this.#options;
    void pause.enter().then(() => {
      for (const { port, bytes } of group.reads) send(port, bytes);
      this.#forget(group);
      pause.leave();
      turn();
    });
  }

  #forget(group: Group): void {
    for (const sender of group.senders)
      if (this.#awaitingPause.get(sender) === group) this.#awaitingPause.delete(sender);
  }

  /** Removes the chosen connections' reads from the staging areas. */
  #take(staged: StagedExchanges, isChosen: Chooser): ReadBatches[] {
    const { engine, ports, connection } = this.#options;
    const reads: ReadBatches[] = [];
    for (const port of ports) {
      const taken: Uint8Array[] = [];
      takeBatches(engine, port.shard, (id, at, size) => {
        if (!isChosen(connection(id)) || touchesNoData(engine, at, size)) return false;
        taken.push(engine.bytes.slice(at, at + size));
        return true;
      });
      if (taken.length !== 0) reads.push({ port, bytes: Buffer.concat(taken) });
    }
    for (let i = 0; reads.length !== 0 && i < staged.count; i++) {
      const exchange = staged.at(i);
      exchange.isParked ||= !exchange.isLogged && isChosen(exchange.connection);
    }
    return reads;
  }

  #fail(reads: readonly ReadBatches[], error: string): void {
    const { connection, fail, refused } = this.#options;
    const text = Buffer.from(`-${error}\r\n`);
    refused(
      reads.map(({ bytes }) => bytes),
      error,
    );
    for (const { port, bytes } of reads) {
      eachSender(bytes, 0, bytes.byteLength, (id, exchange, batch) => {
        const sender = connection(id);
        if (sender !== undefined) fail(sender, port.shard, exchange, text, batch);
      });
    }
  }
}

function touchesNoData({ bytes }: Engine, at: number, size: number): boolean {
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, size);
  if ((view.getUint8(BATCH_FLAGS) & BATCH_REMOTE) !== 0) return false;
  let frame = BATCH_HEADER;
  for (let left = view.getUint16(BATCH_FRAMES, true); left > 0; left--) {
    if (!DATALESS_COMMANDS.has(view.getUint16(frame + FRAME_COMMAND, true))) return false;
    frame += view.getUint32(frame + FRAME_SIZE, true);
  }
  return true;
}
