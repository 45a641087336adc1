/**
 * Scripts, transactions, plain writes and reads on every node of a group with unlike numbers of shards, in virtual time.
 * Every fourth seed has a single node, which commits on its acceptor, and may lose what it has not synced.
 * A group's feature level rises from the lowest to the newest on the way.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { monotonicMs } from '../../../src/base/system/clocks.js';
import { LOWEST_LEVEL, NEWEST_LEVEL } from '../../../src/config/commands/levels.js';
import { FORWARD_LEASE, FORWARD_OFFER } from '../../../src/consensus/propose/forward-leases.js';
import { LEADER_TIME } from '../../../src/consensus/read/leader-time.js';
import { ALONE, type Transport } from '../../../src/consensus/transport.js';
import { Random } from '../../support/random.js';
import { type Arg, bulkBytes, elementsOf, request } from '../../support/resp.js';
import type { TestClient } from '../../support/test-client.js';
import { must } from '../failure.js';
import { SCRIPT_CANARIES } from './canaries.js';
import { SimulatedNode } from './node.js';
import { VirtualTime } from './virtual-time.js';
import { checkHistory, commandsOf, KINDS, noteReply, type Operation } from './workload.js';

const STEP_MS = 2;
const FAULTY_STEPS = 3000;
const CALM_STEPS = 400;
/** Enough for elections and for every timeout. */
const SETTLING_STEPS_MAX = 10_000;
const CLIENTS = 2;
const PIPELINE_MAX = 4;
const LOSS = 0.01;
const REPEAT = 0.02;
const DELAY_MAX_MS = 8;

interface Session {
  readonly node: SimulatedNode;
  readonly client: TestClient;
  /** For each outstanding reply: the operation that it ends, if any. */
  readonly expected: (Operation | undefined)[];
}

export class World {
  readonly random: Random;
  readonly nodes: SimulatedNode[];
  readonly operations: Operation[] = [];
  published: string[] = [];
  readonly counts = { done: 0, unknown: 0, restarts: 0, unsynced: 0 };
  readonly #time: VirtualTime;
  readonly #cut = new Set<string>();
  /** Nodes whose messages are lost. */
  readonly unheard = new Set<string>();
  #packets: { at: number; from: string; to: SimulatedNode; deliver: (node: SimulatedNode) => void }[] = [];
  #sessions: Session[] = [];
  readonly #subscribers = new Map<SimulatedNode, TestClient>();
  isFaulty = true;
  /** The highest level that all nodes support. */
  level = LOWEST_LEVEL;
  /** The least time that a message takes, by the id of its sender or receiver. */
  readonly delays = new Map<string, number>();

  constructor(seed: number, random: Random, time: VirtualTime) {
    const ids = seed % 4 === 0 ? ['a'] : ['a', 'b', 'c'];
    const origin = monotonicMs();
    this.random = random;
    this.#time = time;
    this.nodes = ids.map((id, i) => {
      const skew = random.between(-300, 300);
      const wall = () => 1_700_000_000_000 + monotonicMs() - origin + skew;
      const shards = 1 + (((seed >>> 2) + i) % 3);
      return new SimulatedNode({
        id,
        ids,
        shards,
        random,
        wall,
        transport: this.#transport(id),
        maxLevel: NEWEST_LEVEL,
      });
    });
  }

