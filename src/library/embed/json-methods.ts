/** The embedded client's methods for JSON documents. A path is a JSONPath, so it begins with `$`. */

import { BloomMethods } from './bloom-methods.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { type Key, optionWords } from './words.js';

/** What `JSON.stringify` keeps. */
export type Json = string | number | boolean | null | readonly Json[] | { readonly [name: string]: Json | undefined };

export interface JsonSetOptions {
  /** Where to put the value; the whole document by default. */
  readonly path?: string;
  /** Whether nothing or something must be at the path. */
  readonly onlyIf?: 'new' | 'existing';
}

const JSON_SET_OPTIONS: OptionNames<JsonSetOptions> = { path: true, onlyIf: ['new', 'existing'] };

export class JsonMethods extends BloomMethods {
  /** Returns false if nothing was set. The key keeps its expiry. */
  async jsonSet(key: Key, value: Json, options: JsonSetOptions = {}): Promise<boolean> {
    checkOptionNames(options, JSON_SET_OPTIONS);
    const { path = '$', onlyIf } = options;
    const condition = optionWords({ NX: onlyIf === 'new', XX: onlyIf === 'existing' });
    return (await this.callWords(['JSON.SET', key, path, JSON.stringify(value), ...condition])) !== null;
  }

  /** The whole document; undefined if the key does not exist. As with `JSON.parse`, integers beyond 2^53 are rounded. */
  async jsonGet<T = Json>(key: Key): Promise<T | undefined> {
    return (await this.jsonSelect<T>(key, '$'))[0];
  }

  /** The values that the path selects. */
  async jsonSelect<T = Json>(key: Key, path: string): Promise<T[]> {
    if (!/^\$($|[.[])/.test(path)) throw new TypeError(`'${path}' is no JSONPath`);
    return JSON.parse((await this.call<string | null>('JSON.GET', key, path)) ?? '[]');
  }

  /** Applies a merge patch (RFC 7396), in which null removes a member. Returns false if the path leads nowhere. */
  async jsonMerge(key: Key, patch: Json, path = '$'): Promise<boolean> {
    return (await this.call('JSON.MERGE', key, path, JSON.stringify(patch))) !== null;
  }

  /** Returns the number of values deleted. */
  jsonDel(key: Key, path = '$'): Promise<number> {
    return this.call('JSON.DEL', key, path);
  }

  /** Returns the result for each value that the path selects: null if it is no number. */
  jsonNumIncrBy(key: Key, path: string, by: number): Promise<(number | bigint | null)[]> {
    return this.call('JSON.NUMINCRBY', key, path, by);
  }

  /** Returns the new length for each value that the path selects: null if it is no array. */
  jsonArrAppend(key: Key, path: string, ...values: Json[]): Promise<(number | null)[]> {
    return this.callWords(['JSON.ARRAPPEND', key, path, ...values.map((value) => JSON.stringify(value))]);
  }
}
