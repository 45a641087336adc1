/** Virtual time, faults and clients for both simulations of `cluster-storage memory`. */
import { setImmediate as drained } from 'node:timers/promises';
import { type CacheOperation, findOldValue } from '../../support/old-values.js';
import { Random } from '../../support/random.js';
import { must } from '../failure.js';
import { Timeline } from '../timeline.js';

const KEYS = 8;
const FAULTS_MS = 50_000;
/** After the faults, every key must be stored again within this time. */
const HEAL_MS = 60_000;
/** A late message may reach a later incarnation of its receiver, or come from an earlier one of its sender. */
const LATE_MS = 6000;
const RECENT_MS = 5000;

/** One run of a node's process. It keeps nothing from the run before. */
export abstract class Process {
  readonly world: World;
  readonly name: string;
  isDead = false;
  stoppedUntil = 0;
  readonly #rate: number;
  readonly #origin: number;

  constructor(world: World, name: string) {
    this.world = world;
    this.name = name;
    this.#rate = 1 + world.random.between(-50, 50) / 1000;
    this.#origin = world.random.below(1e6);
  }

  /** Its monotonic clock, which drifts by up to 5 %, and goes on while it is stopped. */
  readonly now = (): number => this.#origin + this.world.timeline.now * this.#rate;

  readonly randomId = (): string => this.world.random.word().toString(16).padStart(8, '0');

  /** Runs `action` after `ms`, or when the process wakes. */
  after(ms: number, action: () => void): void {
    const { timeline, random } = this.world;
    timeline.after(ms, () => {
      if (this.isDead) return;
      if (timeline.now < this.stoppedUntil) this.after(this.stoppedUntil - timeline.now + random.below(3), action);
      else action();
    });
  }

  every(ms: number, action: () => void): void {
    this.after(ms / this.#rate, () => {
      this.every(ms, action);
      action();
    });
  }

  /** `value` is undefined for a read, and 0 deletes. Calls back only if the request has succeeded. */
  abstract serve(key: number, value: number | undefined, done: (value: number) => void): void;
}

/** operator.ts */
interface Operator {
  act(): void;
  mendLists(): void;
  readonly isSettled: boolean;
  killOneMore(): () => void;
}

export class World {
  readonly timeline = new Timeline();
  readonly random: Random;
  readonly canary: string | undefined;
  readonly names: string[];
  readonly processes = new Map<string, Process>();
  readonly counts = { hits: 0, restarts: 0, forgotten: 0, steps: 0 };
  undisturbedUntil = 0;
  /** A router answers for the links that are cut, so the other side is found absent long before its lease ends. */
  cutsAnswer = false;
  #start!: (name: string) => Process;
  readonly #history: CacheOperation[] = [];
  readonly #cuts = new Set<string>();
  #lateness = 0;
  #loss = 0;
  #values = 0;

  constructor(seed: number, canary: string | undefined, sizes: readonly number[]) {
    this.random = new Random(seed);
    this.canary = canary;
    this.names = [...'abcdefghi'.slice(0, this.random.pick(sizes))];
  }

