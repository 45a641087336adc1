/**
 * Schedules cross-shard commands. A short command on idle shards runs at once. The others share lock rounds, one at a time
 * and each for a slice. Between two lock rounds the shards serve their other clients.
 *
 * Next: shard-locks.ts, then cross-shard-command.ts.
 */
import { EMPTY_DATABASE } from '../../../engine/layout/wait.js';
import type { KeyNote } from '../../../message/notes.js';
import type { Engine } from '../../../wasm/engine.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Dispatcher } from '../../turn/dispatcher.js';
import type { Pause } from '../../turn/log-route.js';
import { ShardWaiter } from '../../turn/long-locks.js';
import type { InternalRequests } from '../internal-requests.js';
import { CrossShardCommand, type CrossShardRequest, type Progress } from './cross-shard-command.js';
import { ShardLocks } from './shard-locks.js';

/** No step starts after this much of a lock round. */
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
  /** Returns the shards that it needs. */
  beforeRound(): readonly ShardPort[];
  /** May call `run` for commands on `ports`. These lack the shards with a long lock. */
  useRound(ports: readonly ShardPort[]): void;
  afterRound(): void;
}

export class LockScheduler {
  readonly #engine: Engine;
  readonly #dispatcher: Dispatcher;
  readonly #shards: ShardLocks;
  readonly #now: () => number;
  /** The key notes of the current lock round, in order. */
  readonly #notes: KeyNote[] = [];
  /** A round-robin queue of unfinished commands. */
  readonly #tasks: Task[] = [];
  /** A lock round is scheduled, requested or in use. */
  #hasRound = false;
  /** A lock round is requested or in use. */
  #isTaking = false;
  /** They share the next lock round. */
  #users: LockUser[] = [];
  /** The users and the shards of the lock round that is in use now. */
  #using: readonly LockUser[] = NONE;
  #locked: readonly ShardPort[] = NONE;
  #retry: NodeJS.Timeout | undefined;
  /** Callers of `betweenWrites`. No write starts while there are any. */
  readonly #barriers: (() => void)[] = [];
  /** Reads that have asked for a pause of the log, and whether they have entered it. */
  readonly #pausing = new Map<CrossShardCommand, boolean>();

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, dispatcher: Dispatcher, internal: InternalRequests, now: () => number) {
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#shards = new ShardLocks(internal, dispatcher.dispatch !== 'ring');
    this.#now = now;
  }

  /** Returns the command when it has ended. */
  run(request: CrossShardRequest): CrossShardCommand | Promise<CrossShardCommand> {
    const command = new CrossShardCommand(this.#engine, this.#dispatcher.ports, request, this.#notes);
    if (command.ports.every(this.has)) {
      if (this.#advance(command) === 'ended') return command;
    } else if (this.#shards.tryTake(command.ports)) {
      const progress = this.#advance(command);
      this.#endRound(command.ports);
      if (progress === 'ended') return command;
    }
    return new Promise((resolve) => {
      this.#tasks.push({ command, resolve });
      this.#schedule();
    });
  }

  /** Whether a lock user may use the shard now. */
  readonly has = (port: ShardPort): boolean => !port.isLongLocked && this.#locked.includes(port);

  /** Returns false if one of the shards is busy. */
  runNow(user: LockUser): boolean {
    if (this.#isTaking || this.#using !== NONE) return false;
    const ports = user.beforeRound().filter((port) => !port.isLongLocked);
    if (!this.#shards.tryTake(ports)) return false;
    this.#runUsers([user], ports);
    this.#endRound(ports);
    user.afterRound();
    return true;
  }

  runLater(user: LockUser): void {
    if (!this.#users.includes(user)) this.#users.push(user);
    this.#schedule();
  }

  /** Gives a lock user of the current lock round another turn, in the middle of another's. */
  runAgain(user: LockUser): void {
    if (!this.#using.includes(user)) return;
    user.useRound(this.#locked);
    this.#passNotes();
  }

  #runUsers(users: readonly LockUser[], ports: readonly ShardPort[]): void {
    this.#using = users;
    this.#locked = ports;
    for (const user of users) {
      // A lock user may report notes of its own, which must not overtake these.
      this.#passNotes();
      user.useRound(ports);
    }
    this.#using = NONE;
    this.#locked = NONE;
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
    if (this.#hasRound) return;
    this.#hasRound = true;
    clearTimeout(this.#retry);
    setImmediate(this.#beginRound);
  };

  readonly #waiter: ShardWaiter = new ShardWaiter(() => {
    this.#waiter.detours = 0;
    this.#schedule();
  });

  /** A command that arrives later needs a later lock round: its client may have seen a write that this one precedes. */
  readonly #beginRound = (): void => {
    // Waiting requests go first, and a shard with undelivered replies is not idle.
    this.#dispatcher.turn();
    const count = this.#tasks.length;
    const users = this.#users;
    const wanted = users.map((user) => user.beforeRound());
    this.#users = [];
    this.#isTaking = true;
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
    this.#endRound(ports);
    this.#isTaking = false;
    for (const user of users) user.afterRound();
    if (this.#barriers.length !== 0 && !tasks.some(({ command }) => command.hasJob && command.request.writes)) {
      for (const send of this.#barriers.splice(0)) send();
      hasWorked = true;
    }
    this.#hasRound = false;
    if (tasks.length === 0 && this.#users.length === 0) return;
    if (hasWorked || tasks.length > count || this.#users.length !== 0) this.#schedule();
    else this.#retryLater();
  }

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
    for (const port of broken) {
      this.#dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    }
    return command.fail(`ERR a shard failed while it ran this command: ${error.message}`);
  }

  #endRound(ports: readonly ShardPort[]): void {
    this.#shards.unlock(ports);
    this.#passNotes();
  }

  #passNotes(): void {
    if (this.#notes.length !== 0) this.#dispatcher.ports[0]?.onKeyNotes?.(this.#notes.splice(0));
  }
}

/** A write from the log runs alone, and a probe of the empty database sees no data. */
function needsPause({ request, ports, isPlaced }: CrossShardCommand): boolean {
  return !request.writes && ports.length > 1 && !isPlaced && request.database !== EMPTY_DATABASE;
}
