/**
 * The destination gets the true expiry times, so its keys expire whatever becomes of the import. But it lags: a key may
 * expire there while a command that renews or reads the key is still on its way. Such a command may fail or leave
 * another result, so its keys are *suspects*, which the comparison must cover.
 */
import { eachKey } from '../../../config/commands/find-keys.js';
import { commandByName, subcommandByName } from '../../../config/commands/table.js';
import type { Request } from './stream.js';

/** A time counts as due this much earlier, since the destination has another clock, and may stall. */
const MARGIN_MS = 600_000;
/** Beyond this number, all keys are suspects. */
const KEYS_MAX = 1_000_000;
/** Errors that a key's absence cannot cause. */
const UNRELATED = /^(?!ERR |WRONGTYPE |NOGROUP |BUSYKEY |BUSYGROUP )|^ERR (unknown|syntax|wrong number)/;

/** RDB types of hashes with expiring fields. */
const EXPIRING_HASHES: ReadonlySet<number | undefined> = new Set([22, 23, 24, 25]);
const DELETIONS: ReadonlySet<string> = new Set(['DEL', 'UNLINK', 'HDEL']);

/** How a source removes what has expired, which it does without any client. */
export const isDeletion = ({ name }: Request): boolean => DELETIONS.has(name);

export class Suspects {
  /** The earliest expiry time that the destination has got, in Unix milliseconds. */
  #earliest = Infinity;
  /** Without their databases, because MOVE and SWAPDB change those. Undefined for all keys. */
  #names: Set<string> | undefined = new Set();

  /** Undefined for all keys. */
  get keys(): Buffer[] | undefined {
    return this.#names && Array.from(this.#names, (name) => Buffer.from(name, 'latin1'));
  }

  get isEmpty(): boolean {
    return this.#names?.size === 0;
  }

  /** Call for each request that copies a value of the source. */
  noteCopy(request: Request): void {
    this.#earliest = Math.min(this.#earliest, expiryOf(request));
  }

  /** Call for each request of the stream. */
  noteCommand(request: Request): void {
    this.noteCopy(request);
    if (this.#names === undefined || !this.#mayHaveExpired || ignoresOldValue(request)) return;
    for (const key of keysOf(request)) this.#names.add(key.toString('latin1'));
    if (this.#names.size > KEYS_MAX) this.#names = undefined;
  }

  /** Whether the destination's error for a command of the stream may come from a key that has expired too early. */
  explain(request: Request, error: string): boolean {
    // A RENAME whose source has expired leaves the old value under the new name, whose type HDEL may then refuse.
    const mayFail = request.name === 'HDEL' || !ignoresOldValue(request);
    return this.#mayHaveExpired && mayFail && !UNRELATED.test(error) && !keysOf(request).next().done;
  }

  /** Call when both sides are known to be equal. */
  clear(): void {
    this.#names = new Set();
  }

  get #mayHaveExpired(): boolean {
    return this.#earliest <= Date.now() + MARGIN_MS;
  }
}

const isWord = (word: Buffer, name: string): boolean =>
  word.length === name.length && word.toString('latin1').toUpperCase() === name;

/** At most the expiry time that a request sets. 0 stands for a relative time, and for those within a payload. */
function expiryOf({ name, words }: Request): number {
  if (name === 'PEXPIREAT' || name === 'HPEXPIREAT') return Number(words[2]);
  if (name === 'RESTORE') return EXPIRING_HASHES.has(words[3]?.[0]) ? 0 : Number(words[2]) || Infinity;
  if (name === 'SET' && words.length === 3) return Infinity;
  if (!/^SET$|SETEX$|EXPIRE/.test(name)) return Infinity;
  // A key, field or value may be this word too.
  const times = words.flatMap((word, at) => (isWord(word, 'PXAT') ? Number(words[at + 1]) || 0 : []));
  return times.length === 0 ? 0 : Math.min(...times);
}

function ignoresOldValue(request: Request): boolean {
  const { name, words } = request;
  if (name !== 'SET') return name === 'MSET' || isDeletion(request);
  return words.length === 3 || (words.length === 5 && isWord(words[3] as Buffer, 'PXAT'));
}

function* keysOf({ name, words }: Request): Generator<Buffer> {
  const named = commandByName(name.toLowerCase());
  const subcommand = named && subcommandByName(named, String(words[1]).toLowerCase());
  const command = subcommand ?? named;
  if (command !== undefined) for (const { key } of eachKey(command, words.slice(subcommand ? 2 : 1))) yield key;
}
