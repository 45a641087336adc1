/** A proposer's work on one key: one batch at a time, each by a read or by the two phases of CASPaxos. */
import { Fifo } from '../../base/fifo.js';
import { Batch, type Task } from './batch.js';
import { NO_BYTES } from './bytes.js';
import { isQuorum } from './configuration.js';
import type { Answer, Request } from './message.js';
import type { Value } from './ports.js';
import type { LastRead, Privileges } from './privileges.js';
import { type Register, readContent, writeContent } from './register.js';
import type { Shared } from './shared.js';
import { BACKOFF_MAX_MS, HOLD_MS, LEASE_MS, RETRY_MS, YIELD_MS } from './timing.js';

/** Commands in one change. It bounds the time of a step. */
const BATCH_MAX = 128;
/** A new ballot exceeds the highest known one by a random number up to this, and by this for each round lost. */
const BALLOT_STEP = 8;
/** How long a read whose first quorum disagrees waits for the other answers. */
const DISAGREE_MS = 2;

export interface OperationParts<Command, Reply> {
  readonly shared: Shared<Command, Reply>;
  readonly privileges: Privileges;
  /** `dueAt` has changed. */
  readonly due: (operation: Operation<Command, Reply>) => void;
  /** No task is left. */
  readonly idle: (key: string) => void;
}

export class Operation<Command, Reply> {
  readonly #key: string;
  readonly #parts: OperationParts<Command, Reply>;
  readonly #waiting = new Fifo<Task<Command, Reply>>();
  #batch = new Batch<Command, Reply>();
  /** The number of the round's request; 0 if there is no round. */
  #round = 0;
  #askedAt = 0;
  /** When to start a new round. */
  #retryAt = 0;
  /** The round has met a competitor, so the next one starts as soon as that has sent its value. */
  #isYielding = false;
  /** A read has not been enough. */
  #mustChange = false;
  /** The round's next step, if that waits for the machine. It is like a message that is still on its way. */
  #putOff: (() => void) | undefined;
  /** Counts of the current batch's rounds that gave way, were refused, or got too few answers. */
  #losses = 0;
  #refusals = 0;
  #timeouts = 0;

  constructor(key: string, parts: OperationParts<Command, Reply>) {
    this.#key = key;
    this.#parts = parts;
  }

