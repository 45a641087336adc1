/** The connections of one thread: assigns them to nodes and tracks which are open. */

import { performance } from 'node:perf_hooks';
import type { Address } from '../../shared/dialer.js';
import { Dialer } from '../../shared/dialer.js';
import type { Plan } from '../plan/plan.js';
import type { Failures } from './failures.js';
import { handshakeOf } from './handshake.js';
import type { Link, LinkOwner } from './link.js';
import type { LoadEngine } from './load-engine.js';
import type { Topology, WorkerTask } from './messages.js';
import { SlotMap } from './slot-map.js';
import { TcpLink } from './tcp-link.js';
import { UdpLink } from './udp-link.js';
import { WritePool } from './write-pool.js';

const READ_BYTES = 256 * 1024;
/** Connect timeout, unless the plan's timeout is shorter. A timeout counts as a refused connection. */
const CONNECT_MS = 5000;
/** Minimum interval between topology refreshes. */
const REFRESH_MS = 200;

export interface LinkPoolOwner {
  /** Microseconds since the run began and, below, since the measured period began. */
  time(): number;
  sinceMeasured(): number;
  onReceived(link: Link): void;
  onOpen(link: Link): void;
  /** Every connection has opened or failed at least once. Called again on each later change. */
  onTried(): void;
  /** The cluster's topology may have changed. */
  onMoved(): void;
}

export interface LinkPoolOptions {
  readonly engine: LoadEngine;
  readonly task: WorkerTask;
  readonly failures: Failures;
  readonly owner: LinkPoolOwner;
  /** Bytes of the largest request. */
  readonly maxRequestBytes: number;
}

export class LinkPool implements LinkOwner {
  readonly #options: LinkPoolOptions;
  readonly #slots: SlotMap;
  readonly #links: Link[] = [];
  readonly #open = new Set<number>();
  readonly #tried = new Set<number>();
  readonly #hasJobs: boolean;
  #topology: Topology;
  #movedAt = Number.NEGATIVE_INFINITY;

  constructor(options: LinkPoolOptions) {
    this.#options = options;
    this.#topology = options.task.topology;
    this.#slots = new SlotMap(options.engine);
    this.#hasJobs = options.task.plan.workload.isQueue === true;
    this.setTopology(this.#topology);
  }

  get openCount(): number {
    return this.#open.size;
  }

  get nodeCount(): number {
    return this.#topology.nodes.length;
  }

  get links(): readonly Link[] {
    return this.#links;
  }

  open(): void {
    const { engine, task, maxRequestBytes } = this.#options;
    const { plan, thread } = task;
    const pool = new WritePool(engine, maxRequestBytes);
    const readAt = engine.exports.allocate(READ_BYTES) >>> 0;
    const shared = { engine, pool, owner: this, readAt, readBytes: READ_BYTES };
    const udp = { ...shared, timeout: plan.timeout * 1e6 };
    const connectMs = Math.min(CONNECT_MS, plan.timeout * 1000);
    const dialer = new Dialer(plan.target.tls);
    const tcp = { ...shared, dialer, handshake: handshakeOf(plan.target), connectMs };
    const count = connectionsOf(plan, thread);
    for (let i = 0; i < count; i++) {
      const node = this.#nodeOf(i);
      const address = this.#topology.nodes[node] as Address;
      const isUdp = plan.target.protocol === 'memcached-udp';
      this.#links.push(isUdp ? new UdpLink(i, address, udp) : new TcpLink(i, node, address, tcp));
    }
    for (const link of this.#links) link.open();
  }

  /** Round-robin over the nodes, offset by thread so that leftover connections go to different nodes. */
  #nodeOf(number: number): number {
    return (number + this.#options.task.thread) % this.#topology.nodes.length;
  }

  /** The cluster's nodes or slots have changed. */
  setTopology(topology: Topology): void {
    this.#topology = topology;
    this.#slots.set(topology.slots);
    if (this.#hasJobs) this.#options.engine.exports.useJobs(topology.nodes.length);
    for (const link of this.#links) {
      const node = this.#nodeOf(link.number);
      if (link instanceof TcpLink) link.moveTo(node, topology.nodes[node] as Address);
    }
  }

  /** Handles a redirection reply. */
  follow(text: string): void {
    this.#slots.follow(text, this.#topology.nodes);
    this.#requestRefresh();
  }

  /** Flushes the `count` connections on the engine's dirty list. */
  flushDirty(count: number): void {
    const { exports } = this.#options.engine;
    for (let i = 0; i < count; i++) this.#links[exports.dirty(i)]?.flush();
    exports.forgetDirty();
  }

  /** Queue workload: sends the pushes for the pops that have been written. */
  sendPushes(): void {
    if (this.#hasJobs) this.flushDirty(this.#options.engine.exports.assignWaiting());
  }

  close(): void {
    for (const link of this.#links) link.close();
  }

  time(): number {
    return this.#options.owner.time();
  }

  onReceived(link: Link): void {
    const { engine, owner } = this.#options;
    if (!this.#open.has(link.number) && engine.exports.isReady(link.number) !== 0) this.#setOpen(link);
    owner.onReceived(link);
  }

  onOpen(link: Link): void {
    this.#setOpen(link);
    this.#options.owner.onOpen(link);
  }

  onRefused(link: Link, { message, code = '' }: NodeJS.ErrnoException): void {
    this.#options.failures.add('refused', message || code, this.#options.owner.sinceMeasured(), { word: code });
    this.#setClosed(link);
  }

  onLost(link: Link, { message, code = '' }: NodeJS.ErrnoException, requests: number): void {
    const count = Math.max(1, requests);
    this.#options.failures.add('reset', message, this.#options.owner.sinceMeasured(), { word: code, count });
    this.#setClosed(link);
  }

  onBroken(link: Link, requests: number): void {
    // The engine has already reported one of the requests.
    const count = requests - 1;
    const text = 'requests behind a reply that could not be read';
    if (count > 0) this.#options.failures.add('protocol', text, this.#options.owner.sinceMeasured(), { count });
    this.#setClosed(link);
  }

  #setOpen(link: Link): void {
    this.#open.add(link.number);
    this.#setTried(link);
  }

  #setClosed(link: Link): void {
    this.#open.delete(link.number);
    this.#requestRefresh();
    this.#setTried(link);
  }

  #setTried(link: Link): void {
    this.#tried.add(link.number);
    if (this.#tried.size === this.#links.length) this.#options.owner.onTried();
  }

  #requestRefresh(): void {
    if (!this.#options.task.plan.target.cluster || performance.now() - this.#movedAt < REFRESH_MS) return;
    this.#movedAt = performance.now();
    this.#options.owner.onMoved();
  }
}

/** A thread's share of the connections. */
export function connectionsOf({ connections, threads }: Plan, thread: number): number {
  return Math.floor(connections / threads) + Number(connections % threads > thread);
}
