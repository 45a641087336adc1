/**
 * Commands on the whole leaderless database. They first bring this node's store up to date and then walk over it in
 * slices, so they see every change that was acknowledged before they began, and perhaps later ones.
 */

import { bulk } from '../../../base/bulk.js';
import { Fifo } from '../../../base/fifo.js';
import { matchesGlob } from '../../../base/glob.js';
import { WRONG_ARITY } from '../../../config/commands/texts/templates.js';
import { TEXTS } from '../../../config/commands/texts.js';
import { findCallable, matchesArity } from '../../../coordinator/transactions/runner/callable.js';
import type { RegisterCommand } from '../../../rings/messages/registers.js';
import type { Machine, Value } from '../../paxos/ports.js';
import { SAVED_PAGE, writeSavedPage } from './saved-page.js';
import { RANKS, type RankedKeys } from './table.js';
import { isKnown, typeOf } from './value.js';

export interface DatabaseParts {
  readonly machine: Machine<RegisterCommand, string>;
  readonly keysFrom: (rank: number) => RankedKeys;
  /** The value in this node's store. */
  readonly storedValue: (key: string) => Value;
  /** `done` gets undefined when the store has every value that was chosen before the call, or else an error reply. */
  readonly catchUp: (done: (error: string | undefined) => void) => void;
  /** Runs a write through Paxos. */
  readonly change: (key: string, command: RegisterCommand, done: (reply: string) => void) => void;
  readonly random: () => number;
}

/** Starts something, after which the command goes on. */
type Wait = (resume: () => void) => void;
type Steps<T> = Generator<Wait | undefined, T, void>;
type Visit = (key: string, value: Uint8Array) => void;

/** A slice ends after this many bytes of keys and values. A key counts for KEY_BYTES more. */
const SLICE_BYTES = 256 * 1024;
const KEY_BYTES = 1024;
/** KEYS builds its reply as one string. */
const KEYS_BYTES_MAX = 64 * 1024 ** 2;
const DELETED_AT_ONCE = 128;
const COUNT_MAX = 4096;
/** The most steps of matching a pattern against one key: the product of their lengths. */
const MATCH_MAX = 2 ** 20;
/** Keeps cursors within the 14 digits that Lua prints. */
const TAGS = 2 ** 14;
const INTEGER = /^(0|-?[1-9]\d{0,18})$/;

const FOREIGN_CURSOR =
  '-ERR invalid cursor: in the leaderless database a scan must stay on one node, and ends when that restarts\r\n';
const TOO_MANY_KEYS = '-ERR the reply would exceed 64 MiB: use SCAN\r\n';
const TOO_LONG_MATCH = '-ERR the pattern is too long for the keys of the leaderless database\r\n';

/** Ends a command with an error reply. */
class Refusal {
  readonly reply: string;

  constructor(reply: string) {
    this.reply = reply;
  }
}

export class WholeDatabase {
  readonly #parts: DatabaseParts;
  readonly #ready = new Fifo<{ readonly steps: Steps<string>; readonly done: (reply: string) => void }>();
  /** Marks the cursors of this process. */
  readonly #tag: number;
  /** The work done in the current slice, counted in bytes. */
  #bytes = 0;

  constructor(parts: DatabaseParts) {
    this.#parts = parts;
    this.#tag = 1 + Math.floor(parts.random() * (TAGS - 1));
  }

  /** Whether `work` has something to do. */
  get isReady(): boolean {
    return this.#ready.size !== 0;
  }

  run(command: RegisterCommand, done: (reply: string) => void): void {
    this.#ready.push({ steps: this.#answer(command), done });
  }

  /** One slice of one command. */
  work(): void {
    const job = this.#ready.shift();
    if (job === undefined) return;
    const resume = (): void => this.#ready.push(job);
    this.#bytes = 0;
    try {
      const step = job.steps.next();
      if (step.done === true) job.done(step.value);
      else if (step.value === undefined) resume();
      else step.value(resume);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      job.done(error.reply);
    }
  }

  *#answer({ args, protocol }: RegisterCommand): Steps<string> {
    const [name = '', ...rest] = args;
    const callable = findCallable(args);
    if (callable !== undefined && !matchesArity(callable, args.length)) return WRONG_ARITY(name);
    switch (name) {
      case 'dbsize':
        return yield* this.#dbsize();
      case 'keys':
        return yield* this.#keys(rest[0] as string);
      case 'randomkey':
        return (yield* this.#randomKey()) ?? (protocol === 3 ? '_\r\n' : '$-1\r\n');
      case 'scan':
        return yield* this.#scan(rest[0] as string, scanOptions(rest.slice(1)));
      case 'flushdb':
        return /^(a?sync)?$/i.test(rest.join(' ')) && rest[0] !== '' ? yield* this.#flush() : TEXTS.SYNTAX;
      case SAVED_PAGE:
        return yield* this.#savedPage(Number(rest[0]));
      default:
        return '-ERR this command is not available in the leaderless database\r\n';
    }
  }

