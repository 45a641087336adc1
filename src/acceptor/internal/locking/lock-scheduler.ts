/**
 * Schedules commands on lent shards. A short command on idle shards runs at once. The others share loans, one at a time
 * and each for a slice. Between two loans the shards serve their other clients.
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
import { LentCommand, type LentRequest, type Progress } from './cross-shard-command.js';
import { Loans } from './shard-locks.js';

/** No step starts after this much of a loan. */
const SLICE_MS = 0.15;
/** Interval of loans while all commands wait for held keys. */
const RETRY_MS = 1;

const NONE: readonly never[] = [];

interface Task {
  readonly command: LentCommand;
  readonly resolve: (command: LentCommand) => void;
}

/** Runs several commands in one loan, and chooses each by the results of those before it. */
export interface Borrower {
  /** Returns the shards that it needs. */
  beforeLoan(): readonly ShardPort[];
  /** May call `run` for commands on `ports`. These lack the shards that long units keep. */
  useLoan(ports: readonly ShardPort[]): void;
  afterLoan(): void;
}

export class Lender {
  readonly #engine: Engine;
  readonly #dispatcher: Dispatcher;
  readonly #loans: Loans;
  readonly #now: () => number;
  /** The key notes of the current loan, in order. */
  readonly #notes: KeyNote[] = [];
  /** A round-robin queue of unfinished commands. */
  readonly #tasks: Task[] = [];
  /** A loan is scheduled, requested or in use. */
  #hasLoan = false;
  /** A loan is requested or in use. */
  #isTaking = false;
  /** They share the next loan. */
  #borrowers: Borrower[] = [];
  /** The borrowers and the shards of the loan that borrowers are using now. */
  #using: readonly Borrower[] = NONE;
  #lent: readonly ShardPort[] = NONE;
  #retry: NodeJS.Timeout | undefined;
  /** Callers of `betweenWrites`. No write starts while there are any. */
  readonly #barriers: (() => void)[] = [];
  /** Reads that have asked for a pause of the log, and whether they have entered it. */
  readonly #pausing = new Map<LentCommand, boolean>();

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, dispatcher: Dispatcher, internal: InternalRequests, now: () => number) {
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#loans = new Loans(internal, dispatcher.dispatch !== 'ring');
    this.#now = now;
  }

  /** Returns the command when it has ended. */
  run(request: LentRequest): LentCommand | Promise<LentCommand> {
    const command = new LentCommand(this.#engine, this.#dispatcher.ports, request, this.#notes);
    if (command.ports.every(this.has)) {
      if (this.#advance(command) === 'ended') return command;
    } else if (this.#loans.tryTake(command.ports)) {
      const progress = this.#advance(command);
      this.#endLoan(command.ports);
      if (progress === 'ended') return command;
    }
    return new Promise((resolve) => {
      this.#tasks.push({ command, resolve });
      this.#schedule();
    });
  }

  /** Whether a borrower may use the shard now. */
  readonly has = (port: ShardPort): boolean => !port.isKept && this.#lent.includes(port);

  /** Returns false if one of the shards is busy. */
  lendNow(borrower: Borrower): boolean {
    if (this.#isTaking || this.#using !== NONE) return false;
    const ports = borrower.beforeLoan().filter((port) => !port.isKept);
    if (!this.#loans.tryTake(ports)) return false;
    this.#runBorrowers([borrower], ports);
    this.#endLoan(ports);
    borrower.afterLoan();
    return true;
  }

  lendLater(borrower: Borrower): void {
    if (!this.#borrowers.includes(borrower)) this.#borrowers.push(borrower);
    this.#schedule();
  }

  /** Gives a borrower of the current loan another turn, in the middle of another's. */
  runAgain(borrower: Borrower): void {
    if (!this.#using.includes(borrower)) return;
    borrower.useLoan(this.#lent);
    this.#passNotes();
  }

  #runBorrowers(borrowers: readonly Borrower[], ports: readonly ShardPort[]): void {
    this.#using = borrowers;
    this.#lent = ports;
    for (const borrower of borrowers) {
      // A borrower may report notes of its own, which must not overtake these.
      this.#passNotes();
      borrower.useLoan(ports);
    }
    this.#using = NONE;
    this.#lent = NONE;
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
    if (this.#hasLoan) return;
    this.#hasLoan = true;
    clearTimeout(this.#retry);
    setImmediate(this.#borrow);
  };

  readonly #waiter: ShardWaiter = new ShardWaiter(() => {
    this.#waiter.detours = 0;
    this.#schedule();
  });

  /** A command that arrives later needs a later loan: its client may have seen a write that this one precedes. */
  readonly #borrow = (): void => {
    // Waiting requests go first, and a shard with undelivered replies is not idle.
    this.#dispatcher.turn();
    const count = this.#tasks.length;
    const borrowers = this.#borrowers;
    const wanted = borrowers.map((borrower) => borrower.beforeLoan());
    this.#borrowers = [];
    this.#isTaking = true;
    const ports = this.#dispatcher.ports.filter(
      (port) =>
        wanted.some((some) => some.includes(port)) || this.#tasks.some(({ command }) => command.ports.includes(port)),
    );
    void this.#loans.take(ports, (lent) => this.#useLoan(lent, count, borrowers));
  };

  #useLoan(ports: readonly ShardPort[], count: number, borrowers: readonly Borrower[]): void {
    const tasks = this.#tasks;
    for (const { engine } of ports) engine.exports.reviewParts();
    let hasWorked = this.#runSlice(count, ports);
    this.#runBorrowers(borrowers, ports);
    this.#endLoan(ports);
    this.#isTaking = false;
    for (const borrower of borrowers) borrower.afterLoan();
    if (this.#barriers.length !== 0 && !tasks.some(({ command }) => command.hasJob && command.request.writes)) {
      for (const send of this.#barriers.splice(0)) send();
      hasWorked = true;
    }
    this.#hasLoan = false;
    if (tasks.length === 0 && this.#borrowers.length === 0) return;
    if (hasWorked || tasks.length > count || this.#borrowers.length !== 0) this.#schedule();
    else this.#retryLater();
  }

  #retryLater(): void {
    const kept = this.#tasks.map(({ command }) => command.ports.find((port) => port.isKept));
    if (kept.includes(undefined)) this.#retry = setTimeout(this.#schedule, RETRY_MS).unref();
    else for (const port of kept) this.#dispatcher.reservations.wait((port as ShardPort).shard, this.#waiter);
  }

  /** Advances the first `count` commands as far as a slice allows. Returns false if all are blocked. */
  #runSlice(count: number, lent: readonly ShardPort[]): boolean {
    const tasks = this.#tasks;
    const until = performance.now() + SLICE_MS;
    let hasWorked = false;
    let visited = 0;
    while (visited < count && (!hasWorked || performance.now() < until)) {
      const task = tasks[visited++] as Task;
      const isLent = task.command.ports.every((port) => lent.includes(port));
      let progress = isLent ? this.#advance(task.command) : 'blocked';
      hasWorked ||= progress !== 'blocked';
      while (progress === 'running' && performance.now() < until) progress = this.#advance(task.command);
      if (progress === 'ended') task.resolve(task.command);
      else tasks.push(task);
    }
    tasks.splice(0, visited);
    return hasWorked;
  }

  #advance(command: LentCommand): Progress {
    if (this.#barriers.length !== 0 && command.request.writes && !command.hasJob) return 'blocked';
    const pause = this.#dispatcher.log?.pause;
    return pause !== undefined && needsPause(command) ? this.#stepInPause(command, pause) : this.#step(command);
  }

  /** Loans go on while a read waits for its pause: a logged write may need a key that another command holds. */
  #stepInPause(command: LentCommand, pause: Pause): Progress {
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

  #step(command: LentCommand): Progress {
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
  #recover(command: LentCommand, error: Error): Progress {
    const broken = command.ports.filter(({ engine }) => engine.exports.isChanging() !== 0);
    for (const port of broken) {
      this.#dispatcher.onDirectFailure?.(port, { error, changing: true, lost: [] });
    }
    return command.fail(`ERR a shard failed while it ran this command: ${error.message}`);
  }

  #endLoan(ports: readonly ShardPort[]): void {
    this.#loans.giveBack(ports);
    this.#passNotes();
  }

  #passNotes(): void {
    if (this.#notes.length !== 0) this.#dispatcher.ports[0]?.onKeyNotes?.(this.#notes.splice(0));
  }
}

/** A write from the log runs alone, and a probe of the empty database sees no data. */
function needsPause({ request, ports, isPlaced }: LentCommand): boolean {
  return !request.writes && ports.length > 1 && !isPlaced && request.database !== EMPTY_DATABASE;
}
