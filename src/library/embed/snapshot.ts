/** Copies and replaces an embedded server's data through ordinary commands, so that it works alike in every mode. */
import { type CacheEntry, lacksCommand, requestsOfEntry } from '../../acceptor/clients/in-process/cache-entry.js';
import type { InProcessClient } from '../../acceptor/clients/in-process/client.js';
import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import type { Source } from '../../coordinator/search/definition.js';
import type { Snapshot } from './controls.js';

type Request = readonly Word[];

const SCAN_COUNT = 1000;
/** RDB types. A dump has no tags, and the times of a hash's fields as dates. */
const STRING = 0;
const HASH_WITH_EXPIRY = 24;

export class MemorySnapshot implements Snapshot {
  readonly keys: number;
  /** They create the data in an empty server. Expiries are relative, so that it does not matter when. */
  readonly #requests: readonly Request[];

  private constructor(keys: number, requests: readonly Request[]) {
    this.keys = keys;
    this.#requests = requests;
  }

  static withoutKeys(indexes: readonly Source[]): MemorySnapshot {
    const requests = indexes.map((source) => ['FT.CREATE', ...source.map((word) => Buffer.from(word, 'latin1'))]);
    return new MemorySnapshot(0, requests);
  }

  static async take(client: InProcessClient, databases: number): Promise<MemorySnapshot> {
    const requests: Request[] = [['FUNCTION', 'RESTORE', (await client.call(['FUNCTION', 'DUMP'], true)) as Buffer]];
    const indexes = (await client.call(['FT._DEFINITIONS'], true)) as Buffer[][];
    for (const words of indexes) requests.push(['FT.CREATE', ...words]);
    let count = 0;
    for (let database = 0; database < databases; database++) {
      await client.call(['SELECT', database]);
      const copies = await Promise.all((await keysOf(client)).map((key) => copyOf(client, key)));
      if (copies.length !== 0) requests.push(['SELECT', database]);
      for (const copy of copies) {
        if (copy.length !== 0) count++;
        for (const request of copy) requests.push(request);
      }
    }
    return new MemorySnapshot(count, requests);
  }

  async restore(client: InProcessClient): Promise<void> {
    const requests = [['FLUSHALL'], ['FUNCTION', 'FLUSH'], ...this.#requests];
    await Promise.all(requests.map((request) => client.call(request)));
  }
}

async function keysOf(client: InProcessClient): Promise<Buffer[]> {
  // A scan may return a key twice.
  const keys = new Map<string, Buffer>();
  let cursor = '0';
  do {
    const [next, page] = (await client.call(['SCAN', cursor, 'COUNT', SCAN_COUNT], true)) as [Buffer, Buffer[]];
    for (const key of page) keys.set(key.toString('latin1'), key);
    cursor = String(next);
  } while (cursor !== '0');
  return [...keys.values()];
}

/** The requests that create the key, or none if it is gone. */
async function copyOf(client: InProcessClient, key: Buffer): Promise<Request[]> {
  const [dump, ttl] = await Promise.all([client.call(['DUMP', key], true), client.call(['PTTL', key])]);
  if (dump === null || !lives(ttl)) return [];
  const tagged = (dump as Buffer)[0] === STRING ? await copyOfEntry(client, key, ttl) : undefined;
  if (tagged !== undefined) return tagged;
  if ((dump as Buffer)[0] !== HASH_WITH_EXPIRY) return [['RESTORE', key, ttl === -1 ? 0 : ttl, dump as Buffer]];
  const fields = await copyOfFields(client, key);
  return ttl === -1 ? fields : [...fields, ['PEXPIRE', key, ttl]];
}

/** Undefined for a string that its dump describes. A key that exists only for a lease is left out. */
async function copyOfEntry(client: InProcessClient, key: Buffer, ttl: number | bigint): Promise<Request[] | undefined> {
  const entry = await entryOf(client, key);
  if (entry === undefined) return undefined;
  if (entry === null || entry[0] === null) return [];
  return requestsOfEntry(key, entry, ttl, 'relative');
}

/** Undefined in the leaderless database, whose strings have no attributes. */
async function entryOf(client: InProcessClient, key: Buffer): Promise<CacheEntry | null | undefined> {
  try {
    return (await client.call(['CACHE.ENTRY', key], true)) as CacheEntry | null;
  } catch (error) {
    if (!lacksCommand(error)) throw error;
    return undefined;
  }
}

async function copyOfFields(client: InProcessClient, key: Buffer): Promise<Request[]> {
  const copyOfField = async (field: Buffer): Promise<Request[]> => {
    const [value, ttls] = await Promise.all([
      client.call(['HGET', key, field], true),
      client.call(['HPTTL', key, 'FIELDS', 1, field]),
    ]);
    const [ttl] = ttls as [Reply];
    if (value === null || !lives(ttl)) return [];
    return [['HSETEX', key, ...(ttl === -1 ? [] : ['PX', ttl]), 'FIELDS', 1, field, value as Buffer]];
  };
  const fields = (await client.call(['HKEYS', key], true)) as Buffer[];
  return (await Promise.all(fields.map(copyOfField))).flat();
}

/** Whether a reply of PTTL or HPTTL means that time is left, or that there is no limit (-1). */
function lives(ttl: Reply): ttl is number | bigint {
  return ttl === -1 || (ttl as number) > 0;
}