  /** When work() is due. */
  get dueAt(): number {
    return Math.min(this.#retryAt, (this.#batch.tasks[0] ?? this.#waiting.first)?.deadline ?? 0);
  }

  add(task: Task<Command, Reply>): void {
    this.#waiting.push(task);
  }

  /** Starts a new round and abandons the current one, unless that has only waited for the machine. */
  work(): void {
    const step = this.#putOff;
    this.#putOff = undefined;
    if (step === undefined) this.#start();
    else step();
  }

  /** The epoch has changed. */
  restart(): void {
    this.#putOff = undefined;
  }

  #start(): void {
    const { shared, idle } = this.#parts;
    const now = shared.monotonic();
    if (this.#round !== 0 && now - this.#askedAt >= RETRY_MS) this.#timeouts++;
    this.#endRound();
    if (now >= (this.#batch.tasks[0]?.deadline ?? Number.POSITIVE_INFINITY)) this.fail();
    while (this.#waiting.first !== undefined && now >= this.#waiting.first.deadline)
      this.#waiting.shift()?.done('unavailable');
    this.#fill();
    if (this.#batch.tasks.length === 0) idle(this.#key);
    else if (shared.seat.number === 0) this.#retryIn(Number.POSITIVE_INFINITY);
    else if (this.#mustChange || !this.#batch.tasks.every(({ isRead }) => isRead)) this.#change(now);
    else this.#read(now);
  }

  /** Gives up the batch if it may have taken effect, and otherwise only its overdue tasks. */
  fail(): void {
    const { tasks } = this.#batch;
    const now = this.#parts.shared.monotonic();
    if (!this.#batch.isProposed) {
      while (tasks[0] !== undefined && now >= tasks[0].deadline) tasks.shift()?.done('unavailable');
      if (tasks.length !== 0) return;
    }
    this.#nextBatch().fail();
  }

  /** Another proposer has sent its value. */
  resume(): void {
    if (this.#isYielding) this.#retryIn(0);
  }

  #fill(): void {
    const { tasks, isProposed } = this.#batch;
    while (!isProposed && tasks.length < BATCH_MAX && this.#waiting.size !== 0)
      tasks.push(this.#waiting.shift() as Task<Command, Reply>);
  }

  #nextBatch(): Batch<Command, Reply> {
    const batch = this.#batch;
    this.#batch = new Batch();
    this.#mustChange = false;
    this.#losses = this.#refusals = this.#timeouts = 0;
    return batch;
  }

  #finish(replies: readonly Reply[]): void {
    this.#endRound();
    this.#nextBatch().finish(replies);
    if (this.#waiting.size === 0) this.#parts.idle(this.#key);
    else this.#retryIn(0);
  }

  /**
   * A quorum that has accepted one ballot proves that its value is chosen, and that no later one was before the read.
   * A key that is read again soon is leased.
   */
  #read(now: number): void {
    const { shared, privileges } = this.#parts;
    const last = privileges.lastRead(this.#key);
    const leaseTime = now + (shared.suspendedMs?.() ?? 0);
    if (last !== undefined && leaseTime < last.leasedUntil) {
      this.#answerReads(last.value, 'leaseReads');
      return;
    }
    const wantsLease = last !== undefined && now - last.at < 2 * LEASE_MS;
    const answers = new Map<number, Answer>();
    const seatsOf = (test: (answer: Answer) => boolean): number[] =>
      [...answers].filter(([, answer]) => test(answer)).map(([seat]) => seat);
    this.#ask(wantsLease ? 'lease' : 'read', 0, NO_BYTES, (seat, answer) => {
      const { configuration } = shared.seat;
      const isSame = ({ accepted }: Answer): boolean => accepted === answer.accepted;
      answers.set(seat, answer);
      if (isQuorum(configuration, seatsOf(isSame))) {
        const { value } = readContent(answer);
        const granted = seatsOf((one) => isSame(one) && one.type === 'leased');
        if (isQuorum(configuration, granted)) Object.assign(read, { value, leasedUntil: leaseTime + HOLD_MS });
        this.#answerReads(value, 'quorumReads');
      } else if (!this.#mustChange && isQuorum(configuration, [...answers.keys()])) {
        this.#mustChange = true;
        this.#retryIn(DISAGREE_MS);
      }
    });
    const read: LastRead = { at: now, number: wantsLease ? this.#round : 0, leasedUntil: 0, value: undefined };
    privileges.setRead(this.#key, read);
  }

  /** A value that has expired must be removed for all first: a node with a slower clock would still return it. */
  #answerReads(value: Value, counter: 'leaseReads' | 'quorumReads'): void {
    const { machine, counters } = this.#parts.shared;
    if (machine.isSpent()) {
      this.#later(() => this.#answerReads(value, counter));
      return;
    }
    const outcome = this.#batch.run(machine, this.#key, value);
    if (outcome.value === value) {
      counters[counter] += outcome.replies.length;
      this.#finish(outcome.replies);
      return;
    }
    this.#mustChange = true;
    this.#retryIn(0);
  }

  #change(now: number): void {
    const { shared, privileges } = this.#parts;
    const key = this.#key;
    privileges.release(key);
    const local = shared.acceptor.get(key);
    const own = privileges.takeBallot(key);
    if (own === local.accepted && local.promised === own + 1) {
      this.#accept(own + 1, local, 'fastChanges');
      return;
    }
    const until = shared.acceptor.yieldUntil(key);
    if (until > now) {
      this.#losses++;
      this.#isYielding = true;
      this.#retryIn(Math.min(until - now, YIELD_MS));
      return;
    }
    const highest = Math.max(shared.highest, shared.seat.configuration.highest, local.promised);
    // The ballot grows with the losses, so among proposers that start together the longest waiter wins.
    this.#prepare(highest + 1 + Math.floor(BALLOT_STEP * (this.#losses + shared.random())));
  }

  #prepare(ballot: number): void {
    let latest: Register | undefined;
    this.#vote('prepare', ballot, NO_BYTES, (answer, hasQuorum) => {
      if (latest === undefined || answer.accepted > latest.accepted) latest = answer;
      if (hasQuorum) this.#accept(ballot, latest, 'slowChanges');
    });
  }

  #accept(ballot: number, latest: Register, counter: 'fastChanges' | 'slowChanges'): void {
    const { shared, privileges } = this.#parts;
    if (shared.machine.isSpent()) {
      this.#later(() => this.#accept(ballot, latest, counter));
      return;
    }
    this.#fill();
    const { content, replies } = this.#batch.propose(
      shared.machine,
      this.#key,
      readContent(latest),
      shared.seat,
      ballot,
    );
    this.#vote('accept', ballot, writeContent(content, ballot), (_answer, hasQuorum) => {
      if (!hasQuorum) return;
      shared.counters[counter]++;
      privileges.setBallot(this.#key, ballot);
      this.#finish(replies);
    });
  }

  /** After a refusal the round does not wait long for the other answers, since they may be of nodes that are down. */
  #vote(
    type: Request['type'],
    ballot: number,
    content: Uint8Array,
    onYes: (answer: Answer, hasQuorum: boolean) => void,
  ): void {
    const { shared } = this.#parts;
    const seats: number[] = [];
    this.#ask(type, ballot, content, (seat, answer) => {
      const { configuration } = shared.seat;
      if (answer.type !== 'refused') {
        seats.push(seat);
        onYes(answer, isQuorum(configuration, seats));
        return;
      }
      shared.highest = Math.max(shared.highest, answer.promised);
      if (this.#isYielding || !(configuration.voters.includes(seat) || configuration.nextVoters.includes(seat))) return;
      this.#isYielding = true;
      this.#losses++;
      shared.counters.conflicts++;
      this.#retryIn(answer.waitMs + shared.random() * Math.min(2 ** ++this.#refusals, BACKOFF_MAX_MS));
    });
  }

  #ask(type: Request['type'], ballot: number, content: Uint8Array, on: (seat: number, answer: Answer) => void): void {
    const { post, monotonic } = this.#parts.shared;
    this.#endRound();
    this.#askedAt = monotonic();
    this.#round = post.open(on);
    post.broadcast({ type, number: this.#round, key: this.#key, ballot, content });
    this.#retryIn(RETRY_MS * 2 ** this.#timeouts);
  }

  #later(step: () => void): void {
    this.#endRound();
    this.#putOff = step;
    this.#retryIn(0);
  }

  #endRound(): void {
    this.#parts.shared.post.close(this.#round);
    this.#round = 0;
    this.#isYielding = false;
  }

  #retryIn(ms: number): void {
    this.#retryAt = ms === 0 ? 0 : this.#parts.shared.monotonic() + ms;
    this.#parts.due(this);
  }
}
