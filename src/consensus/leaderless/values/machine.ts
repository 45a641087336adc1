/** Runs commands on a register's value: loads it into a scratch database, calls the engine, and reads it back. */

import { type Command, commandById, commandId } from '../../../config/commands/table.js';
import { WRONG_ARITY } from '../../../config/commands/texts/templates.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { type Callable, findCallable, matchesArity } from '../../../coordinator/transactions/runner/callable.js';
import { Abort } from '../../../coordinator/transactions/session/abort.js';
import { named, textOf } from '../../../coordinator/transactions/session/private-shard.js';
import type { RegisterCommand } from '../../../rings/messages/registers.js';
import type { Machine, Outcome, Value } from '../../paxos/ports.js';
import { Budget, ENCODED_MAX, READ_ALLOWANCE, ROUND_MS, TOO_LARGE, TOO_LONG, TOO_MANY } from './limits.js';
import { Scratch } from './scratch.js';
import { evaluate } from './scripts.js';
import { firstExpiry } from './value.js';

export interface MachineParts {
  readonly module: WebAssembly.Module;
  /** As in rings/shared-clock.ts. */
  readonly clock: { now(): number; toWallClock(at: number): number; elapsed(): number };
  /** Whether commands that may need more memory are refused. */
  readonly isFull: () => boolean;
}

const SCRIPTS = new Set(['eval', 'eval_ro'].map(named));
/** For DEBUG DIGEST. It is called like TYPE, but clients and scripts can't name it. */
const DIGEST: Callable = {
  ...(findCallable(['type']) as Callable),
  command: commandById(commandId('_digest')) as Command,
};
/** Overhead that is charged for each argument, in addition to its length. */
const ARGUMENT_BYTES = 8;
const UNREADABLE = '-ERR this value was written by a later version of the server\r\n';
const UNSUPPORTED = '-ERR this command is not available in the leaderless database\r\n';

export class ValueMachine implements Machine<RegisterCommand, string> {
  readonly #parts: MachineParts;
  readonly #budget: Budget;
  readonly #scratch: Scratch;
  #spentMs = 0;
  /** These describe the current `run`. */
  #mayHaveChanged = false;
  #wallClockMs = 0;

  constructor(parts: MachineParts) {
    this.#parts = parts;
    this.#budget = new Budget(() => parts.clock.elapsed());
    this.#scratch = new Scratch(parts.module, this.#budget.onJobStep);
  }

  now(): number {
    return this.#parts.clock.now();
  }

  expiryOf(value: Uint8Array): number {
    return firstExpiry(value);
  }

  isSpent(): boolean {
    return this.#spentMs >= ROUND_MS;
  }

  /** The host has done its other work. */
  nextRound(): void {
    this.#spentMs = 0;
  }

  run(key: string, value: Value, commands: readonly RegisterCommand[]): Outcome<string> {
    const { clock } = this.#parts;
    const began = clock.elapsed();
    const outcome = this.#run(key, value, commands);
    // The clock counts whole milliseconds, which is right on average.
    this.#spentMs += clock.elapsed() - began;
    return outcome;
  }

  #run(key: string, value: Value, commands: readonly RegisterCommand[]): Outcome<string> {
    const now = this.now();
    this.#mayHaveChanged = value !== undefined && firstExpiry(value) <= now;
    if (commands.length === 0 && !this.#mayHaveChanged) return { value, replies: [] };
    const scratch = this.#scratch;
    this.#wallClockMs = this.#parts.clock.toWallClock(now);
    // Whatever has been stored must load, or the key could not even be deleted.
    this.#budget.reset(Number.POSITIVE_INFINITY);
    try {
      if (!scratch.open(key, value, now)) return refuseAll(value, commands, UNREADABLE);
      scratch.setAhead(now - this.#wallClockMs);
      this.#budget.reset();
      const replies = commands.map((command) => (this.#budget.next() ? this.#runOne(command) : TOO_MANY));
      if (!this.#mayHaveChanged) return { value, replies };
      this.#budget.reset(READ_ALLOWANCE);
      const changed = scratch.read();
      // A stream's stored form repeats the names of its fields.
      if (changed !== undefined && changed.length > ENCODED_MAX) return refuseAll(value, commands, TOO_LARGE);
      const isSame = changed !== undefined && value !== undefined && Buffer.compare(changed, value) === 0;
      return { value: isSame ? value : changed, replies };
    } catch (error) {
      this.#undo(error);
      return refuseAll(value, commands, TOO_LARGE);
    } finally {
      scratch.close();
    }
  }

  #runOne(request: RegisterCommand): string {
    const { args } = request;
    const callable = findCallable(args) ?? (args[0] === DIGEST.command.name ? DIGEST : undefined);
    if (callable === undefined) return UNSUPPORTED;
    if (callable.isContainer || !matchesArity(callable, args.length)) return WRONG_ARITY(callable.command.name);
    const isScript = SCRIPTS.has(callable.command);
    if (!isScript && !callable.isInEngine) return UNSUPPORTED;
    if (args.reduce((sum, { length }) => sum + ARGUMENT_BYTES + length, 0) > ENCODED_MAX) return TOO_LARGE;
    if (!isScript && callable.needsMemory && this.#parts.isFull()) return TEXTS.OUT_OF_MEMORY;
    const scratch = this.#scratch;
    const mayWrite = isScript || callable.isWrite;
    const before = mayWrite ? scratch.fullness : 0;
    scratch.hasAdded = false;
    if (mayWrite) scratch.openJournal();
    try {
      const reply = isScript ? this.#runScript(request) : this.#call(callable, request);
      // Loading, and even a pop, can make a value take more memory. It must still be able to shrink.
      if (mayWrite && scratch.fullness > Math.max(before, scratch.hasAdded ? 1 : 2)) throw new Abort('full');
      scratch.commit();
      return reply;
    } catch (error) {
      return this.#undo(error);
    }
  }

  #call({ command, first, isWrite }: Callable, { args, protocol }: RegisterCommand): string {
    this.#mayHaveChanged ||= isWrite;
    this.#scratch.protocol = protocol;
    const reply = textOf(this.#scratch.call(command, args, first));
    if (reply === TEXTS.OUT_OF_MEMORY) throw new Abort('full');
    return reply;
  }

  #runScript(request: RegisterCommand): string {
    const { reply, hasWritten } = evaluate(
      request,
      this.#scratch,
      this.#budget,
      this.#parts.isFull(),
      this.#wallClockMs,
    );
    this.#mayHaveChanged ||= hasWritten === true;
    return typeof reply === 'string' ? reply : Buffer.from(reply.buffer, 0, reply.length).toString('latin1');
  }

  /** Returns the error reply. */
  #undo(error: unknown): string {
    if (!(error instanceof Abort || error instanceof RangeError)) throw error;
    this.#scratch.rollback();
    return error instanceof Abort && error.reason === 'full' ? TOO_LARGE : TOO_LONG;
  }
}

function refuseAll(value: Value, commands: readonly RegisterCommand[], reply: string): Outcome<string> {
  return { value, replies: commands.map(() => reply) };
}
