/**
 * Runs a command whose keys are in several slots, as commands on one key each. The caller has locked them all. The
 * command's key specs say which way it takes:
 *
 *   pops from the first key that has something    is tried on each key in turn
 *   reads streams                                 runs on each stream
 *   moves an element                              adds it to the destination, and then removes it from the source
 *   any other                                     runs on copies (workspace.ts), and its changes are written back
 *
 * The first three cost the same for keys of any size.
 */
import { randomUUID } from 'node:crypto';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { latin1 } from '../../../config/commands/ascii.js';
import { eachKey, type FoundKey, isWord, spanOf } from '../../../config/commands/find-keys.js';
import type { KeySpec } from '../../../config/commands/key-spec.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { elementsOf, errorOf, integerOf, isNull, type Received, type Words } from '../../partition/routing/call.js';
import {
  type Ask,
  askValues,
  type Copy,
  copyOf,
  decoded,
  FETCHED_MAX,
  type OnKey,
  readCopies,
  readExpiries,
} from './copies.js';
import { asFailure, failedPartWay } from './errors.js';
import { withWorkspace } from './workspace.js';

type Parts = Environment & Pick<SchedulingParts, 'slices'>;

/** No stream has an entry after this ID. */
const LAST_ID = '9223372036854775807-0';
const [ZERO, ONE] = [[Buffer.from(':0\r\n')], [Buffer.from(':1\r\n')]];

/** Resolves to the command's reply, which may be its own error. Rejects with a Failure that ends the attempt. */
export function runOverSlots(
  server: Parts,
  ask: Ask,
  command: Command,
  args: readonly Uint8Array[],
  protocol: number,
): Promise<Received> {
  const run = new Run(server, ask, command, args, protocol);
  const [first, second] = command.keys as [KeySpec, KeySpec?];
  if (second === undefined && first.uses.includes('delete')) return run.popFirst(first);
  // MAXCOUNT and MAXSIZE limit the whole reply.
  if (first.limit === 2 && !args.some((arg) => isWord(arg, 'maxcount') || isWord(arg, 'maxsize')))
    return run.readStreams(first);
  const movesOne = first.uses.includes('delete') && second?.access === 'RW' && !command.name.endsWith('movem');
  if (!movesOne) return run.onCopies();
  return command.group === 'set' ? run.moveMember() : run.moveElement();
}

class Run {
  readonly #server: Parts;
  readonly #ask: Ask;
  readonly #command: Command;
  readonly #args: readonly Uint8Array[];
  readonly #protocol: number;

  constructor(server: Parts, ask: Ask, command: Command, args: readonly Uint8Array[], protocol: number) {
    this.#server = server;
    this.#ask = ask;
    this.#command = command;
    this.#args = args;
    this.#protocol = protocol;
  }

  async #call(key: Uint8Array, request: Words, writes: boolean): Promise<Received> {
    return (await this.#ask([[key, request]], writes))[0] as Received;
  }

