/**
 * The only scheduler of lock rounds. In a *lock round* the acceptor has locked a set of shards at one point in the
 * order of requests, and runs commands on them itself. There is one round at a time. It lasts for a slice per user, and
 * between two rounds the shards serve their other clients. Rounds serve:
 *
 *   cross-shard commands, such as RENAME     `run`; a short one on idle shards needs no round
 *   blocking commands                        a `LockUser`: blocking/blocking.ts
 *   transactions and scripts                 a `LockUser`: transactions/scheduler/units.ts
 *
 * The users only choose what runs next. When a round is requested, who may run in it and for how long is decided here.
 *
 * Next: shard-locks.ts, then cross-shard-command.ts.
 */

import { assert } from '../../../base/assert.js';
import type { Logger } from '../../../base/logger/index.js';
import { EMPTY_DATABASE } from '../../../engine/layout/wait.js';
import type { KeyNote } from '../../../rings/messages/notes.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Dispatcher } from '../../turn/dispatcher.js';
import type { Pause } from '../../turn/log-route.js';
import { ShardWaiter } from '../../turn/long-locks.js';
import type { InternalRequests } from '../internal-requests.js';
import { CrossShardCommand, type CrossShardRequest, type Progress } from './cross-shard-command.js';
import { ShardLocks } from './shard-locks.js';

/** No step of a cross-shard command starts after this much of a lock round. */
const SLICE_MS = 0.15;
/** Interval of lock rounds while all commands wait for held keys. */
const RETRY_MS = 1;

const NONE: readonly never[] = [];

interface Task {
  readonly command: CrossShardCommand;
  readonly resolve: (command: CrossShardCommand) => void;
}

/** Runs several commands in one lock round, and chooses each by the results of those before it. */
export interface LockUser {
  /** For how many milliseconds of a round it may start further work. */
  readonly sliceMs: number;
  /** Called when the round is requested. Returns the shards that the user needs. */
  beforeRound(): readonly ShardPort[];
  /**
   * Runs work that the round `admits`, and starts none after `until` (on the clock of `performance.now`). `ports` are
   * the round's shards. They lack those that have a long lock.
   */
  useRound(ports: readonly ShardPort[], until: number): void;
  /** Called when the shards are unlocked. If work is left, the user calls `runLater` again. */
  afterRound(): void;
}

