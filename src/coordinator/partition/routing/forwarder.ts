/**
 * Sends the requests that the framer has set aside for other groups (engine/wire/forward.ts) over the shared relays, and
 * passes their replies to their exchanges.
 *
 * Next: relays.ts chooses the relay.ts that sends each bundle. Replies return to `deliver`, and go through
 * `deliverRemote` in acceptor/turn/dispatcher.ts to the connection.
 */

import type { TrackingState } from '../../../acceptor/clients/tracking-state.js';
import { type Connection, memcachedError } from '../../../acceptor/connection/connection.js';
import type { Exchange, Part } from '../../../acceptor/connection/exchange.js';
import type { Forwarding } from '../../../acceptor/turn/forwarding.js';
import { monotonic } from '../../../base/system/clocks.js';
import { commandId } from '../../../config/commands/table.js';
import { CONN_SCREENED } from '../../../engine/layout/connection.js';
import { SHARDS_MAX } from '../../../engine/layout/placement.js';
import {
  BUNDLE_COUNT,
  BUNDLE_ROUTE,
  ROUTES_BUNDLE,
  ROUTES_CHECKS_LOCKS,
  ROUTES_CHECKS_PENDING,
  ROUTES_CHECKS_TAGS,
  ROUTES_FORWARD_LIMIT,
  ROUTES_KNOWS_SCRIPTS,
  ROUTES_NOW,
  ROUTES_PENDING,
  ROUTES_QUIET_COMMAND,
  ROUTES_WRITING,
} from '../../../engine/layout/routes.js';
import { bufferOver } from '../../../shards/wasm/buffer-over.js';
import { Bundle, type BundleHost } from './bundle.js';
import { MemcachedBundle } from './memcached-bundle.js';
import { encodeBundle } from './memcached-requests.js';
import type { Relays } from './relays.js';
import type { RouteTable } from './route-table.js';
import { hasByteShare, waitAtLimit, waitForReplies } from './send-window.js';
import type { ForwardingParts } from './single-forwarder.js';
import { TrackedBundle, TrackedWholeBundle } from './tracked-bundle.js';
import { WholeBundle } from './whole-bundle.js';

/** A client is closed if its replies are so much larger than expected that this many bytes wait for it. */
const BUFFERED_MAX = 1024 ** 3;

const GROUP = commandId('group');

/** See partition/locks/node-locks.ts. */
interface Locks {
  binds(connection: Connection): boolean;
  readonly knowsWrites: boolean;
  mayBeElsewhere(connection?: Connection): boolean;
}

export class Forwarder implements Forwarding, BundleHost {
  readonly misses: BundleHost['misses'];
  readonly #server: ForwardingParts;
  readonly #table: RouteTable;
  readonly #relays: Relays;
  /** The acceptor's memory. */
  #memory!: Buffer;
  readonly #longSenders = new Set<Connection>();
  readonly #locks: () => Locks | undefined;

  constructor(server: ForwardingParts, table: RouteTable, relays: Relays, locks: () => Locks | undefined) {
    this.#locks = locks;
    this.#server = server;
    this.misses = server.misses;
    this.#table = table;
    this.#relays = relays;
    const { engine } = server.acceptor;
    engine.follow(() => {
      this.#memory = bufferOver(engine.bytes);
    });
  }

  prepare(connection: Connection): void {
    const { engine, records } = this.#server.acceptor;
    const { bytes, halves, unsigned } = engine;
    const { forwarded } = connection;
    const { address } = this.#table;
    const locks = this.#locks();
    unsigned[(address + ROUTES_FORWARD_LIMIT) >>> 2] = Math.max(forwarded.limit - forwarded.count, 1);
    bytes[address + ROUTES_CHECKS_TAGS] = Number(forwarded.tags !== undefined);
    bytes[address + ROUTES_CHECKS_LOCKS] = Number(locks?.binds(connection) === true);
    bytes[address + ROUTES_CHECKS_PENDING] = Number(forwarded.pendingSlots !== undefined);
    if (forwarded.pendingSlots !== undefined) bytes.set(forwarded.pendingSlots, address + ROUTES_PENDING);
    const isIdle = connection.exchanges.length === 0 && connection.staged === 0 && connection.queue === undefined;
    // Another node has put its clients' requests in order.
    bytes[address + ROUTES_WRITING] = isIdle || connection.hops !== 0 ? 0 : forwarded.writing;
    // Only units may be framed behind unfinished ones, and the framer does not stop after a script that it forwards.
    const areUnitsDone =
      this.#server.dispatcher.order.isAllPlaced && (connection.units.count === 0 || connection.isDoneHere);
    bytes[address + ROUTES_KNOWS_SCRIPTS] = Number(areUnitsDone && connection.hops === 0);
    const takesQuiet = connection.hops !== 0 && locks?.knowsWrites === true;
    halves[(address + ROUTES_QUIET_COMMAND) >>> 1] = takesQuiet ? GROUP : 0;
    if (takesQuiet) unsigned[(address + ROUTES_NOW) >>> 2] = monotonic();
    const tracking = this.#trackingOf(connection);
    if (tracking === undefined || connection.hops !== 0) return;
    // A bundle cannot send invalidations to another client. And those of the client's own write would wait for the
    // bundle, and so trail the write's reply.
    records.setFlag(connection, CONN_SCREENED, tracking.redirect !== 0 || connection.isInLog);
  }

