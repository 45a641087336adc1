/** The values of a local cache: the most recently used that fit, found by key, by tag and by the node that sent them. */

import { LRUCache } from 'lru-cache';
import type { Serializer } from '../../embed/cache-options.js';
import { isJsonFor } from '../../embed/serializers.js';
import { skippedMs } from '../../embed/test-changes.js';

/** All times are those of `leaseClock()`. */
export interface Origin {
  readonly keys: Set<string>;
  /** Until then its values are returned, without a further sign of life. */
  trustedUntil: number;
}

export interface Kept {
  readonly origin: Origin;
  readonly tags: readonly string[];
  /** It includes `skippedMs()`. */
  readonly freshUntil: number;
  /** JSON is kept only until the first hit parses it. */
  text: string | undefined;
  value: unknown;
}

/** Estimates of the objects and index entries. */
const KEY_BYTES = 250;
const TAG_BYTES = 100;

/** Callers may change what they get. This shares the strings, so it is several times faster than parsing. */
function copyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyOf);
  const copy: Record<string, unknown> = { ...value };
  for (const name in copy) {
    const member = copy[name];
    if (typeof member === 'object' && Object.hasOwn(copy, name)) copy[name] = copyOf(member);
  }
  return copy;
}

export class Values {
  readonly #byKey: LRUCache<string, Kept>;
  readonly #byTag = new Map<string, Set<string>>();
  readonly #serializer: Serializer;

  constructor(maxBytes: number, serializer: Serializer) {
    this.#serializer = serializer;
    this.#byKey = new LRUCache({ maxSize: maxBytes, dispose: (kept, key) => this.#unindex(key, kept) });
  }

  get keys(): number {
    return this.#byKey.size;
  }

  get bytes(): number {
    return this.#byKey.calculatedSize;
  }

  get(key: string, tags: readonly string[], now: number): unknown {
    const kept = this.#byKey.get(key);
    if (kept === undefined || now + skippedMs() >= kept.freshUntil || now >= kept.origin.trustedUntil) return undefined;
    for (const tag of tags) if (!kept.tags.includes(tag)) return undefined;
    if (kept.text !== undefined) {
      try {
        const value = this.#serializer.parse(kept.text);
        // Only the serializer knows how to copy its values.
        if (!isJsonFor(this.#serializer, kept.text)) return value;
        kept.value = value;
      } catch {
        // The value stays undefined, so callers read the text from the server, and report it.
      }
      kept.text = undefined;
    }
    return copyOf(kept.value);
  }

  set(key: string, text: string, { origin, tags, freshUntil }: Pick<Kept, 'origin' | 'tags' | 'freshUntil'>): void {
    const size = tags.reduce(
      (sum, tag) => sum + TAG_BYTES + tag.length,
      KEY_BYTES + key.length + Buffer.byteLength(text),
    );
    this.#byKey.set(key, { origin, tags, freshUntil, text, value: undefined }, { size });
    if (!this.#byKey.has(key)) return;
    origin.keys.add(key);
    for (const tag of tags) this.#byTag.getOrInsertComputed(tag, () => new Set()).add(key);
  }

  drop(keys: Iterable<string>): void {
    for (const key of keys) this.#byKey.delete(key);
  }

  /** Each name may be a key or a tag. */
  dropNamed(names: Iterable<string>): void {
    for (const name of names) this.drop([name, ...(this.#byTag.get(name) ?? [])]);
  }

  clear(): void {
    this.#byKey.clear();
  }

  #unindex(key: string, { origin, tags }: Kept): void {
    origin.keys.delete(key);
    for (const tag of tags) {
      const keys = this.#byTag.get(tag);
      if (keys?.delete(key) && keys.size === 0) this.#byTag.delete(tag);
    }
  }
}