export class LockScheduler {
  readonly #engine: Engine;
  readonly #dispatcher: Dispatcher;
  readonly #shards: ShardLocks;
  readonly #log: Logger;
  readonly #now: () => number;
  /** The key notes of the current lock round, in order. */
  readonly #notes: KeyNote[] = [];
  /** A round-robin queue of unfinished commands. */
  readonly #tasks: Task[] = [];
  /** The rounds requested so far. Work notes this number when it arrives, for `admits`. */
  rounds = 0;
  /** True from the moment at which a round is scheduled until it has ended. */
  #isScheduled = false;
  /** A round is scheduled, and has not been requested yet. */
  #isDue = false;
  /** The users that wait for the next round, in the order in which they will run. */
  #next: LockUser[] = [];
  /** The users of the round that is requested or in use. Undefined between two rounds. */
  #current: readonly LockUser[] | undefined;
  /** The round's shards while its users run. */
  #locked: readonly ShardPort[] = NONE;
  #retry: NodeJS.Timeout | undefined;
  /** Callers of `betweenWrites`. No write starts while there are any. */
  readonly #barriers: (() => void)[] = [];
  /** Reads that have asked for a pause of the log, and whether they have entered it. */
  readonly #pausing = new Map<CrossShardCommand, boolean>();

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, dispatcher: Dispatcher, internal: InternalRequests, now: () => number, log: Logger) {
    this.#log = log;
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#shards = new ShardLocks(internal, dispatcher.dispatch !== 'ring');
    this.#now = now;
    dispatcher.order.hurriers.add((isUnit) => {
      // A round through the rings cannot end at once, so it waits for the unit, which then shares it.
      if (this.#current === undefined && !(isUnit && dispatcher.dispatch === 'ring')) this.#beginRound();
    });
  }

  /**
   * Runs a cross-shard command, and returns it when it has ended: at once if it is short and its shards are idle or in
   * the round in use.
   */
  run(request: CrossShardRequest): CrossShardCommand | Promise<CrossShardCommand> {
    const command = new CrossShardCommand(this.#engine, this.#dispatcher.ports, request, this.#notes);
    if (command.ports.every(this.has)) {
      if (this.#advance(command) === 'ended') return command;
    } else if (this.#shards.tryTake(command.ports)) {
      const progress = this.#advance(command);
      this.#unlock(command.ports);
      if (progress === 'ended') return command;
    } else {
      this.#dispatcher.order.enter(command);
    }
    return new Promise((resolve) => {
      this.#tasks.push({ command, resolve });
      this.#schedule();
    });
  }

  /** Whether a lock user may use the shard now. */
  readonly has = (port: ShardPort): boolean => !port.isLongLocked && this.#locked.includes(port);

  /**
   * Whether the round in use may run work that arrived when `rounds` was `arrival`. Work that arrives after a round was
   * requested needs a later one: its client may have seen the reply to a write that waits behind the round's locks.
   */
  readonly admits = (arrival: number): boolean => arrival < this.rounds;

  /** Whether the user is sure to get a call of `afterRound`. */
  hasRoundFor(user: LockUser): boolean {
    return this.#next.includes(user) || this.#current?.includes(user) === true;
  }

  /** Gives the user a round of its own at once. Returns false if another round is under way, or a shard is busy. */
  runNow(user: LockUser): boolean {
    if (this.#current !== undefined) return false;
    this.rounds++;
    const ports = user.beforeRound().filter((port) => !port.isLongLocked);
    if (!this.#shards.tryTake(ports)) return false;
    this.#current = [user];
    this.#runUsers(this.#current, ports);
    return true;
  }

  /** Adds the user to the next round, unless it is in it already. */
  runLater(user: LockUser): void {
    if (!this.#next.includes(user)) this.#next.push(user);
    this.#schedule();
  }

  /** Called by one user of the round in use, to let another one go first. Does nothing if that is not in the round. */
  runAgain(user: LockUser): void {
    if (this.#current?.includes(user) !== true) return;
    user.useRound(this.#locked, performance.now() + user.sliceMs);
    this.#passNotes();
  }

  /** Gives each user its slice, and ends the round. */
  #runUsers(users: readonly LockUser[], ports: readonly ShardPort[]): void {
    this.#locked = ports;
    for (const user of users) {
      // A user may report key notes of its own, which must not overtake the earlier ones.
      this.#passNotes();
      user.useRound(ports, performance.now() + user.sliceMs);
    }
    this.#locked = NONE;
    this.#unlock(ports);
    this.#current = undefined;
    for (const user of users) user.afterRound();
  }

  /**
   * Calls `send` when no long write is under way. For FLUSHALL and SWAPDB, which ignore held keys: a value read before
   * them must not be stored after them.
   */
  betweenWrites<T>(send: () => Promise<T>): Promise<T> {
    if (this.#tasks.length === 0) return send();
    return new Promise((resolve) => this.#barriers.push(() => resolve(send())));
  }

  readonly #schedule = (): void => {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#isDue = true;
    clearTimeout(this.#retry);
    setImmediate(this.#beginRound);
  };

  readonly #waiter: ShardWaiter = new ShardWaiter(() => {
    this.#waiter.detours = 0;
    this.#schedule();
  });

  /** Requests a round for the commands and users that are waiting now. Later ones need a later round: see `admits`. */
  readonly #beginRound = (): void => {
    if (!this.#isDue) return;
    this.#isDue = false;
    // Two rounds at once would each wait for shards that the other has locked.
    assert(this.#current === undefined, 'there is one lock round at a time');
    // Waiting requests go first, and a shard with undelivered replies is not idle.
    this.#dispatcher.turn();
    const count = this.#tasks.length;
    const users = this.#next;
    this.rounds++;
    const wanted = users.map((user) => user.beforeRound());
    this.#next = [];
    this.#current = users;
    const ports = this.#dispatcher.ports.filter(
      (port) =>
        wanted.some((some) => some.includes(port)) || this.#tasks.some(({ command }) => command.ports.includes(port)),
    );
    void this.#shards.take(ports, (locked) => this.#useRound(locked, count, users));
  };

  #useRound(ports: readonly ShardPort[], count: number, users: readonly LockUser[]): void {
    const tasks = this.#tasks;
    for (const { engine } of ports) engine.exports.reviewParts();
    let hasWorked = this.#runSlice(count, ports);
    this.#runUsers(users, ports);
    if (this.#barriers.length !== 0 && !tasks.some(({ command }) => command.hasJob && command.request.writes)) {
      for (const send of this.#barriers.splice(0)) send();
      hasWorked = true;
    }
    this.#isScheduled = false;
    if (tasks.length === 0 && this.#next.length === 0) return;
    if (hasWorked || tasks.length > count || this.#next.length !== 0) this.#schedule();
    else this.#retryLater();
  }

  /** All commands are blocked. Long locks tell when they end, but held keys do not, so those are polled. */
  #retryLater(): void {
    const longLocked = this.#tasks.map(({ command }) => command.ports.find((port) => port.isLongLocked));
    if (longLocked.includes(undefined)) this.#retry = setTimeout(this.#schedule, RETRY_MS).unref();
    else for (const port of longLocked) this.#dispatcher.longLocks.wait((port as ShardPort).shard, this.#waiter);
  }

  /** Advances the first `count` commands as far as a slice allows. Returns false if all are blocked. */
  #runSlice(count: number, locked: readonly ShardPort[]): boolean {
    const tasks = this.#tasks;
    const until = performance.now() + SLICE_MS;
    let hasWorked = false;
    let visited = 0;
    while (visited < count && (!hasWorked || performance.now() < until)) {
      const task = tasks[visited++] as Task;
      this.#dispatcher.order.leave(task.command);
      const isLocked = task.command.ports.every((port) => locked.includes(port));
      let progress = isLocked ? this.#advance(task.command) : 'blocked';
      hasWorked ||= progress !== 'blocked';
      while (progress === 'running' && performance.now() < until) progress = this.#advance(task.command);
      if (progress === 'ended') task.resolve(task.command);
      else tasks.push(task);
    }
    tasks.splice(0, visited);
    return hasWorked;
  }

  #advance(command: CrossShardCommand): Progress {
    if (this.#barriers.length !== 0 && command.request.writes && !command.hasJob) return 'blocked';
    const pause = this.#dispatcher.log?.pause;
    return pause !== undefined && needsPause(command) ? this.#stepInPause(command, pause) : this.#step(command);
  }

  /** Lock rounds go on while a read waits for its pause: a logged write may need a key that another command holds. */
  #stepInPause(command: CrossShardCommand, pause: Pause): Progress {
    const hasEntered = this.#pausing.get(command);
    if (hasEntered === false) return 'blocked';
    if (hasEntered === undefined && !pause.tryEnter()) {
      this.#pausing.set(command, false);
      void pause.enter().then(() => {
        this.#pausing.set(command, true);
        this.#schedule();
      });
      return 'blocked';
    }
    const progress = this.#step(command);
    if (progress === 'ended' || command.isPlaced) {
      this.#pausing.delete(command);
      pause.leave();
    } else {
      this.#pausing.set(command, true);
    }
    return progress;
  }

  #step(command: CrossShardCommand): Progress {
    for (const { engine } of command.ports) engine.links = command;
    try {
      return command.advance(this.#now());
    } catch (error) {
      return this.#recover(command, error as Error);
    } finally {
      for (const port of command.ports) {
        port.engine.links = undefined;
        port.moveKeyNotes(this.#notes);
      }
    }
  }

  /** After an engine failure, the supervisor empties the shards that were in the middle of a call. */
  #recover(command: CrossShardCommand, error: Error): Progress {
    const broken = command.ports.filter(({ engine }) => engine.exports.isChanging() !== 0);
    if (broken.length === 0) this.#log.bug('a command over several shards has failed', error);
    for (const port of broken) {
      this.#dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    }
    return command.fail(`ERR a shard failed while it ran this command: ${error.message}`);
  }

  #unlock(ports: readonly ShardPort[]): void {
    this.#shards.unlock(ports);
    this.#passNotes();
  }

  #passNotes(): void {
    if (this.#notes.length !== 0) this.#dispatcher.ports[0]?.onKeyNotes?.(this.#notes.splice(0));
  }
}

/**
 * Whether the command reads several shards, which it must find at the same entry of the log. A write from the log runs
 * alone anyway, and a probe of the empty database sees no data.
 */
function needsPause({ request, ports, isPlaced }: CrossShardCommand): boolean {
  return !request.writes && ports.length > 1 && !isPlaced && request.database !== EMPTY_DATABASE;
}
