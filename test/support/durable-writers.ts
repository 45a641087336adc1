/** Clients that write over every protocol until the server dies, and a check of the data after its restart. */
import type { Random } from './random.js';
import { RawClient } from './raw-client.js';
import type { ServerProcess } from './server-process.js';
import { TextClient } from './text-client.js';

const KEYS = 40;

/** The values that a key may have: the last acknowledged one, or any sent since. */
export class Expected {
  readonly #values = new Map<string, Set<string | undefined>>();

  asked(key: string, value: string | undefined): void {
    this.of(key).add(value);
  }

  acknowledged(key: string, value: string | undefined): void {
    this.#values.set(key, new Set([value]));
  }

  of(key: string): Set<string | undefined> {
    let values = this.#values.get(key);
    if (values === undefined) {
      values = new Set([undefined]);
      this.#values.set(key, values);
    }
    return values;
  }

  get keys(): string[] {
    return [...this.#values.keys()];
  }
}

/** Writes to its own keys until a write fails. Returns the number of acknowledged writes. */
export async function write(name: string, expected: Expected, random: Random, set: Setter): Promise<number> {
  for (let count = 0; ; count++) {
    const key = `${name}:${random.below(KEYS)}`;
    const value = `${count}:${'x'.repeat(random.chance(0.02) ? random.below(3_000_000) : random.below(200))}`;
    expected.asked(key, value);
    try {
      if (!(await set(key, value))) return count;
    } catch {
      return count;
    }
    expected.acknowledged(key, value);
  }
}

export type Setter = (key: string, value: string) => Promise<boolean>;

/** Opens a client for each write path. */
export async function openSetters(server: ServerProcess, memcached: number, http: number): Promise<[string, Setter][]> {
  return [
    ['resp', await overResp(server)],
    ['other', await overResp(server)],
    ['shards', await overShards(server)],
    ['memcached', await overMemcached(memcached)],
    ['http', await overHttp(http)],
  ];
}

async function overResp(server: ServerProcess): Promise<Setter> {
  const client = await RawClient.open(server.port);
  return async (key, value) => (await client.call('SET', key, value)) === 'OK';
}

/** Writes through a RENAME, which usually spans two shards. */
async function overShards(server: ServerProcess): Promise<Setter> {
  const client = await RawClient.open(server.port);
  return async (key, value) => {
    if ((await client.call('SET', `${key}'`, value)) !== 'OK') return false;
    return (await client.call('RENAME', `${key}'`, key)) === 'OK';
  };
}

async function overMemcached(port: number): Promise<Setter> {
  const client = await TextClient.open(port);
  return async (key, value) => {
    return (await client.ask(`set ${key} 0 0 ${value.length}\r\n${value}\r\n`)) === 'STORED\r\n';
  };
}

async function overHttp(port: number): Promise<Setter> {
  return async (key, value) => {
    const url = `http://127.0.0.1:${port}/v1/keys/${encodeURIComponent(key)}`;
    return (await fetch(url, { method: 'PUT', body: value })).ok;
  };
}

/** Throws if a key has an unexpected value. */
export async function check(server: ServerProcess, expected: Expected): Promise<void> {
  const client = await RawClient.open(server.port);
  for (const key of expected.keys) {
    const found = ((await client.call('GET', key)) as string | null) ?? undefined;
    if (!expected.of(key).has(found)) {
      const shown = [...expected.of(key)].map((one) => one?.slice(0, 20));
      throw new Error(`${key} is ${found?.slice(0, 20)} and should be one of ${shown.join(', ')}`);
    }
    expected.acknowledged(key, found);
  }
  client.close();
}
