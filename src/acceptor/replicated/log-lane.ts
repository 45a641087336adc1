/**
 * The third way of a request, when there is a log: what changes data is proposed to the consensus thread, comes to the
 * shards through their commit rings when it is committed, and is answered from there. A connection's requests go to the
 * log as a whole for as long as one of them does, so that none overtakes another.
 *
 * A request for the log also waits for reads of its connection that were asked for before and have not been answered:
 * shards have no order between their two rings.
 */

import type { Refused, ToConsensus } from '../../message/consensus.js';
import { EntryWriter } from '../../message/entry-writer.js';
import { ENTRY_KIND, LOG_BATCHES, readSections } from '../../message/log-entry.js';
import type { LaneMemory } from '../../ring/lane-memory.js';
import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import type { DeferredBatch, Exchange } from '../connection/exchange.js';
import { INTERNAL } from '../shards/internal-connection.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { LogRoute } from '../turn/log-route.js';
import type { StagedExchanges } from '../turn/staged-exchanges.js';
import { eachSender, takeBatches } from './batches.js';
import { ParkedReads } from './parked-reads.js';
import { Proposals } from './proposals.js';
import { StagedReads } from './staged-reads.js';

export interface LogLaneOptions {
  /** The acceptor's. */
  readonly engine: Engine;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  /** Sends the consensus thread a message. */
  readonly post: (message: ToConsensus) => void;
  readonly connection: (id: number) => Connection | undefined;
  /** What a client asked of a shard in an exchange will not be answered but with an error. */
  readonly fail: (connection: Connection, shard: number, exchange: number, error: Buffer) => void;
  /** Takes note of batches whose requests are answered with an error. */
  readonly refused: (batches: readonly Uint8Array[], error: string) => void;
  /** Takes nothing more from a client until there is room in the rings. */
  readonly holdUntilRoom: (connection: Connection) => void;
  /** Has idle shards run what the log has brought. */
  readonly runCommitted: () => void;
  /** Dispatches what has been staged, and sends what was sent to shards. */
  readonly turn: () => void;
  /** The same for what the acceptor itself has asked for. */
  readonly failInternal: (exchange: number, error: Buffer) => void;
}

export class LogLane implements LogRoute {
  readonly proposals: Proposals;
  readonly reads: ParkedReads;
  readonly #stagedReads: StagedReads;
  readonly #options: LogLaneOptions;
  /** Entries proposed, and batches in them, for INFO. */
  entries = 0;
  batches = 0;
  /** Bytes of batches of clients of this node that have not been answered. */
  unanswered = 0;
  /** Called at the end of each turn. */
  onTurn: (() => void) | undefined;

  constructor(options: LogLaneOptions) {
    this.#options = options;
    this.proposals = new Proposals(options.lane, options.post);
    this.reads = new ParkedReads({
      ...options,
      ask: (number) => this.proposals.askRead(number),
      isSure: () => options.lane.hasLease(),
    });
    this.#stagedReads = new StagedReads({ ...options, parked: this.reads });
  }

  /** Whether this node may begin reads without asking, at this moment. */
  hasLease(): boolean {
    return this.#options.lane.hasLease() && this.#isCaughtUp();
  }