  #transport(id: string): Transport {
    const send = (to: string, deliver: (node: SimulatedNode) => void): boolean => {
      const { random, isFaulty } = this;
      const target = this.nodes.find((node) => node.id === to) as SimulatedNode;
      if (isFaulty && random.chance(LOSS)) return true;
      for (let copies = isFaulty && random.chance(REPEAT) ? 2 : 1; copies !== 0; copies--)
        this.#packets.push({
          at:
            monotonicMs() +
            Math.max(this.delays.get(id) ?? 0, this.delays.get(to) ?? 0) +
            (isFaulty ? random.below(DELAY_MAX_MS) : 0),
          from: id,
          to: target,
          deliver,
        });
      return true;
    };
    return {
      ...ALONE,
      send: (messages) => {
        for (const message of messages) send(message.to, ({ driver }) => driver?.step(structuredClone(message)));
      },
      forward: (to, data) => send(to, ({ driver }) => driver?.parts.router.takeForwarded(id, structuredClone(data))),
      control: (to, value) => {
        if (value.kind === LEADER_TIME && !this.isFaulty)
          return send(to, ({ driver }) => driver?.parts.leaderTime.take(id, value));
        if (value.kind === FORWARD_OFFER) return send(to, ({ driver }) => driver?.parts.own.takeOffer(value));
        return (
          value.kind === FORWARD_LEASE && send(to, ({ driver }) => driver?.parts.router.forwardLeases.take(id, value))
        );
      },
      isConnected: () => true,
      maxLevelOf: () => this.level,
    };
  }

  async step(sends: boolean, ms = STEP_MS): Promise<void> {
    this.#time.advance(ms);
    const now = monotonicMs();
    const isDue = ({ at, to }) => at <= now && to.stalls.consensus <= now;
    const due = this.#packets.filter(isDue);
    this.#packets = this.#packets.filter((packet) => !isDue(packet));
    for (const { from, to, deliver } of due) {
      if (this.#cut.has(from) || this.#cut.has(to.id) || this.unheard.has(from)) continue;
      deliver(to);
      to.wake();
    }
    for (const node of this.nodes) {
      if (node.log.isRecovered && !this.#subscribers.has(node)) this.#connect(node);
      node.step();
    }
    for (const session of this.#sessions) this.#serve(session, sends);
    for (const client of this.#subscribers.values()) {
      for (const push of client.takeReplies())
        if (push.includes('message')) this.published.push(textsOf(push)[2] as string);
    }
    await nextTurn();
  }

  #connect(node: SimulatedNode): void {
    const { stack } = node;
    for (let i = 0; i < CLIENTS; i++) this.#sessions.push({ node, client: stack.connect(), expected: [] });
    const subscriber = stack.connect();
    subscriber.send(request('SUBSCRIBE', 'news'));
    this.#subscribers.set(node, subscriber);
  }

  #serve({ node, client, expected }: Session, sends: boolean): void {
    const { random, operations } = this;
    for (const reply of client.takeReplies()) {
      const operation = expected.shift();
      if (operation === undefined) continue;
      operation.returnedAt = monotonicMs();
      noteReply(operation, reply.toString());
    }
    if (!sends || expected.length !== 0 || node.stalls.acceptor > monotonicMs() || !random.chance(0.2)) return;
    const commands: Arg[][] = [];
    for (let left = random.between(1, PIPELINE_MAX); left > 0; left--) {
      const id = `${node.id}${operations.length}`;
      const kind = random.pick(KINDS);
      const operation: Operation = {
        id,
        kind,
        client,
        calledAt: monotonicMs(),
        returnedAt: Infinity,
        outcome: 'unknown',
        length: 0,
      };
      const own = commandsOf(operation);
      operations.push(operation);
      commands.push(...own);
      expected.push(...own.map((_, i) => (i === own.length - 1 ? operation : undefined)));
    }
    client.send(Buffer.concat(commands.map((args) => request(...args))));
  }

  get isAnswered(): boolean {
    return this.#sessions.every(({ expected }) => expected.length === 0);
  }

  /** Now and then: a partition, a stalled thread, a change of leader, a failing disk or a restart. */
  disturb(): void {
    const { random, nodes } = this;
    const node = random.pick(nodes);
    const isGroup = nodes.length > 1;
    if (random.chance(0.002)) this.heal();
    if (random.chance(0.001) && isGroup) this.#cut.add(node.id);
    if (random.chance(0.003))
      node.stalls[random.pick(['acceptor', 'consensus'] as const)] = monotonicMs() + random.below(400);
    if (random.chance(0.002) && isGroup) node.raft?.transferLeadership(random.pick(nodes).id);
    if (random.chance(0.0005) && isGroup && node.driver !== undefined) node.disk.writeFault = 'ENOSPC';
    if (random.chance(0.0004)) this.restart(node);
    if (!isGroup && random.chance(0.003)) this.#cutPower(node);
  }

  heal(): void {
    this.#cut.clear();
    for (const { disk } of this.nodes) disk.writeFault = undefined;
  }

  /** A single node may lose what it has answered since its last sync began, but only from the end (`checkHistory`). */
  #cutPower(node: SimulatedNode): void {
    if (!this.#subscribers.has(node)) return;
    const unsynced = this.operations.filter(
      ({ returnedAt, outcome }) => returnedAt >= node.syncedUntil && outcome !== 'refused',
    );
    for (const operation of unsynced) {
      if (operation.outcome === 'done') this.counts.unsynced++;
      operation.outcome = 'unknown';
    }
    this.published = this.published.filter((id) => !unsynced.some((operation) => operation.id === id));
    this.restart(node, true);
  }

  restart(node: SimulatedNode, losesPower = this.nodes.length > 1): void {
    if (!this.#subscribers.delete(node)) return;
    this.counts.restarts++;
    this.#sessions = this.#sessions.filter((session) => session.node !== node);
    node.restart(losesPower);
  }

  async until(what: string, holds: () => boolean): Promise<void> {
    for (let i = 0; i < SETTLING_STEPS_MAX && !holds(); i++) await this.step(false);
    must(holds(), () => `${what}: not in ${SETTLING_STEPS_MAX * STEP_MS} ms`);
  }

  /** Waits until every node serves, and has all that is in the log. */
  async settle(): Promise<void> {
    const isLevel = ({ driver, raft }: SimulatedNode) =>
      driver?.parts.applier.index === this.nodes[0]?.raft?.lastIndex &&
      driver?.parts.own.pending.count === 0 &&
      raft?.leader !== '';
    await this.until('all requests are answered', () => this.isAnswered);
    await this.until(
      'all nodes serve',
      () => this.#subscribers.size === this.nodes.length && this.nodes.every(isLevel),
    );
  }

  async ask(node: SimulatedNode, ...args: Arg[]): Promise<Buffer> {
    const client = node.stack.connect();
    const replies: Buffer[] = [];
    client.send(request(...args));
    await this.until(`${args[0]} is answered`, () => replies.push(...client.takeReplies()) !== 0);
    return replies[0] as Buffer;
  }
}

const textsOf = (reply: Buffer): string[] => elementsOf(reply).map((element) => bulkBytes(element).toString());

async function play(world: World): Promise<World['counts']> {
  const { nodes, operations, counts } = world;
  for (const { id } of nodes) world.delays.set(id, world.random.pick([0, 0, 0, 20]));
  for (let step = 0; step < FAULTY_STEPS; step++) {
    if (step === FAULTY_STEPS / 2) world.level = NEWEST_LEVEL;
    world.disturb();
    await world.step(true);
  }
  world.isFaulty = false;
  world.heal();
  await world.settle();
  await world.until('the level has risen', () => nodes.every(({ stack }) => stack.gate.level === NEWEST_LEVEL));
  for (let step = 0; step < CALM_STEPS; step++) await world.step(false);
  const calm = operations.length;
  for (let step = 0; step < CALM_STEPS; step++) await world.step(true);
  await world.settle();
  for (const { id, kind, outcome } of operations.slice(calm))
    must(
      outcome === 'done' || kind === 'aborted' || kind === 'watching',
      () => `${kind} ${id} has failed without a fault`,
    );
  // One node's data comes from the log alone.
  world.restart(world.random.pick(nodes));
  await world.settle();
  await checkData(world);
  counts.done = operations.filter(({ outcome }) => outcome === 'done').length;
  counts.unknown = operations.filter(({ outcome }) => outcome === 'unknown').length;
  return counts;
}

async function checkData(world: World): Promise<void> {
  const others: string[] = [];
  for (const node of world.nodes) {
    const list = async (...args: Arg[]) => textsOf(await world.ask(node, ...args));
    const entries = elementsOf(await world.ask(node, 'XRANGE', 'stream', '-', '+'));
    const data = {
      all: await list('LRANGE', 'all', 0, -1),
      bag: await list('SMEMBERS', 'bag'),
      drawn: await list('SMEMBERS', 'drawn'),
      unseen: await list('SMEMBERS', 'unseen'),
      ids: await list('LRANGE', 'ids', 0, -1),
      streamIds: entries.map((entry) => bulkBytes(elementsOf(entry)[0] as Buffer).toString()),
    };
    checkHistory(world.operations, data, world.published);
    others.push(
      `${await world.ask(node, 'MGET', 'some key', 'size', 'mixed')} ${data.bag.sort()} ${data.all} ${data.ids}`,
    );
  }
  must(
    new Set(others).size === 1,
    () => `the nodes differ: ${others.map((text) => JSON.stringify(text.slice(0, 100)))}`,
  );
}

export const playScripts = (seed: number, canary?: string): Promise<World['counts']> => inWorld(seed, play, canary);

export async function inWorld<T>(seed: number, play: (world: World) => Promise<T>, canary?: string): Promise<T> {
  const random = new Random(seed);
  const time = new VirtualTime(random);
  const heal = canary === undefined ? undefined : SCRIPT_CANARIES[canary]?.();
  try {
    return await play(new World(seed, random, time));
  } catch (error) {
    const replay = `npm run simulate -- --scripts --seed ${seed} --runs 1${canary === undefined ? '' : ` --canary ${canary}`}`;
    throw new Error(`seed ${seed}, at ${time.elapsed} ms: ${(error as Error).message}\n${replay}`, { cause: error });
  } finally {
    heal?.();
    time.end();
  }
}
