/** The options of the cache's calls, and those that a loader returns with its value. */

import { rememberLast } from '../../base/remember-last.js';
import { tagList } from './cache-reads.js';
import { checkOptionNames, type OptionNames } from './option-names.js';
import { msOf, positiveMs, type Span } from './span.js';

export interface EntryOptions {
  /** How long the value is fresh. By default, until it is invalidated or evicted. */
  readonly ttl?: Span;
  /** How long after that it is still returned, while one caller refreshes it in the background. */
  readonly stale?: Span;
  readonly tags?: readonly string[];
}

export interface CachedOptions extends EntryOptions {
  /** The longest that a load may take. Then another caller takes over, and this value is not stored. Default: 10 s. */
  readonly lease?: Span;
  /** Ends the wait for another caller's load, and rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Gets the errors that no caller does: of the server, of the serializer, and of a refresh in the background. */
  readonly onError?: (error: unknown) => void;
}

export interface InvalidateOptions {
  /** Keeps the values, which `cached` returns while it refreshes them. */
  readonly stale?: boolean;
}

/** `JSON` is one. */
export interface Serializer {
  /** Undefined means that the value is not stored. */
  stringify(value: unknown): string | undefined;
  parse(text: string): unknown;
}

/** Registered, since a test runner may load this module twice. */
const WITH_OPTIONS: unique symbol = Symbol.for('ringshard.withOptions');

/** It has no named member, so that the compiler takes no other object for one. */
export interface WithOptions<T> {
  readonly [WITH_OPTIONS]: readonly [value: T, options: EntryOptions];
}

export type Load<T> = () => T | WithOptions<T> | Promise<T | WithOptions<T>>;

/**
 * For a loader to return. `ttl` and `stale` replace those of the call, and `tags` are added to its tags. With a `ttl` of
 * 0 or less, the value is not stored.
 */
export function withOptions<T>(value: T, options: EntryOptions): WithOptions<T> {
  checkOptionNames(options, ENTRY_OPTIONS);
  return { [WITH_OPTIONS]: [value, options] };
}

export interface Loaded<T> {
  readonly value: T;
  /** For CACHE.SET. Undefined if the value is not to be stored. */
  readonly expiry: readonly string[] | undefined;
  /** The tags that the loader has added. */
  readonly addedTags: readonly string[];
}

export const NO_TAGS: readonly string[] = [];
const LEASE_MS = 10_000;

// Each call checks its options, and parsing them would take longer than a local hit.
const ttlMsOf = rememberLast((ttl: Span) => positiveMs(ttl, 'ttl'));
const checkedLeaseMs = rememberLast((lease: Span) => positiveMs(lease, 'lease'));
const staleMsOf = rememberLast(msOf);

export const leaseMsOf = ({ lease = LEASE_MS }: CachedOptions): number => checkedLeaseMs(lease);

export const ENTRY_OPTIONS: OptionNames<EntryOptions> = { ttl: true, stale: true, tags: true };
export const CACHED_OPTIONS: OptionNames<CachedOptions> = {
  ...ENTRY_OPTIONS,
  lease: true,
  signal: true,
  onError: true,
};

export function checkTimes(options: CachedOptions): void {
  const { ttl, stale = 0 } = options;
  if (staleMsOf(stale) !== 0 && ttl === undefined) throw new TypeError('stale needs a ttl');
  if (ttl !== undefined) ttlMsOf(ttl);
  leaseMsOf(options);
}

function expiryWords(options: EntryOptions): string[] {
  checkTimes(options);
  const { ttl, stale = 0 } = options;
  if (ttl === undefined) return [];
  return ['PX', `${ttlMsOf(ttl)}`, ...(staleMsOf(stale) === 0 ? [] : ['STALE', `${staleMsOf(stale)}`])];
}

/** Combines what a loader has returned with the options of its call. */
export function loadedOf<T>(result: T | WithOptions<T>, call: EntryOptions): Loaded<T> {
  const hasOptions = typeof result === 'object' && result !== null && Object.hasOwn(result, WITH_OPTIONS);
  const [value, own] = hasOptions ? (result as WithOptions<T>)[WITH_OPTIONS] : [result as T, {}];
  const { ttl = call.ttl, stale = call.stale, tags = NO_TAGS } = own;
  const isOver = typeof ttl === 'number' ? Math.round(ttl) <= 0 : ttl !== undefined && msOf(ttl) === 0;
  const named = call.tags ?? NO_TAGS;
  return {
    value,
    expiry: isOver ? undefined : expiryWords({ ttl, stale } as EntryOptions),
    addedTags: [...new Set(tagList(tags))].filter((tag) => !named.includes(tag)),
  };
}