  /** Delivers to the process that has the name then, or calls `refused`. */
  send<P extends Process>(from: string, to: string, deliver: (process: P) => void, refused = () => {}): void {
    const { random, timeline } = this;
    if (this.#cuts.has(from + to) || random.chance(this.#loss)) return;
    timeline.after(random.chance(this.#lateness) ? random.below(LATE_MS) : random.between(1, 4), () => {
      const process = this.processes.get(to) as P | undefined;
      if (process === undefined || process.isDead) refused();
      else process.after(0, () => deliver(process));
    });
  }

  get isCalm(): boolean {
    return this.timeline.now > FAULTS_MS;
  }

  restart(name: string): void {
    if (this.names.includes(name) && this.processes.get(name)?.isDead !== false)
      this.processes.set(name, this.#start(name));
  }

  restartLater(name: string): void {
    this.counts.restarts++;
    this.timeline.after(this.random.pick([20, 300, 3000, 11_000]), () => this.restart(name));
  }

  readonly kill = (name: string): void => {
    const process = this.processes.get(name) as Process;
    if (process.isDead) return;
    process.isDead = true;
    this.restartLater(name);
  };

  isCut(from: string, to: string): boolean {
    return this.#cuts.has(from + to);
  }

  cut(some: readonly string[], isKept: () => boolean): void {
    for (const one of some)
      for (const other of this.names)
        if (!some.includes(other)) for (const link of [one + other, other + one]) if (!isKept()) this.#cuts.add(link);
  }

  /** `start` makes a node's next process. Only a cluster with a roster has an operator, and promises. */
  async play(start: (name: string) => Process, operator?: Operator): Promise<void> {
    const { timeline, random, names } = this;
    this.#start = start;
    this.cutsAnswer = operator !== undefined && random.chance(0.3);
    const pace = random.pick([1500, 5000, 12_000]);
    const repeat = (most: number, until: () => boolean, act: () => void) =>
      timeline.after(random.between(1, most), () => {
        if (until()) return;
        act();
        repeat(most, until, act);
      });
    let isHealed = false;
    let checkSurvivors: (() => void) | undefined;
    let killedAt = 0;
    for (const name of names) this.restart(name);
    repeat(
      pace,
      () => this.isCalm,
      () => {
        if (timeline.now < this.undisturbedUntil) return;
        if (operator !== undefined && random.chance(0.4)) operator.act();
        else this.#disturb();
      },
    );
    repeat(
      60,
      () => isHealed,
      () => this.#request(),
    );
    timeline.after(FAULTS_MS + 1, () => {
      this.#cuts.clear();
      this.#loss = 0;
      this.#lateness = 0;
    });
    timeline.after(FAULTS_MS + 2 * LATE_MS, () =>
      repeat(
        2000,
        () => isHealed,
        () => {
          operator?.mendLists();
          if (checkSurvivors === undefined && operator?.isSettled && this.#storesAll)
            [checkSurvivors, killedAt] = [operator.killOneMore(), timeline.now];
          checkSurvivors?.();
          const isDue = operator === undefined || (killedAt !== 0 && timeline.now > killedAt + RECENT_MS);
          isHealed = isDue && this.#storesAll;
          must(isHealed || timeline.now < FAULTS_MS + HEAL_MS, () => 'the cluster does not heal');
        },
      ),
    );
    while (!isHealed && timeline.step()) if (operator !== undefined) await drained();
    const problem = findOldValue(this.#history);
    must(problem === undefined, () => problem as string);
  }

  get #storesAll(): boolean {
    const recent = this.#history.filter(
      ({ isRead, end }) => !isRead && end <= this.timeline.now && end > this.timeline.now - RECENT_MS,
    );
    return new Set(recent.map(({ key }) => key)).size === KEYS;
  }

  #disturb(): void {
    const { random, timeline, names } = this;
    const first = random.pick(names);
    const share = random.pick([0, 0, 0.3, 0.6]);
    const some = names.filter((name) => name === first || random.chance(share));
    random.pick([
      () => some.forEach(this.kill),
      () => some.forEach(this.kill),
      () =>
        some.map((name) =>
          Object.assign(this.processes.get(name) as Process, { stoppedUntil: timeline.now + random.below(8000) }),
        ),
      () => this.cut(some, () => false),
      () => this.cut(some, () => random.chance(0.5)),
      () => this.#cuts.clear(),
      () => this.#cuts.clear(),
      () => {
        this.#loss = random.pick([0, 0, 0.02, 0.1]);
        this.#lateness = random.pick([0, 0.02, 0.1]);
      },
    ])();
  }

  /** Clients reach every node, also one that the others do not. */
  #request(): void {
    const { random, timeline } = this;
    const key = random.below(KEYS);
    const value = random.pick([undefined, undefined, undefined, 0, 1, 1]);
    const named = (number: number) => (number === 0 ? null : String(number));
    for (const process of this.processes.values()) {
      if (value !== undefined && !random.chance(0.7)) continue;
      const own = value && ++this.#values;
      const operation = { key: String(key), isRead: false, value: named(own ?? 0), start: timeline.now, end: Infinity };
      if (own !== undefined) this.#history.push(operation);
      process.after(1, () =>
        process.serve(key, own, (found) => {
          operation.end = timeline.now + 1;
          if (own !== undefined) return;
          this.#history.push({ ...operation, isRead: true, value: named(found) });
          this.counts.hits += Number(found !== 0);
        }),
      );
    }
  }
}
