/**
 * Three machines run split units with the real LockClient, among plain writers, while machines freeze, leaders change, slots
 * move and connections break or stall. The history must be serializable, and every unit must end. Every fourth seed has no fault but
 * planned changes, and then no unit may fail. Another fourth freezes only a machine that leads no group, which may delay
 * others for two seconds.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  type LockChannel,
  LockClient,
  type LockOutcome,
  START_OVER,
} from '../../../src/coordinator/partition/locks/lock-client.js';
import { ESCALATION_LOCK } from '../../../src/coordinator/partition/locks/lock-id.js';
import type { LockCall } from '../../../src/coordinator/partition/locks/lock-protocol.js';
import { Failure } from '../../../src/rings/messages/value.js';
import { type Access, checkSerializable, tokenOf, type Unit } from '../../support/serializable.js';
import { type Connection, Group, type Member, type Result } from './group.js';
import { type LockCanary, Machine, PERIOD_MS, Pipe, TIMEOUT_MS, World } from './world.js';

const SLOTS = 6;
const CLIENTS = 8;
const DURATION_MS = 6000;
/** As in partition/moves.ts. */
const SETTLE_MS = 1000;
/** Without faults, a write in flight waits for nothing but a change of leader. */
const PLANNED_SETTLE_MAX_MS = 130;
const FROZEN_DELAY_MAX_MS = 2000;
const BROKEN = new Failure('the connection has broken');

export class LocksFailure extends Error {}

class Channel implements LockChannel {
  isClosed = false;
  readonly #member: Member;
  readonly #node: string;
  readonly #out: Pipe;
  readonly #back: Pipe;
  readonly #connection: Connection;
  readonly #waiting = new Set<(reply: Failure) => void>();
  /** By locked slot, the length that its value has as long as only this holder writes. */
  readonly #lengths = new Map<number, number | undefined>();
  #queue: Promise<unknown> = Promise.resolve();

  constructor(from: Machine, member: Member) {
    this.#member = member;
    this.#node = from.name;
    this.#out = new Pipe(member.machine, 3);
    this.#back = new Pipe(from, 3);
    this.#connection = { requests: 0, isBusy: false, close: () => this.#close(), stall: (ms) => this.#out.stall(ms) };
    member.connections.add(this.#connection);
  }

  #close(): void {
    if (!this.#member.connections.delete(this.#connection)) return;
    this.#member.server.unlock(this.#connection);
    this.#back.send(() => {
      this.isClosed = true;
      for (const fail of this.#waiting) fail(BROKEN);
    });
  }

  /** The other end serves one request at a time. */
  #ask<T>(serve: () => Promise<T> | T): Promise<T | Failure> {
    const connection = this.#connection;
    const isOpen = () => this.#member.connections.has(connection);
    return new Promise((resolve) => {
      if (this.isClosed) return resolve(BROKEN);
      this.#waiting.add(resolve);
      const run = async (): Promise<void> => {
        if (!isOpen()) return;
        Object.assign(connection, { isBusy: true, requests: connection.requests + 1 });
        const reply = await serve();
        connection.isBusy = false;
        if (isOpen()) this.#back.send(() => resolve(reply));
      };
      this.#out.send(() => {
        this.#queue = this.#queue.then(run);
      });
    });
  }

  lock(call: Omit<LockCall, 'node'>): Promise<LockOutcome> {
    const { group, server } = this.#member;
    return this.#ask(async () => {
      const reply = this.#member.leads
        ? await server.lock(this.#connection, { ...call, node: this.#node })
        : 'elsewhere';
      for (const slot of reply === 'granted' ? call.locks : []) this.#lengths.set(slot, group.values.get(slot)?.length);
      return reply;
    });
  }

  run(slot: number, token: string | undefined, ownerOf: () => Group): Promise<Result | Failure> {
    return this.#ask(async () => {
      // The canary forwards the step, as any other request would be.
      const member = this.#member.group.world.canary === 'move-ignores-locks' ? ownerOf().leader : this.#member;
      const result = await member.run(slot, token, this.#lengths.get(slot));
      if (token !== undefined && result !== 'refused') this.#lengths.set(slot, result);
      return result;
    });
  }

  end(): void {
    void this.#ask(() => this.#close());
  }
}

class Play {
  readonly world: World;
  readonly #machines: Machine[];
  readonly #groups: Group[];
  readonly #plan: 'planned' | 'frozen holder' | 'faults';
  /** By slot, the owner that the clients' nodes have heard of. */
  readonly #owners: Group[];
  readonly #history: Unit[] = [];
  #tokens = 0;
  #longestWaitMs = 0;
  readonly counts = { done: 0, unknown: 0, refused: 0, startedOver: 0, moves: 0, elections: 0 };

