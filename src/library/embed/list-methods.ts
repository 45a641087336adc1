/** The embedded client's methods for lists. */
import { checkOptionNames, type OptionNames } from './option-names.js';
import { SetMethods } from './set-methods.js';
import {
  countedKeys,
  type Key,
  type Keys,
  keyWords,
  optionWords,
  timeoutSeconds,
  type Value,
  type WaitOptions,
} from './words.js';

/** `left` is the head, with index 0. */
export type ListEnd = 'left' | 'right';

export interface PositionOptions {
  /** Starts at this match; if negative, searches from the tail. */
  readonly rank?: number;
  /** The most matches to return; 0 for all. The default is 1. */
  readonly count?: number;
}

const POSITION_OPTIONS: OptionNames<PositionOptions> = { rank: true, count: true };

export class ListMethods extends SetMethods {
  /** Returns the new length, as does `rpush`. The last element becomes the head. */
  lpush(key: Key, ...elements: Value[]): Promise<number> {
    return this.callWords(['LPUSH', key, ...elements]);
  }

  rpush(key: Key, ...elements: Value[]): Promise<number> {
    return this.callWords(['RPUSH', key, ...elements]);
  }

  lpop(key: Key): Promise<string | null> {
    return this.call('LPOP', key);
  }

  rpop(key: Key): Promise<string | null> {
    return this.call('RPOP', key);
  }

  /** Pops up to `count` elements from the first list that exists. */
  lmpop(keys: Keys, end: ListEnd, count = 1): Promise<[key: string, elements: string[]] | null> {
    return this.callWords(['LMPOP', ...countedKeys(keys), end, 'COUNT', count]);
  }

  /** Returns the element moved. */
  lmove(key: Key, to: Key, fromEnd: ListEnd, toEnd: ListEnd): Promise<string | null> {
    return this.call('LMOVE', key, to, fromEnd, toEnd);
  }

  llen(key: Key): Promise<number> {
    return this.call('LLEN', key);
  }

  lindex(key: Key, index: number): Promise<string | null> {
    return this.call('LINDEX', key, index);
  }

  /** From `start` to `stop`, inclusive. Negative indexes count from the end. */
  lrange(key: Key, start = 0, stop = -1): Promise<string[]> {
    return this.call('LRANGE', key, start, stop);
  }

  lrangeBytes(key: Key, start = 0, stop = -1): Promise<Buffer[]> {
    return this.callBytes('LRANGE', key, start, stop);
  }

  /** The indexes of an element. */
  async lpos(key: Key, element: Value, options: PositionOptions = {}): Promise<number[]> {
    checkOptionNames(options, POSITION_OPTIONS);
    const { rank, count = 1 } = options;
    return this.call('LPOS', key, element, ...optionWords({ RANK: rank, COUNT: count }));
  }

  async lset(key: Key, index: number, element: Value): Promise<void> {
    await this.call('LSET', key, index, element);
  }

  /** Returns false if the list has no `pivot`. */
  async linsert(key: Key, where: 'before' | 'after', pivot: Value, element: Value): Promise<boolean> {
    return (await this.call<number>('LINSERT', key, where, pivot, element)) > 0;
  }

  /** Removes `count` occurrences: from the tail if negative, all if 0. Returns the number removed. */
  lrem(key: Key, count: number, element: Value): Promise<number> {
    return this.call('LREM', key, count, element);
  }

  /** Keeps only this range. */
  async ltrim(key: Key, start: number, stop: number): Promise<void> {
    await this.call('LTRIM', key, start, stop);
  }

  async blpop(keys: Keys, options: WaitOptions = {}): Promise<[key: string, element: string] | null> {
    return this.callBlocking(['BLPOP', ...keyWords(keys), timeoutSeconds(options)], { signal: options.signal });
  }

  async brpop(keys: Keys, options: WaitOptions = {}): Promise<[key: string, element: string] | null> {
    return this.callBlocking(['BRPOP', ...keyWords(keys), timeoutSeconds(options)], { signal: options.signal });
  }

  async blmpop(
    keys: Keys,
    end: ListEnd,
    count = 1,
    options: WaitOptions = {},
  ): Promise<[key: string, elements: string[]] | null> {
    return this.callBlocking(['BLMPOP', timeoutSeconds(options), ...countedKeys(keys), end, 'COUNT', count], {
      signal: options.signal,
    });
  }

  async blmove(key: Key, to: Key, fromEnd: ListEnd, toEnd: ListEnd, options: WaitOptions = {}): Promise<string | null> {
    return this.callBlocking(['BLMOVE', key, to, fromEnd, toEnd, timeoutSeconds(options)], { signal: options.signal });
  }
}
