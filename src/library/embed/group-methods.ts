/** The embedded client's methods for consumer groups. Times in results are milliseconds. */

import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { msOf, type Span } from './span.js';
import {
  type EntryRange,
  type EntryReply,
  entryOf,
  type ReadEntry,
  type ReadOptions,
  type StreamEntry,
  StreamMethods,
} from './stream-methods.js';
import { type Key, optionWords, type Pairs } from './words.js';

export interface GroupReadOptions extends ReadOptions {
  /** Entries do not become pending. */
  readonly noAck?: boolean;
  /** First takes over the pending entries that have been idle for this long. */
  readonly claim?: Span;
}

export interface PendingOptions extends Omit<EntryRange, 'reverse'> {
  readonly consumer?: Key;
  readonly minIdle?: Span;
}

export interface PendingEntry {
  readonly id: string;
  readonly consumer: string;
  readonly idle: number;
  readonly deliveries: number;
}

export interface Claimed {
  /** The `start` for the next call; `0-0` at the end. */
  readonly next: string;
  readonly entries: StreamEntry[];
  /** IDs that were pending, but no longer in the stream. */
  readonly deleted: string[];
}

export interface GroupInfo {
  readonly name: string;
  readonly consumers: number;
  readonly pending: number;
  readonly lastDeliveredId: string;
  readonly entriesRead: number | null;
  /** Entries not yet delivered; null if unknown. */
  readonly lag: number | null;
}

export interface ConsumerInfo {
  readonly name: string;
  readonly pending: number;
  /** Time since its last read, and since its last successful one (-1 for never). */
  readonly idle: number;
  readonly inactive: number;
}

const GROUP_READ_OPTIONS: OptionNames<GroupReadOptions> = {
  count: true,
  block: true,
  signal: true,
  noAck: true,
  claim: true,
};
const PENDING_OPTIONS: OptionNames<PendingOptions> = {
  min: true,
  max: true,
  count: true,
  consumer: true,
  minIdle: true,
};

export class GroupMethods extends StreamMethods {
  /** Creates a group that reads the entries after `id`, and the stream if needed. Returns false if the group exists. */
  async xgroupCreate(key: Key, group: Key, id = '$'): Promise<boolean> {
    try {
      await this.call('XGROUP', 'CREATE', key, group, id, 'MKSTREAM');
      return true;
    } catch (error) {
      if (error instanceof ReplyError && error.code === 'BUSYGROUP') return false;
      throw error;
    }
  }

  async xgroupDestroy(key: Key, group: Key): Promise<boolean> {
    return (await this.call('XGROUP', 'DESTROY', key, group)) === 1;
  }

  async xgroupSetId(key: Key, group: Key, id: string): Promise<void> {
    await this.call('XGROUP', 'SETID', key, group, id);
  }

  /** Returns the number of pending entries that are dropped with it. */
  xgroupDelConsumer(key: Key, group: Key, consumer: Key): Promise<number> {
    return this.call('XGROUP', 'DELCONSUMER', key, group, consumer);
  }

  /** `{ jobs: '>' }` reads new entries. An ID instead reads the consumer's pending entries after it. */
  async xreadGroup(group: Key, consumer: Key, streams: Pairs, options: GroupReadOptions = {}): Promise<ReadEntry[]> {
    checkOptionNames(options, GROUP_READ_OPTIONS);
    const { noAck, claim } = options;
    const words = optionWords({ NOACK: noAck, CLAIM: claim === undefined ? undefined : msOf(claim) });
    return this.readStreams(['XREADGROUP', 'GROUP', group, consumer, ...words], streams, options);
  }

  /** Returns the number of entries that were pending. */
  xack(key: Key, group: Key, ...ids: string[]): Promise<number> {
    return this.callWords(['XACK', key, group, ...ids]);
  }

  async xpending(key: Key, group: Key, options: PendingOptions = {}): Promise<PendingEntry[]> {
    checkOptionNames(options, PENDING_OPTIONS);
    const { min = '-', max = '+', count = Number.MAX_SAFE_INTEGER, consumer: owner, minIdle = 0 } = options;
    const words = ['IDLE', msOf(minIdle), min, max, count, ...(owner === undefined ? [] : [owner])];
    const entries = await this.call<[string, string, number, number][]>('XPENDING', key, group, ...words);
    return entries.map(([id, consumer, idle, deliveries]) => ({ id, consumer, idle, deliveries }));
  }

  /** Gives the consumer those of the pending entries that have been idle for `minIdle`. */
  async xclaim(key: Key, group: Key, consumer: Key, minIdle: Span, ...ids: string[]): Promise<StreamEntry[]> {
    return (await this.callWords<EntryReply[]>(['XCLAIM', key, group, consumer, msOf(minIdle), ...ids])).map(entryOf);
  }

  /** Like `xclaim`, for up to `count` entries from `start` on. */
  async xautoClaim(key: Key, group: Key, consumer: Key, minIdle: Span, start = '0', count = 100): Promise<Claimed> {
    const words = ['XAUTOCLAIM', key, group, consumer, msOf(minIdle), start, 'COUNT', count];
    const [next, entries, deleted] = await this.callWords<[string, EntryReply[], string[]]>(words);
    return { next, entries: entries.map(entryOf), deleted };
  }

  xinfoGroups(key: Key): Promise<GroupInfo[]> {
    return this.#describe('GROUPS', key);
  }

  xinfoConsumers(key: Key, group: Key): Promise<ConsumerInfo[]> {
    return this.#describe('CONSUMERS', key, group);
  }

  async #describe<T>(...words: Key[]): Promise<T[]> {
    const camelCase = (name: string) => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
    const maps = await this.call<Map<string, Reply>[]>('XINFO', ...words);
    return maps.map((map) => Object.fromEntries([...map].map(([name, value]) => [camelCase(name), value])) as T);
  }
}
