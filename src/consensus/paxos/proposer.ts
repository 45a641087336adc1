/** The proposer: an operation for each key that has tasks, and their timers. */
import type { Task } from './batch.js';
import { Operation, type OperationParts } from './operation.js';
import { Privileges } from './privileges.js';
import type { Shared } from './shared.js';

export class Proposer<Command, Reply> {
  readonly #shared: Shared<Command, Reply>;
  readonly #parts: OperationParts<Command, Reply>;
  readonly #operations = new Map<string, Operation<Command, Reply>>();
  /** Due at once. They wait for work(), so that the commands of one round form one batch. */
  readonly #ready = new Set<Operation<Command, Reply>>();
  /** No other operation is due earlier. */
  #dueAt = Number.POSITIVE_INFINITY;

  constructor(shared: Shared<Command, Reply>) {
    this.#shared = shared;
    this.#parts = {
      shared,
      privileges: new Privileges(shared.post),
      due: (operation) => this.#schedule(operation),
      idle: (key) => {
        this.#ready.delete(this.#operations.get(key) as Operation<Command, Reply>);
        this.#operations.delete(key);
      },
    };
  }

  get dueAt(): number {
    return this.#ready.size === 0 ? this.#dueAt : 0;
  }

  isBusy(key: string): boolean {
    return this.#operations.has(key);
  }

  /** `done` is called once, and never during this call. */
  submit(key: string, command: Command | undefined, isRead: boolean, done: Task<Command, Reply>['done']): void {
    const { monotonic, timeoutMs } = this.#shared;
    let operation = this.#operations.get(key);
    if (operation === undefined) {
      operation = new Operation(key, this.#parts);
      this.#operations.set(key, operation);
      this.#ready.add(operation);
    }
    operation.add({ command, isRead, deadline: monotonic() + timeoutMs, done });
  }

  /** Writes the value again, or its removal if it has expired. */
  rewrite(key: string, done: (isDone: boolean) => void): void {
    this.submit(key, undefined, false, (failure) => done(failure === undefined));
  }

  /** Another proposer has sent a value for the key. */
  resume(key: string): void {
    this.#operations.get(key)?.resume();
  }

  /** Promises and leases hold for one epoch. With a new seat, the marks of earlier attempts are gone as well. */
  restart(hasNewSeat: boolean): void {
    this.#parts.privileges.clear();
    for (const operation of this.#operations.values()) {
      operation.restart();
      if (hasNewSeat) operation.fail();
      this.#ready.add(operation);
    }
  }

  work(): void {
    const now = this.#shared.monotonic();
    if (now >= this.#dueAt) {
      this.#dueAt = Number.POSITIVE_INFINITY;
      for (const operation of this.#operations.values()) {
        if (now >= operation.dueAt) this.#ready.add(operation);
        else this.#dueAt = Math.min(this.#dueAt, operation.dueAt);
      }
    }
    for (const operation of this.#ready) {
      if (this.#shared.machine.isSpent()) return;
      this.#ready.delete(operation);
      operation.work();
    }
  }

  #schedule(operation: Operation<Command, Reply>): void {
    const { dueAt } = operation;
    if (dueAt === 0) {
      this.#ready.add(operation);
      return;
    }
    // A round that was to be abandoned may have reached its next phase meanwhile.
    this.#ready.delete(operation);
    this.#dueAt = Math.min(this.#dueAt, dueAt);
  }
}