  *#dbsize(): Steps<string> {
    let count = 0;
    yield* this.#visitAll(() => count++);
    return `:${count}\r\n`;
  }

  *#keys(pattern: string): Steps<string> {
    let count = 0;
    let keys = '';
    yield* this.#visitAll((key) => {
      if (!matches(pattern, key)) return;
      count++;
      keys += bulk(key);
      if (keys.length > KEYS_BYTES_MAX) throw new Refusal(TOO_MANY_KEYS);
    }, pattern);
    return `*${count}\r\n${keys}`;
  }

  *#randomKey(): Steps<string | undefined> {
    let count = 0;
    let drawn: string | undefined;
    yield* this.#visitAll((key) => {
      if (this.#parts.random() * ++count < 1) drawn = key;
    });
    return drawn === undefined ? undefined : bulk(drawn);
  }

  *#scan(cursor: string, { pattern, type, count }: ScanOptions): Steps<string> {
    if (!/^\d{1,20}$/.test(cursor)) return TEXTS.INVALID_CURSOR;
    if (Number(cursor) === 0) yield* this.#catchUp();
    else if (Math.floor(Number(cursor) / RANKS) !== this.#tag) return FOREIGN_CURSOR;
    const keys: string[] = [];
    let seen = 0;
    let bytes = 0;
    const visit: Visit = (key, value) => {
      seen++;
      bytes += key.length;
      if ((type === undefined || type === typeOf(value).toLowerCase()) && matches(pattern, key)) keys.push(bulk(key));
    };
    const end = yield* this.#visit(Number(cursor) % RANKS, visit, () => seen >= count || bytes > SLICE_BYTES, pattern);
    return `*2\r\n${bulk(String(end === RANKS ? 0 : this.#tag * RANKS + end))}*${keys.length}\r\n${keys.join('')}`;
  }

  /** Also deletes the keys that have no value here, since the change that removed it may never be chosen. */
  *#flush(): Steps<string> {
    yield* this.#catchUp();
    for (let rank = 0; rank < RANKS;) {
      const { keys, end } = this.#parts.keysFrom(rank);
      rank = end;
      yield;
      while (keys.length !== 0) yield* this.#delete(keys.splice(0, DELETED_AT_ONCE).map(({ key }) => key));
    }
    return '+OK\r\n';
  }

  *#delete(keys: readonly string[]): Steps<void> {
    const replies: string[] = [];
    yield (resume) => {
      const done = (reply: string): void => {
        if (replies.push(reply) === keys.length) resume();
      };
      for (const key of keys) this.#parts.change(key, { args: ['del', key], protocol: 2 }, done);
    };
    const error = replies.find((reply) => reply[0] === '-');
    if (error !== undefined) throw new Refusal(`${error.slice(0, -2)} (some keys may have been deleted)\r\n`);
  }

  /** A save goes on with the local store if the other nodes are out of reach. */
  *#savedPage(from: number): Steps<string> {
    const isStale = from === 0 && (yield* this.#tryToCatchUp()) !== undefined;
    const entries: [string, Uint8Array][] = [];
    let bytes = 0;
    const visit: Visit = (key, value) => {
      if (!isKnown(value)) throw new Refusal('-ERR a value was written by a later version of the server\r\n');
      entries.push([key, value]);
      bytes += key.length + value.length;
    };
    const end = yield* this.#visit(from, visit, () => bytes > SLICE_BYTES || entries.length >= COUNT_MAX);
    return writeSavedPage({ next: end % RANKS, isStale }, entries);
  }

  *#tryToCatchUp(): Steps<string | undefined> {
    let outcome: string | undefined;
    yield (resume) =>
      this.#parts.catchUp((error) => {
        outcome = error;
        resume();
      });
    return outcome;
  }

  *#catchUp(): Steps<void> {
    const error = yield* this.#tryToCatchUp();
    if (error !== undefined) throw new Refusal(error);
  }

  *#visitAll(visit: Visit, pattern = '*'): Steps<void> {
    yield* this.#catchUp();
    yield* this.#visit(0, visit, () => false, pattern);
  }

  /** Visits the keys that exist, in order of rank. Returns the rank at which to go on, or RANKS at the end. */
  *#visit(from: number, visit: Visit, isEnough: () => boolean, pattern = '*'): Steps<number> {
    for (let next = from; next < RANKS;) {
      const { keys, end } = this.#parts.keysFrom(next);
      let last = -1;
      for (const { key, rank } of keys.sort((a, b) => a.rank - b.rank)) {
        if (rank !== last && isEnough()) return rank;
        last = rank;
        const value = this.#liveValue(key);
        if (value !== undefined) visit(key, value);
        this.#bytes += KEY_BYTES + key.length * pattern.length + (value?.length ?? 0);
        if (this.#bytes > SLICE_BYTES) yield;
      }
      next = end;
      if (next < RANKS) yield;
    }
    return RANKS;
  }

  #liveValue(key: string): Value {
    const { machine, storedValue } = this.#parts;
    const value = storedValue(key);
    if (value === undefined || machine.expiryOf(value) > machine.now()) return value;
    // Only the engine can tell which fields of a hash are left.
    this.#bytes += 64 * value.length;
    return machine.run(key, value, []).value;
  }
}

interface ScanOptions {
  pattern: string;
  type: string | undefined;
  count: number;
}

function scanOptions(words: readonly string[]): ScanOptions {
  const options: ScanOptions = { pattern: '*', type: undefined, count: 10 };
  for (let i = 0; i < words.length; i += 2) {
    const [name, word] = [words[i]?.toLowerCase(), words[i + 1]];
    if (word === undefined) throw new Refusal(TEXTS.SYNTAX);
    if (name === 'count' && !INTEGER.test(word)) throw new Refusal('-ERR value is not an integer or out of range\r\n');
    if (name === 'match') options.pattern = word;
    else if (name === 'type') options.type = word.toLowerCase();
    else if (name === 'count' && Number(word) >= 1) options.count = Math.min(Number(word), COUNT_MAX);
    else throw new Refusal(TEXTS.SYNTAX);
  }
  return options;
}

function matches(pattern: string, key: string): boolean {
  if (pattern === '*') return true;
  if (key === '') return pattern === '';
  if (pattern.length > 32 && pattern.length * key.length > MATCH_MAX) throw new Refusal(TOO_LONG_MATCH);
  return matchesGlob(pattern, key);
}
