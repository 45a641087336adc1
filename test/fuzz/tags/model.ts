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

  set(key: string, value: string | undefined, tags: string[] = [], ttl = Number.POSITIVE_INFINITY, staleMs = 0): Entry {
    const entry = { value, tags: [...new Set(tags)], expiry: this.now + ttl + staleMs, staleMs, isMarked: false };
    this.keys.set(key, entry);
    return entry;
  }

  lease(key: string, ms: number, tags: string[], token: string): void {
    const found = this.find(key);
    const entry = found?.value === undefined ? this.set(key, undefined, [], ms) : found;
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