  #trackingOf(connection: Connection): TrackingState | undefined {
    const { tracking, clients } = this.#server;
    return tracking.clients === 0 ? undefined : clients.find(connection)?.tracking;
  }

  take(connection: Connection): number {
    const { exports, bytes, unsigned } = this.#server.acceptor.engine;
    connection.forwarded.noteWriting(bytes[this.#table.address + ROUTES_WRITING] as number);
    const start = this.#table.address + ROUTES_BUNDLE;
    let bundles = 0;
    for (let size = exports.takeForwarded(); size !== 0; size = exports.takeForwarded()) {
      const bundle = this.#bundle(connection, SHARDS_MAX + bundles++, start, start + size);
      const group = this.#table.ownerOf(unsigned[(start + BUNDLE_ROUTE) >>> 2] as number);
      connection.forwarded.add(bundle.count);
      this.#relays.shared(group, connection).send(bundle);
    }
    if (bundles !== 0) waitAtLimit(connection);
    return bundles;
  }

  missesLocks(connection?: Connection): boolean {
    return this.#locks()?.mayBeElsewhere(connection) === true;
  }

  maySendMore(connection: Connection): boolean {
    return hasByteShare(this.#longSenders, connection);
  }

  #bundle(connection: Connection, source: number, start: number, end: number): Bundle {
    const { engine, records } = this.#server.acceptor;
    const exchange = engine.exports.exchangeOpened() >>> 0;
    if (!connection.isMemcached) {
      const isWhole = engine.unsigned[(start + BUNDLE_COUNT) >>> 2] === engine.exports.replyCount();
      const text = this.#memory.toString('latin1', start, end);
      if (this.#trackingOf(connection) !== undefined && records.protocol(connection) === 3)
        return new (isWhole ? TrackedWholeBundle : TrackedBundle)(this, connection, exchange, source, text);
      return new (isWhole ? WholeBundle : Bundle)(this, connection, exchange, source, text);
    }
    const text = encodeBundle(this.#memory.subarray(start, end)).toString('latin1');
    const bundle = new MemcachedBundle(this, connection, exchange, source, text);
    bundle.frames = this.#memory.toString('latin1', start, end);
    bundle.protocol = records.protocol(connection);
    return bundle;
  }

  deliver(bundle: Bundle, part: Part, count: number): void {
    const { dispatcher } = this.#server;
    const { sender } = bundle;
    // A bundle can fail before the turn that opens its exchange.
    if (sender.staged !== 0 && sender.find(bundle.exchange) === undefined) dispatcher.flushStaged();
    const exchange = sender.find(bundle.exchange) as Exchange;
    const isLast = bundle.isDone && count !== 0;
    if (bundle instanceof MemcachedBundle && bundle.failure !== undefined)
      exchange.failure = memcachedError(Buffer.from(`-${bundle.failure}\r\n`));
    if (isLast) sender.forwarded.noteReplies(bundle.count, bundle.replyBytes);
    if (part.isOwn === true && sender.heldBytes + sender.output.buffered > BUFFERED_MAX) sender.socket.destroy();
    sender.forwarded.add(-count);
    this.#relays.releaseSender(sender);
    dispatcher.deliverRemote(sender, exchange, part, count, isLast);
  }

  /** Call when requests may take another way than before: no client's next request must overtake its earlier ones. */
  fence(): void {
    this.#table.forgetScripts();
    for (const connection of this.#server.acceptor.connections) {
      if (connection !== undefined && connection.forwarded.count !== 0) waitForReplies(connection);
    }
  }
}
