/** A plain model of tags, leases and stale periods: an invalidation visits every key. */

export interface Entry {
  /** Undefined while the key exists only for a lease. */
  value: string | undefined;
  expiry: number;
  staleMs: number;
  isMarked: boolean;
  tags: string[];
  lease?: { token: string; end: number } | undefined;
}

export class TagModel {
  now: number;
  database = 0;
  databases = [new Map<string, Entry>(), new Map<string, Entry>()];

  constructor(now: number) {
    this.now = now;
  }

  get keys(): Map<string, Entry> {
    return this.databases[this.database] as Map<string, Entry>;
  }

  find(key: string, keys = this.keys): Entry | undefined {
    const entry = keys.get(key);
    return entry !== undefined && entry.expiry > this.now ? entry : undefined;
  }

  isLeased(entry: Entry | undefined, token = entry?.lease?.token): boolean {
    return entry?.lease !== undefined && entry.lease.end > this.now && entry.lease.token === token;
  }

  state(key: string): string {
    const entry = this.find(key);
    if (entry?.value === undefined) return this.isLeased(entry) ? 'loading' : 'miss';
    if (!entry.isMarked && entry.expiry - this.now > entry.staleMs) return 'fresh';
    return this.isLeased(entry) ? 'refreshing' : 'stale';
  }

  /** What CACHE.GET replies, with STRICT if `needed` is given. */
  read(key: string, needed?: string[]): [state: string, value: string | null, token: unknown, freshMs?: number] {
    const [entry, state] = [this.find(key), this.state(key)];
    if (needed === undefined) return [state, entry?.value ?? null, null];
    if (entry?.value === undefined) return [state, null, null, 0];
    if (needed.some((tag) => !entry.tags.includes(tag))) return ['miss', null, null, 0];
    const freshMs = state === 'fresh' ? entry.expiry - entry.staleMs - this.now : 0;
    return [state, entry.value, null, Number.isFinite(freshMs) ? freshMs : -1];
  }

  set(key: string, value: string | undefined, tags: string[] = [], ttl = Number.POSITIVE_INFINITY, staleMs = 0): Entry {
    const entry = { value, tags: [...new Set(tags)], expiry: this.now + ttl + staleMs, staleMs, isMarked: false };
    this.keys.set(key, entry);
    return entry;
  }

  lease(key: string, ms: number, tags: string[], token: string, isStrict: boolean): void {
    let entry = this.find(key);
    if (entry?.value === undefined) entry = this.set(key, undefined, [], ms);
    else if (isStrict && this.read(key, tags)[0] === 'miss') entry = this.set(key, undefined, entry.tags, ms);
    else if (isStrict) entry.expiry = Math.min(entry.expiry, this.now + Math.max(entry.staleMs, ms));
    entry.tags = [...new Set([...entry.tags, ...tags])];
    entry.lease = { token, end: this.now + ms };
  }

  invalidate(tags: string[], keepsStale: boolean): void {
    for (const [key, entry] of this.keys) {
      if (!entry.tags.some((tag) => tags.includes(tag))) continue;
      if (keepsStale) Object.assign(entry, { isMarked: true, lease: undefined });
      else this.keys.delete(key);
    }
  }
}