  async popFirst(spec: KeySpec): Promise<Received> {
    const [command, args] = [this.#command, this.#args];
    const [start, end] = spanOf(command, spec, args);
    const before: Word[] = spec.counted ? [...args.slice(0, start - 1), 1] : args.slice(0, start);
    let reply: Received = [];
    for (const key of args.slice(start, end)) {
      reply = await this.#call(key, [command.name, [...before, key, ...args.slice(end)]], true);
      if (!isNull(reply)) break;
    }
    return reply;
  }

  async readStreams(spec: KeySpec): Promise<Received> {
    const [command, args] = [this.#command, this.#args];
    const writes = command.flags.has('write');
    const [start, end] = spanOf(command, spec, args);
    // The engine words the error for a stream without an ID.
    if (2 * end - start !== args.length) return this.#runOnNothing();
    const streams = args.slice(start, end).map((key, i) => ({ key, id: args[end + i] as Uint8Array }));
    const read = (key: Uint8Array, id: Word): OnKey => [key, [command.name, [...args.slice(0, start), key, id]]];
    if (writes) {
      // An error must come before any entry is delivered.
      const checks = streams.map(({ key, id }) => read(key, /^(>|[\d-]{1,13})$/.test(latin1(id)) ? LAST_ID : id));
      const refusal = (await this.#ask(checks, true)).find((reply) => errorOf(reply) !== undefined);
      if (refusal !== undefined) return refusal;
    }
    const replies = await this.#ask(
      streams.map(({ key, id }) => read(key, id)),
      writes,
    );
    const error = replies.map(errorOf).find((text) => text !== undefined);
    if (error !== undefined) return writes ? failedPartWay('command', error) : (replies.find(errorOf) as Received);
    const found = replies.filter((reply) => !isNull(reply)) as Buffer[][];
    if (found.length === 0) return replies[0] as Received;
    return [Buffer.from(`${this.#protocol === 3 ? '%' : '*'}${found.length}\r\n`), ...found.flatMap(elementsOf).flat()];
  }

  /** The reply if all keys are missing, or the error for wrong arguments. */
  #runOnNothing(): Promise<Received> {
    const { slices, now } = this.#server;
    return withWorkspace(slices, now(), ({ run }) => run([this.#command.name, this.#args], this.#protocol));
  }

  async moveElement(): Promise<Received> {
    const [source, destination, from, to] = this.#args as [Uint8Array, Uint8Array, Uint8Array?, Uint8Array?];
    const ifEmpty = await this.#runOnNothing();
    if (!isNull(ifEmpty)) return ifEmpty;
    // RPOPLPUSH names no ends.
    const [isFromLeft, isToRight] = [isWord(from, 'left'), isWord(to, 'right')];
    const reply = await this.#call(source, ['lindex', [source, isFromLeft ? 0 : -1]], false);
    if (errorOf(reply) !== undefined) return reply;
    if (isNull(reply)) return ifEmpty;
    const element = await decoded(this.#server.slices, reply);
    const push: OnKey = [destination, [isToRight ? 'rpush' : 'lpush', [destination, element as Buffer]]];
    return (await this.#writeInTurn([push], [[source, [isFromLeft ? 'lpop' : 'rpop', [source]]]])) ?? reply;
  }

  async moveMember(): Promise<Received> {
    const [source, destination, member] = this.#args as [Uint8Array, Uint8Array, Uint8Array];
    const checks: OnKey[] = [
      [source, ['scard', [source]]],
      [destination, ['scard', [destination]]],
      [source, ['sismember', [source, member]]],
    ];
    const replies = (await this.#ask(checks, false)) as [Received, Received, Received];
    if (integerOf(replies[0]) === 0) return ZERO;
    const refusal = replies.find((reply) => errorOf(reply) !== undefined);
    if (refusal !== undefined || integerOf(replies[2]) === 0) return refusal ?? ZERO;
    const add: OnKey = [destination, ['sadd', [destination, member]]];
    return (await this.#writeInTurn([add], [[source, ['srem', [source, member]]]])) ?? ONE;
  }

  /** Removes nothing before all is stored, so that a failure loses no data. Resolves to the error, if there is one. */
  async #writeInTurn(stores: readonly OnKey[], removals: readonly OnKey[]): Promise<Received | undefined> {
    let hasWritten = false;
    for (const requests of [stores, removals]) {
      const replies = requests.length === 0 ? [] : await this.#ask(requests, true).catch(asFailure);
      if (replies instanceof Failure) throw hasWritten ? failedPartWay('command', replies.text) : replies;
      const refusal = replies.find((reply) => errorOf(reply) !== undefined);
      hasWritten ||= replies.some((reply) => errorOf(reply) === undefined);
      if (refusal !== undefined) return hasWritten ? failedPartWay('command', errorOf(refusal) as string) : refusal;
    }
    return undefined;
  }

  async onCopies(): Promise<Received> {
    const { slices, now, toWallClock } = this.#server;
    const command = this.#command;
    const found = [...eachKey(command, this.#args)];
    const distinct = (some: readonly FoundKey<Uint8Array>[]): Map<string, Uint8Array> =>
      new Map(some.map(({ key }) => [latin1(key), key]));
    const sources = distinct(found.filter(({ spec }) => spec.access !== 'OW'));
    const targets = [
      ...distinct(found.filter(({ spec }) => command.flags.has('write') && spec.access !== 'RO')).values(),
    ];
    const copies = [
      ...(await readCopies(slices, this.#ask, [...sources.values()], FETCHED_MAX)),
      ...(await this.#standIns(targets.filter((key) => !sources.has(latin1(key))))),
    ];
    // A key that its group has just shown must not be taken for expired.
    const nowMs = copies.reduce(
      (ms, { expiresAt }) => (expiresAt < 0 ? ms : Math.min(ms, expiresAt - 1)),
      toWallClock(now()),
    );
    const { reply, before, after } = await withWorkspace(slices, nowMs, async ({ ask, run }) => {
      const loads = copies.map(({ commands }): OnKey => [Buffer.alloc(0), ...commands]);
      await askValues(slices, ask, loads);
      const read = (): Promise<Copy[]> => readCopies(slices, ask, targets, Number.POSITIVE_INFINITY);
      return {
        before: await read(),
        reply: await run([command.name, this.#args], this.#protocol),
        after: await read(),
      };
    });
    const changes = targets
      .map((key, i): OnKey => [key, ...(after[i] as Copy).commands])
      .filter((_, i) => !isSame(before[i] as Copy, after[i] as Copy));
    const deletions = changes.filter(({ length }) => length === 1).map(([key]): OnKey => [key, ['del', [key]]]);
    const stores = changes.filter(({ length }) => length > 1);
    return (await this.#writeInTurn(stores, deletions)) ?? reply;
  }

  /** Of a key that is only overwritten, a command can see that it exists, and its expiry. */
  async #standIns(keys: readonly Uint8Array[]): Promise<Copy[]> {
    const expiries = await readExpiries(this.#server.slices, this.#ask, keys);
    // No command writes this value, so a key that still has it is unchanged.
    const value = Buffer.from(randomUUID());
    return keys.map((key, i) => copyOf(key, expiries[i] === -2 ? null : [value, 0, 0, 0, []], Number(expiries[i])));
  }
}

function isSame(first: Copy, second: Copy): boolean {
  const [a, b] = [first, second].map(({ commands }) => commands.flat(2)) as [Word[], Word[]];
  const isEqual = (word: Word, other: Word): boolean =>
    ArrayBuffer.isView(word) && ArrayBuffer.isView(other) ? Buffer.compare(word, other) === 0 : word === other;
  return a.length === b.length && a.every((word, i) => isEqual(word, b[i] as Word));
}