  constructor(seed: number, canary: LockCanary | undefined) {
    const world = new World(seed, canary);
    const machines = ['a', 'b', 'c', 'd'].map((name) => new Machine(world, name));
    this.world = world;
    this.#machines = machines;
    this.#plan = seed % 4 === 0 ? 'planned' : seed % 4 === 1 ? 'frozen holder' : 'faults';
    // The last machine is in no group.
    this.#groups = [0, 1, 2].map(
      (i) =>
        new Group(
          `g${i}`,
          world,
          [i, (i + 1) % 3].map((at) => machines[at] as Machine),
        ),
    );
    this.#owners = Array.from({ length: SLOTS }, (_, slot) => this.#groups[slot % 3] as Group);
    for (const [slot, { values }] of this.#owners.entries()) values.set(slot, '');
  }

  get #isOver(): boolean {
    return this.world.timeline.now > DURATION_MS;
  }

  #ownerOf(slot: number): Group {
    return this.#groups.find(({ values }) => values.has(slot)) as Group;
  }

  async run(): Promise<void> {
    const clients = Array.from({ length: CLIENTS }, (_, i) =>
      this.#runClient(this.#machines[this.#plan === 'frozen holder' && i < 3 ? 3 : i % 4] as Machine),
    );
    const faults = this.#plan === 'frozen holder' ? [this.#freezeHolder()] : [this.#disturb(), this.#disturb()];
    await Promise.all([...clients, ...faults]);
    // A write of unknown outcome may still be on its way.
    await this.world.sleep(TIMEOUT_MS);
    const values = new Map(this.#groups.flatMap((group) => [...group.values].map(([slot, all]) => [`${slot}`, all])));
    if (this.world.intrusion !== undefined) throw new Error(this.world.intrusion);
    checkSerializable(this.#history, values);
    if (this.#groups.some(({ members }) => members.some(({ server }) => server.hasLocks)))
      throw new Error('a lock is left');
    if (this.#plan === 'frozen holder' && this.#longestWaitMs > FROZEN_DELAY_MAX_MS)
      throw new Error(`a write has waited for ${this.#longestWaitMs} ms`);
    for (const { outcome } of this.#history) this.counts[outcome]++;
  }

  async #runClient(machine: Machine): Promise<void> {
    const { random } = this.world;
    const access = (writes: boolean): Access => ({
      key: `${random.below(SLOTS)}`,
      token: writes ? tokenOf(this.#tokens++) : undefined,
    });
    while (!this.#isOver) {
      const share = random.pick([0, 0.5, 0.5, 1]);
      const isPlain = random.chance(0.3);
      const length = isPlain ? 1 : random.between(2, 5);
      const accesses = Array.from({ length }, () => access(isPlain || random.chance(share)));
      const unit: Unit = { name: `${this.world.timeline.now} ms at ${machine.name}`, accesses, outcome: 'unknown' };
      this.#history.push(unit);
      await (isPlain ? this.#write(unit) : this.#runUnit(machine, unit));
      await machine.sleep(random.below(120));
    }
  }

  async #write(unit: Unit): Promise<void> {
    const { random } = this.world;
    const access = unit.accesses[0] as Access;
    const group = this.#owners[Number(access.key)] as Group;
    const member = random.chance(0.3) ? random.pick(group.members) : group.leader;
    await member.machine.sleep(random.below(3));
    const result = await member.write(Number(access.key), access.token as string, (ms) => {
      this.#longestWaitMs = Math.max(this.#longestWaitMs, ms);
    });
    unit.outcome = result === 'refused' ? result : 'done';
    if (result !== 'refused') access.length = result;
  }

  async #runUnit(machine: Machine, unit: Unit): Promise<void> {
    const { random, timeline, canary } = this.world;
    const isReadOnly = unit.accesses.every(({ token }) => token === undefined);
    const locks = new LockClient<Channel>(
      {
        ...{ periodMs: PERIOD_MS, timeoutMs: TIMEOUT_MS, now: () => timeline.now, setTimer: machine.setTimer },
        ownerOf: (lock) => (this.#owners[lock === ESCALATION_LOCK ? 0 : lock] as Group).id,
        open: (id) => new Channel(machine, (this.#groups.find((group) => group.id === id) as Group).leader),
        beforeRelease: async () => {},
      },
      isReadOnly,
    );
    if (random.chance(0.6)) for (const { key } of unit.accesses) locks.wanted.add(Number(key));
    // Under faults, some scripts lock late for the first time.
    else if (!isReadOnly && canary !== 'no-escalation' && (this.#plan !== 'faults' || random.chance(0.7)))
      locks.wanted.add(ESCALATION_LOCK);
    for (; ; this.counts.startedOver++) {
      const error = await this.#attempt(machine, unit, locks).catch((thrown: unknown) => thrown);
      locks.release();
      if (error === START_OVER) continue;
      if (error !== undefined && !(error instanceof Failure)) throw error;
      if (error !== undefined && this.#plan === 'planned')
        throw new Error(`${unit.name} has failed at ${timeline.now} ms: ${error.text}`);
      unit.outcome = error === undefined ? 'done' : locks.hasEffects ? 'unknown' : 'refused';
      return;
    }
  }

  async #attempt(machine: Machine, { accesses }: Unit, locks: LockClient<Channel>): Promise<void> {
    const { random, canary } = this.world;
    for (const access of accesses) {
      const slot = Number(access.key);
      const result = await locks.step([slot], access.token !== undefined, (channelOf) =>
        channelOf(slot).run(slot, access.token, () => this.#ownerOf(slot)),
      );
      if (typeof result !== 'number') {
        locks.checkChannels();
        throw result instanceof Failure ? result : new Failure('a step was refused');
      }
      access.length = result;
      // Only the validation shows a reader that its leader was replaced between two steps.
      if (this.#plan === 'faults' && !locks.hasEffects && random.chance(0.04)) {
        const group = this.#ownerOf(slot);
        group.elect(group.members.find((member) => member !== group.leader) as Member, 600);
        await machine.sleep(200);
      }
      await machine.sleep(random.chance(0.07) ? random.below(this.#plan === 'frozen holder' ? 50 : 200) : 0);
    }
    if (canary !== 'no-validation') await locks.validate();
  }

  async #freezeHolder(): Promise<void> {
    await this.world.sleep(this.world.random.below(1000));
    await this.#machines[3]?.freeze(4000);
  }

  async #disturb(): Promise<void> {
    const { random } = this.world;
    while (!this.#isOver) {
      await this.world.sleep(random.below(300));
      const group = random.pick(this.#groups);
      const next = group.members.find((member) => member !== group.leader) as Member;
      const frozen = random.pick(this.#machines);
      const elect = (change: () => void) => () => {
        this.counts.elections++;
        change();
      };
      const freeze = () => frozen.isFrozen || frozen.freeze(random.pick([100, 900, 1400, 2500]));
      const planned = [() => this.#move(group), elect(() => group.leader.handOver(next, true))];
      const faults = [
        elect(() => group.elect(next, 600)),
        elect(() => group.leader.handOver(next, false)),
        () => random.pick([...group.leader.connections, undefined])?.close(),
        () => random.pick([...group.leader.connections, undefined])?.stall(random.pick([100, 1800])),
      ];
      await random.pick<() => unknown>(
        this.#plan === 'planned' ? planned : [...planned, ...faults, ...faults, freeze],
      )();
    }
  }

  async #move(from: Group): Promise<void> {
    const { random, canary } = this.world;
    const slot = random.below(SLOTS);
    const { leader } = from;
    const all = { locks: undefined, isRead: false };
    const end = canary === 'move-ignores-locks' ? undefined : await leader.server.reserve(all, TIMEOUT_MS);
    await leader.machine.sleep(random.below(8));
    const mayClose = from.leader === leader && leader.serves(slot);
    if (mayClose) from.closed.add(slot);
    if (canary !== 'move-ignores-locks') from.followRoutes();
    if (!mayClose || canary === 'locks-while-a-move-settles') end?.();
    if (!mayClose) return;
    const settled = Promise.all([this.world.sleep(random.below(30)), ...from.members.map((member) => member.settle())]);
    const isPlanned = this.#plan === 'planned';
    const isSettled = await Promise.race([settled, this.world.sleep(isPlanned ? PLANNED_SETTLE_MAX_MS : SETTLE_MS)]);
    if (!isSettled && isPlanned) throw new Error('a lock has delayed a write that a move waits for');
    end?.();
    const to = random.pick(this.#groups.filter((group) => group !== from));
    to.values.set(slot, from.values.get(slot) as string);
    from.values.delete(slot);
    from.closed.delete(slot);
    this.counts.moves++;
    await this.world.sleep(random.below(30));
    this.#owners[slot] = this.#ownerOf(slot);
  }
}

export async function playLocks(seed: number, canary?: LockCanary): Promise<Play['counts']> {
  const play = new Play(seed, canary);
  let outcome: PromiseSettledResult<void> | undefined;
  void Promise.allSettled([play.run()]).then(([result]) => {
    outcome = result;
  });
  const { timeline } = play.world;
  do await nextTurn();
  while (outcome === undefined && timeline.now < 20 * DURATION_MS && timeline.step());
  if (outcome?.status === 'fulfilled') return play.counts;
  const replay = `npm run simulate -- --locks --seed ${seed} --runs 1${canary ? ` --canary ${canary}` : ''}`;
  throw new LocksFailure(`${outcome?.reason?.message ?? 'a unit never ends'}\n${replay}`);
}
