/** A full cache that can evict answers no write with OOM, whatever the command, the protocol and the key's form. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { COMMANDS, type Command, commandByFullName, commandByName } from '../../src/config/commands/table.js';
import { KEY_MAKERS, MEMCACHED_WRITES, REDIS_WRITES } from '../support/every-write.js';
import { startMemcached } from '../support/memcached-server.js';
import { Random } from '../support/random.js';
import { plain, type RawClient, request, type Word } from '../support/raw-client.js';
import { ifThorough, SEED, sized } from '../support/seed.js';
import type { Options } from '../support/server-process.js';
import { useServers } from '../support/servers.js';

const MIB = 1024 ** 2;
const MAXMEMORY = 16 * MIB;
const ROUNDS = sized(18);
/** A case's keys stay for this many further keys, so that those without an expiry cannot fill the cache. */
const KEPT_KEYS = 60;
const REFUSAL = /OOM|out of memory/i;
const LIBRARY = "#!lua name=library\nredis.register_function('one', function() return 1 end)";
/** They only answer a request that is too large, or change a cluster. */
const STORES_NOTHING = ['mc|refused', 'mc|binary|refused', 'group|change'];

const servers = useServers();

function commandOf([name = '', second = '']: readonly string[]): Command {
  return (commandByFullName(`${name}|${second}`.toLowerCase()) ?? commandByName(name.toLowerCase())) as Command;
}

it('has a request for every writing command', () => {
  const known = [...REDIS_WRITES.map((words) => commandOf(words).name), ...MEMCACHED_WRITES.map((one) => one.command)];
  // Those with an underscore are parts of other commands.
  const writes = COMMANDS.filter(({ flags, name }) => flags.has('write') && !name.startsWith('_'));
  expect(writes.map(({ name }) => name).filter((name) => !known.includes(name))).toEqual(STORES_NOTHING);
});

class FullCache {
  readonly #client: RawClient;
  readonly #memcachedPort: number;
  readonly #random = new Random(SEED);
  /** Letters that do not compress much. */
  readonly #text = this.#random.bytes(MIB).toString('hex');
  readonly #payloads = new Map<string, Word>([['%library', LIBRARY]]);
  readonly #keys: string[] = [];
  #count = 0;
  /** The requests that prepare the next case. */
  #before: Word[][] = [];
  readonly refusals: string[] = [];
  /** The templates that have had a reply other than an error. */
  readonly succeeded = new Set<readonly string[]>();

  constructor(client: RawClient, memcachedPort: number) {
    this.#client = client;
    this.#memcachedPort = memcachedPort;
  }