  /** Whether the shards have run all that the log has brought. */
  #isCaughtUp(): boolean {
    return this.#options.ports.every(({ committed }) => committed.isDone);
  }

  /** The same, after idle ones have done so. */
  catchUp(): boolean {
    this.#options.runCommitted();
    return this.#isCaughtUp();
  }

  /** The same for a connection, which may be content with less, and whose reads go behind those that wait. */
  mayRead(connection: Connection): boolean {
    return this.reads.isEmpty && (this.hasLease() || (connection.readsStale && this.isFresh()));
  }

  /** Whether a client that has asked for it may read what this node has. */
  isFresh(): boolean {
    return this.#options.lane.isFresh();
  }

  /** Takes what goes to the log out of the staging areas, and reads that can't be answered now. */
  takeTurn(staged: StagedExchanges): void {
    let any = false;
    for (let i = 0; i < staged.count; i++) {
      const exchange = staged.at(i);
      const { connection } = exchange;
      if (!goesToLog(connection)) continue;
      any = true;
      exchange.isLogged = true;
      connection.goesToLog = true;
      connection.defers = connection.exchanges.length > connection.logged || connection.deferred.length !== 0;
    }
    if (any) {
      this.#takeBatches();
      for (let i = 0; i < staged.count; i++) {
        const { connection } = staged.at(i);
        connection.goesToLog = false;
        connection.writes = false;
        if (this.proposals.hasBacklog) this.#options.holdUntilRoom(connection);
      }
    }
    if (!this.reads.isEmpty || !this.hasLease()) this.#stagedReads.park(staged, this.isFresh());
  }

  /** Takes the batches of connections with `goesToLog`. */
  #takeBatches(): void {
    const { engine, ports } = this.#options;
    const { areaNext, areaStart } = engine.exports;
    let bytes = 0;
    for (const { shard } of ports) bytes += (areaNext(shard) >>> 0) - (areaStart(shard) >>> 0);
    const overflow: DeferredBatch[] = [];
    this.proposals.writeEntry(EntryWriter.bound(bytes, ports.length), (writer) => {
      for (const { shard } of ports) this.#takeArea(shard, writer, overflow);
      if (!writer.isEmpty) this.entries++;
    });
    if (overflow.length !== 0) this.#propose(overflow);
  }

  #takeArea(shard: number, writer: EntryWriter, overflow: DeferredBatch[]): void {
    const { engine, connection: find } = this.#options;
    const { bytes } = engine;
    takeBatches(engine, shard, (id, at, size) => {
      const connection = find(id);
      if (connection === undefined || !connection.goesToLog) return false;
      this.batches++;
      this.unanswered += size;
      connection.logBytes += size;
      if (connection.defers) connection.deferred.push({ shard, bytes: bytes.slice(at, at + size) });
      else if (writer.isFull(shard)) overflow.push({ shard, bytes: bytes.slice(at, at + size) });
      else writer.add(shard, bytes, at, size);
      return true;
    });
  }

  /** An exchange of a connection has ended: what waited for it is proposed. */
  noteEnded(connection: Connection, { logBytes }: Exchange): void {
    this.unanswered -= logBytes;
    if (connection.deferred.length === 0 || connection.exchanges[0]?.isLogged === false) return;
    this.#propose(connection.deferred);
    connection.deferred = [];
    this.proposals.publish();
  }

  /** The turn ends: what has been proposed in it is sent. */
  endTurn(): void {
    this.onTurn?.();
    this.proposals.publish();
  }

  /** Proposes a batch that is too large for staging; nothing else of its connection is under way. */
  proposeLarge(shard: number, batch: Uint8Array): void {
    this.unanswered += batch.byteLength;
    this.proposeOwn(shard, batch);
  }

  /** Proposes a batch of the acceptor's own. */
  proposeOwn(shard: number, batch: Uint8Array): void {
    this.batches++;
    this.#propose([{ shard, bytes: batch }]);
    this.proposals.publish();
  }

  /** Proposes batches as one entry, or several where one has no place for all. */
  #propose(batches: readonly DeferredBatch[]): void {
    let rest = [...batches].sort((a, b) => a.shard - b.shard);
    while (rest.length !== 0) {
      const bytes = rest.reduce((sum, batch) => sum + batch.bytes.byteLength, 0);
      const left: DeferredBatch[] = [];
      this.entries++;
      this.proposals.writeEntry(EntryWriter.bound(bytes, rest.length), (writer) => {
        for (const batch of rest) {
          if (writer.isFull(batch.shard)) left.push(batch);
          else writer.add(batch.shard, batch.bytes, 0, batch.bytes.byteLength);
        }
      });
      rest = left;
    }
  }

  /** An entry from here will not take effect, or nobody knows whether it will: its clients are told. */
  refuse({ data, error }: Refused): void {
    if (data[ENTRY_KIND] !== LOG_BATCHES) return;
    const text = Buffer.from(`-${error}\r\n`);
    const sections = [...readSections(data)];
    this.#options.refused(
      sections.map(({ start, end }) => data.subarray(start, end)),
      error,
    );
    for (const { shard, start, end } of sections) {
      eachSender(data, start, end, (id, exchange) => {
        const connection = this.#options.connection(id);
        if (id === INTERNAL) this.#options.failInternal(exchange, text);
        else if (connection !== undefined) this.#options.fail(connection, shard, exchange, text);
      });
    }
  }
}

/** Whether what a connection has staged in this turn goes to the log. */
function goesToLog({ writes, logged, deferred }: Connection): boolean {
  return writes || logged !== 0 || deferred.length !== 0;
}
