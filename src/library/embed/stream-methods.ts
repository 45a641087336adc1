/** The embedded client's methods for the entries of streams. */

import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { SortedSetMethods } from './sorted-set-methods.js';
import type { Span } from './span.js';
import { type Key, optionWords, type Pairs, pairsOf, pairWords, timeoutMs } from './words.js';

export interface StreamEntry<Fields = Map<string, string>> {
  readonly id: string;
  readonly fields: Fields;
}

/** An entry with the key of its stream. A pending entry that was deleted has no fields. */
export interface ReadEntry extends StreamEntry {
  readonly key: string;
}

export interface TrimOptions {
  /** Keeps the newest entries: this many, or those from `minId` on. */
  readonly maxLength?: number;
  readonly minId?: string;
}

export interface AddOptions extends TrimOptions {
  /** By default the server chooses it. */
  readonly id?: string;
}

/** IDs are inclusive, or exclusive after `(`. The default is all entries. */
export interface EntryRange {
  readonly min?: string;
  readonly max?: string;
  readonly count?: number;
  /** Newest first. */
  readonly reverse?: boolean;
}

export interface ReadOptions {
  /** The most entries of each stream. */
  readonly count?: number;
  /** Waits this long for an entry; 0 for no limit. By default it does not wait. */
  readonly block?: Span;
  /** Ends the wait, and rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

export type EntryReply<T = string> = [id: T, strings: T[] | null];

const TRIM_OPTIONS: OptionNames<TrimOptions> = { maxLength: true, minId: true };
const ADD_OPTIONS: OptionNames<AddOptions> = { ...TRIM_OPTIONS, id: true };
const RANGE_OPTIONS: OptionNames<EntryRange> = { min: true, max: true, count: true, reverse: true };
const READ_OPTIONS: OptionNames<ReadOptions> = { count: true, block: true, signal: true };

export class StreamMethods extends SortedSetMethods {
  /** Returns the entry's ID. */
  async xadd(key: Key, fields: Pairs, options: AddOptions = {}): Promise<string> {
    checkOptionNames(options, ADD_OPTIONS);
    return this.callWords(['XADD', key, ...trimWords(options), options.id ?? '*', ...pairWords(fields)]);
  }

  xlen(key: Key): Promise<number> {
    return this.call('XLEN', key);
  }

  /** Returns the number of entries removed, as does `xtrim`. */
  xdel(key: Key, ...ids: string[]): Promise<number> {
    return this.callWords(['XDEL', key, ...ids]);
  }

  async xtrim(key: Key, options: TrimOptions): Promise<number> {
    checkOptionNames(options, TRIM_OPTIONS);
    return this.call('XTRIM', key, ...trimWords(options));
  }

  async xrange(key: Key, range: EntryRange = {}): Promise<StreamEntry[]> {
    return (await this.call<EntryReply[] | null>(...rangeWords(key, range)))?.map(entryOf) ?? [];
  }

  /** Fields are pairs, so a repeated name is kept too. */
  async xrangeBytes(key: Key, range: EntryRange = {}): Promise<StreamEntry<[field: Buffer, value: Buffer][]>[]> {
    const entries = await this.callBytes<EntryReply<Buffer>[] | null>(...rangeWords(key, range));
    return entries?.map(([id, strings]) => ({ id: String(id), fields: pairsOf(strings ?? []) })) ?? [];
  }

  /** The entries after an ID of each key, such as `{ events: '0' }`. `$` means those added after this call. */
  async xread(streams: Pairs, options: ReadOptions = {}): Promise<ReadEntry[]> {
    checkOptionNames(options, READ_OPTIONS);
    return this.readStreams(['XREAD'], streams, options);
  }

  protected async readStreams(
    head: readonly Word[],
    streams: Pairs,
    { count, block, signal }: ReadOptions,
  ): Promise<ReadEntry[]> {
    const pairs = pairsOf(pairWords(streams));
    const options = optionWords({ COUNT: count, BLOCK: block === undefined ? undefined : timeoutMs(block) });
    const wordsWith = (ids: readonly Word[]) => [...head, ...options, 'STREAMS', ...pairs.map(([key]) => key), ...ids];
    // The wait has its own connection, where a later `xadd` could overtake it. So `$` is resolved on this one.
    const resolved = ([key, id]: [Word, Word]) => (id === '$' && head[0] === 'XREAD' ? this.#lastId(key) : id);
    const reply =
      block === undefined
        ? this.callWords(wordsWith(pairs.map(([, id]) => id)))
        : this.wait(Promise.all(pairs.map(resolved)).then(wordsWith), signal);
    const found = ((await reply) ?? []) as Iterable<[string, EntryReply[]]>;
    return [...found].flatMap(([key, entries]) => entries.map((entry) => ({ key, ...entryOf(entry) })));
  }

  async #lastId(key: Word): Promise<string> {
    return (await this.call<EntryReply[]>('XREVRANGE', key, '+', '-', 'COUNT', 1))[0]?.[0] ?? '0';
  }
}

export function entryOf([id, strings]: EntryReply): StreamEntry {
  return { id, fields: new Map(pairsOf(strings ?? [])) };
}

function trimWords({ maxLength, minId }: TrimOptions): Word[] {
  return optionWords({ MAXLEN: maxLength, MINID: minId });
}

function rangeWords(key: Key, range: EntryRange): Word[] {
  checkOptionNames(range, RANGE_OPTIONS);
  const { min = '-', max = '+', count, reverse } = range;
  return [...(reverse ? ['XREVRANGE', key, max, min] : ['XRANGE', key, min, max]), ...optionWords({ COUNT: count })];
}