  /** Mostly short, but also around the longest inline value, and in a blob. */
  #value(): string {
    const random = this.#random;
    const most = random.pick([8, 40, 40, 300, 300, 3000, 20_000]);
    const length = random.chance(0.04) ? random.between(16_000, 16_400) : random.between(1, most);
    return this.#letters(random.chance(0.02) ? random.between(30_000, 150_000) : length);
  }

  #letters(length: number): string {
    const start = this.#random.below(this.#text.length - length);
    return this.#text.slice(start, start + length);
  }

  /** The names' lengths spread the items over the size classes. */
  #key(token: string): string {
    const random = this.#random;
    const key = `k${this.#count++}:${this.#letters(random.below(200))}`;
    const type = token.endsWith('?') && random.chance(0.5) ? 'none' : token.replace(/[@?]/g, '');
    for (const maker of KEY_MAKERS[type] as string[])
      this.#before.push(maker.split(' ').map((word) => (word === 'K' ? key : this.#word(word))));
    if (random.chance(0.5)) this.#before.push(['EXPIRE', key, 9000]);
    if (this.#keys.push(key) > KEPT_KEYS) this.#before.push(['DEL', this.#keys.shift() as string]);
    return key;
  }

  #word(token: string): Word {
    if (token.startsWith('@')) return this.#key(token);
    if (token === '$') return this.#value();
    return token === '$json' ? `"${this.#value()}"` : (this.#payloads.get(token) ?? token);
  }

  /** A page that any policy may evict. */
  #page(): Word[] {
    return ['SET', `page:${this.#count++}`, this.#random.bytes(this.#random.between(2000, 20_000)), 'EX', 5000];
  }

  /** Sends the preparations and then these requests. Returns the last reply. */
  async #send(...requests: Word[][]): Promise<unknown> {
    const all = [...this.#before.splice(0), ...requests];
    this.#client.send(Buffer.concat(all.map((words) => request(...words))));
    const replies = await this.#client.replies(all.length);
    for (const [i, reply] of replies.entries()) this.#check(JSON.stringify(plain(reply)), all[i] as Word[]);
    return replies.at(-1);
  }

  #check(reply: string, words: readonly Word[]): void {
    const shown = words.map((word) => String(word).slice(0, 12)).join(' ');
    if (REFUSAL.test(reply.slice(0, 300)) && words[0] !== 'DUMP') this.refusals.push(`${shown}: ${reply.slice(0, 80)}`);
  }

  async prepare(): Promise<void> {
    for (const type of ['string', 'hash', 'zset', 'stream', 'json'])
      this.#payloads.set(`%${type}`, (await this.#send(['DUMP', this.#key(`@${type}`)])) as Buffer);
    const [, head] = (await this.#send(['BF.SCANDUMP', this.#key('@bloom'), 0])) as [number, Buffer];
    this.#payloads.set('%bloom-head', head);
    this.#payloads.set('%functions', (await this.#send(['FUNCTION', 'LOAD', LIBRARY], ['FUNCTION', 'DUMP'])) as Buffer);
    // Over 1.5 times the limit.
    for (let i = 0; i < MAXMEMORY / 70_000 / 10; i++)
      await this.#send(...Array.from({ length: 100 }, () => this.#page()));
  }

  /** Runs a template by itself, in a transaction or in a script. */
  async run(template: readonly string[]): Promise<void> {
    const { flags } = commandOf(template);
    const words = template.map((token) => this.#word(token));
    const way = flags.has('noscript') ? 0 : this.#random.below(4);
    const page = this.#page();
    const script = "redis.call('SET', KEYS[1], ARGV[1], 'EX', 5000) return redis.call(unpack(ARGV, 2))";
    const ways = [
      [page, words],
      [page, words],
      [['MULTI'], page, words, ['EXEC']],
      [['EVAL', script, 1, ...page.slice(1, 3), ...words]],
    ];
    const reply = plain((await this.#send(...(ways[way] as Word[][]))) as Buffer);
    if (!/^-[A-Z]/.test(String(way === 2 && Array.isArray(reply) ? reply[1] : reply))) this.succeeded.add(template);
  }

  async runMemcached({ command, key, request: requestFor }: (typeof MEMCACHED_WRITES)[number]): Promise<void> {
    const bytes = requestFor(this.#key(key), this.#value(), this.#random.pick([0, 9000]));
    await this.#send(this.#page());
    const socket = connect(this.#memcachedPort, '127.0.0.1');
    await once(socket, 'connect');
    socket.end(bytes);
    const reply = (await buffer(socket)).toString('latin1');
    expect(reply, command).not.toMatch(/^(CLIENT_)?ERROR|^$/);
    this.#check(reply, [command]);
  }
}

const SETTINGS: Options[] = [
  { 'maxmemory-policy': 'allkeys-lru' },
  { 'maxmemory-policy': 'volatile-lru', 'maxmemory-compression': 'no' },
  { 'maxmemory-policy': 'allkeys-lru', appendonly: 'yes', appendfsync: 'no', shards: 2 },
  ...ifThorough<Options>(
    { 'maxmemory-policy': 'allkeys-lfu', shards: 3 },
    { 'maxmemory-policy': 'allkeys-random' },
    { 'maxmemory-policy': 'allkeys-lrm', dispatch: 'ring' },
    { 'maxmemory-policy': 'volatile-ttl', shards: 2 },
    { 'maxmemory-policy': 'volatile-random' },
    { 'maxmemory-policy': 'volatile-lfu', appendonly: 'yes', appendfsync: 'no' },
  ),
];

it.each(SETTINGS)('refuses no write with %j', { timeout: 300_000 }, async (options) => {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-full-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  const { process: server, port } = await startMemcached({ dir, save: '', maxmemory: MAXMEMORY, ...options });
  servers.later(() => server.kill());
  const client = await servers.open(server);
  const cache = new FullCache(client, port);
  const evicted = async () => Number(/evicted_keys:(\d+)/.exec(String(await client.call('INFO', 'stats')))?.[1]);
  await cache.prepare();
  const flushes = REDIS_WRITES.filter(([name]) => name?.startsWith('FLUSH'));
  for (let round = 0; round < ROUNDS; round++) {
    const before = await evicted();
    for (const template of REDIS_WRITES) if (!flushes.includes(template)) await cache.run(template);
    for (const write of MEMCACHED_WRITES) await cache.runMemcached(write);
    expect(await evicted(), 'the cache stays full').toBeGreaterThan(before);
  }
  for (const template of flushes) await cache.run(template);
  expect(cache.refusals, `seed ${SEED}`).toEqual([]);
  expect(REDIS_WRITES.filter((template) => !cache.succeeded.has(template))).toEqual([]);
});
