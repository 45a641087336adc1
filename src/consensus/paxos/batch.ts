/** The commands on one key that run as one change. Each takes effect once, however many rounds that needs. */
import type { Machine, Outcome, Value } from './ports.js';
import type { Content } from './register.js';
import type { Seat } from './seat.js';

/** unavailable: the command has had no effect, and will have none. unknown: it may have one, even later. */
export type Failure = 'unavailable' | 'unknown';

export interface Task<Command, Reply> {
  /** Undefined: only writes the value again, so that a quorum has it. */
  readonly command: Command | undefined;
  readonly isRead: boolean;
  readonly deadline: number;
  /** `reply` is there if a command has run. */
  readonly done: (failure: Failure | undefined, reply?: Reply) => void;
}

export interface Proposal<Reply> {
  readonly content: Content;
  readonly replies: readonly Reply[];
}

export class Batch<Command, Reply> {
  readonly tasks: Task<Command, Reply>[] = [];
  /** The replies of each change that has been sent to the acceptors, by its ballot. */
  #attempts: Map<number, readonly Reply[]> | undefined;

  /** Some acceptor may have a value that includes these commands, so no more may join them. */
  get isProposed(): boolean {
    return this.#attempts !== undefined;
  }

  run(machine: Machine<Command, Reply>, key: string, value: Value): Outcome<Reply> {
    const commands: Command[] = [];
    for (const { command } of this.tasks) if (command !== undefined) commands.push(command);
    return machine.run(key, value, commands);
  }

  /** What to propose with `ballot`, if `found` is the latest content of a quorum. */
  propose(machine: Machine<Command, Reply>, key: string, found: Content, seat: Seat, ballot: number): Proposal<Reply> {
    const own = found.marks.find((mark) => mark.seat === seat.number);
    const earlier = own === undefined ? undefined : this.#attempts?.get(own.ballot);
    if (earlier !== undefined) return { content: found, replies: earlier };
    const { value, replies } = this.run(machine, key, found.value);
    if (value === found.value) return { content: found, replies };
    this.#attempts ??= new Map();
    this.#attempts.set(ballot, replies);
    const { members } = seat.configuration;
    const others = found.marks.filter((mark) => mark !== own && members.some((member) => member.seat === mark.seat));
    return { content: { value, marks: [...others, { seat: seat.number, ballot }] }, replies };
  }

  finish(replies: readonly Reply[]): void {
    let next = 0;
    for (const { command, done } of this.tasks) done(undefined, command === undefined ? undefined : replies[next++]);
  }

  fail(): void {
    for (const { isRead, done } of this.tasks) done(this.isProposed && !isRead ? 'unknown' : 'unavailable');
  }
}
