/** The embedded client's methods for Bloom filters. */

import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { GroupMethods } from './group-methods.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { type Key, optionWords, type Value } from './words.js';

export interface BloomOptions {
  /** The highest share of false positives; 0.01 by default. */
  readonly errorRate?: number;
  /** The items that it takes before it must grow; 100 by default. */
  readonly capacity?: number;
  /** How much larger each further sub-filter is; 2 by default. With 0, a full filter refuses new items. */
  readonly expansion?: number;
}

export interface BloomInsertOptions extends BloomOptions {
  /** Rejects if the key does not exist. */
  readonly noCreate?: boolean;
}

export interface BloomInfo {
  readonly capacity: number;
  /** In bytes, once it is full. */
  readonly size: number;
  readonly filters: number;
  readonly items: number;
  /** 0 if it does not grow. */
  readonly expansion: number;
}

const BLOOM_OPTIONS: OptionNames<BloomOptions> = { errorRate: true, capacity: true, expansion: true };
const INSERT_OPTIONS: OptionNames<BloomInsertOptions> = { ...BLOOM_OPTIONS, noCreate: true };

export class BloomMethods extends GroupMethods {
  /** Rejects if the key exists. */
  async bfReserve(key: Key, options: BloomOptions = {}): Promise<void> {
    checkOptionNames(options, BLOOM_OPTIONS);
    const { errorRate = 0.01, capacity = 100, expansion } = options;
    await this.callWords(['BF.RESERVE', key, errorRate, capacity, ...optionWords({ EXPANSION: expansion })]);
  }

  /** Returns false if the item may have been added before. */
  bfAdd(key: Key, item: Value): Promise<boolean> {
    return this.call('BF.ADD', key, item);
  }

  /** `bfAdd` for each item. If the filter is full it rejects, and the items before that stay added. */
  bfMAdd(key: Key, ...items: Value[]): Promise<boolean[]> {
    return this.#add(['BF.MADD', key, ...items]);
  }

  /** Like `bfMAdd`. The options apply if it creates the filter. */
  async bfInsert(key: Key, items: readonly Value[], options: BloomInsertOptions = {}): Promise<boolean[]> {
    checkOptionNames(options, INSERT_OPTIONS);
    const { errorRate, capacity, expansion, noCreate } = options;
    const words = optionWords({ ERROR: errorRate, CAPACITY: capacity, EXPANSION: expansion, NOCREATE: noCreate });
    return this.#add(['BF.INSERT', key, ...words, 'ITEMS', ...items]);
  }

  /** False means that the item was certainly never added. */
  bfExists(key: Key, item: Value): Promise<boolean> {
    return this.call('BF.EXISTS', key, item);
  }

  bfMExists(key: Key, ...items: Value[]): Promise<boolean[]> {
    return this.callWords(['BF.MEXISTS', key, ...items]);
  }

  /** The number of items that were taken as new. */
  bfCard(key: Key): Promise<number> {
    return this.call('BF.CARD', key);
  }

  /** Rejects if the key does not exist. */
  async bfInfo(key: Key): Promise<BloomInfo> {
    const fields = await this.call<Map<string, number | null>>('BF.INFO', key);
    const [capacity = 0, size = 0, filters = 0, items = 0, expansion = 0] = [...fields.values()].map(Number);
    return { capacity, size, filters, items, expansion };
  }

  async #add(words: readonly Word[]): Promise<boolean[]> {
    const outcomes = await this.callWords<(boolean | ReplyError)[]>(words);
    const refusal = outcomes.find((outcome) => outcome instanceof ReplyError);
    if (refusal !== undefined) throw refusal;
    return outcomes as boolean[];
  }
}
