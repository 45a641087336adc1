/** A key that is only leased against a missing one: every command of the table, memcached and HTTP. */
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { createServer, type EmbeddedServer } from 'ringshard';
import { beforeAll, describe, expect, it } from 'vitest';
import type { Argument } from '../../../src/config/commands/arguments.js';
import { blocks } from '../../../src/config/commands/blocking.js';
import { parseSyntax } from '../../../src/config/commands/syntax.js';
import { COMMANDS, type Command } from '../../../src/config/commands/table.js';
import { freePort } from '../../support/free-port.js';
import { binary } from '../../support/memcached-binary.js';
import { plain, RawClient, request, type Word } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';

const list = (text: string): string[] => text.trim().split(/\s*[|\n]\s*/);

/** The commands with keys that tell the two apart. */
const EXCEPTIONS = list(`del | unlink | exists | type | expiretime | pexpiretime
  cache.get | cache.lease | cache.blease | cache.tags | cache.entry`);

/** `k` is the key in question. The others give commands with several keys something to store. */
const OTHERS = {
  string: 'SET string 1',
  list: 'RPUSH list k',
  set: 'SADD set 1',
  zset: 'GEOADD zset 1 1 1',
  hll: 'PFADD hll 1',
  new: 'DEL new',
};
const LEASE = 'CACHE.LEASE k 60000 t';

/** What a command leaves: no time or tag of the lease, and no second item of that name. */
const PROBES = list('DUMP k | PTTL k | CACHE.TAGS k | DEL k | EXISTS k');
const traces = ([value, ttl, tags, , twin]: unknown[]) => [value, ttl, value && tags, twin];

/** Options, other keys, and arguments that the syntax does not tell. */
const LINES = list(`
  SET k v NX GET | SET k v XX | SET k v KEEPTTL | SET k v IFNE v | SET k v PXAT 1 | GETEX k PERSIST | MSETNX new 1 k 1
  MSETEX 1 k v NX | MSETEX 1 k v XX | MGET string k | LCS string k | BITOP OR k string | BITFIELD k INCRBY u8 0 1
  RENAME string k | RENAMENX list k | RENAME k string | COPY set k | COPY k string REPLACE | PFMERGE k hll | PFCOUNT hll k
  LMOVE list k LEFT LEFT | RPOPLPUSH list k | BLMOVE list k LEFT LEFT 0 | BLPOP k list 0 | BZPOPMIN k zset 0
  LMPOP 2 k list LEFT | SORT list BY * GET * | SORT set STORE k | SMOVE set k 1 | SUNIONSTORE k set k | SDIFF set k
  ZUNIONSTORE k 2 zset k | ZRANGESTORE k zset 0 -1 | GEOSEARCHSTORE k zset FROMLONLAT 1 1 BYRADIUS 1 km
  XADD k 1-1 f v | XGROUP CREATE k g 0 MKSTREAM | JSON.SET k $ 1 NX | BF.RESERVE k 0.1 10 | RESTORE k 0 PAYLOAD
  ZLEXCOUNT k - + | ZRANGEBYLEX k - + | ZREVRANGEBYLEX k + - | ZREMRANGEBYLEX k - + | PFDEBUG GETREG k | COPY k new
  BF.LOADCHUNK k 2 x`);

/** An error that shows that the command has got as far as its key. */
const MISSING_KEY = /no such key|not found|not exist|doesn't exist|key to exist/i;

function shortestWords({ name, type, token, optional, arguments: inner }: Argument): string[] {
  if (optional) return [];
  const value = type === 'key' ? 'k' : name === 'path' ? '$' : '1';
  const words = inner?.slice(0, type === 'oneof' ? 1 : undefined).flatMap(shortestWords) ?? [value];
  return [...(token === undefined ? [] : [token]), ...(type === 'pure-token' ? [] : words)];
}

/** A blocking command's shortest form would wait, unless it is in a script or transaction. */
function linesOf(command: Command, mayWait: boolean): string[] {
  const name = command.name.replace('|', ' ').toUpperCase();
  const shortest = [name, ...parseSyntax(command.spec.syntax ?? '', 9).flatMap(shortestWords)].join(' ');
  const waits = mayWait && (blocks(command) || command.flags.has('blocking'));
  return [...(waits ? [] : [shortest]), ...LINES.filter((line) => line.startsWith(`${name} `))];
}

/** These have keys only for other commands, or for HTTP requests from other groups. */
const CARRIERS = /^(eval|fcall|watch|group\|)/;
const KEYED = COMMANDS.filter(
  ({ internal, keys, name }) => !internal && keys.some(({ access }) => access !== 'not_key') && !CARRIERS.test(name),
);

function newDir(): string {
  return mkdtempSync(join(tmpdir(), 'ringshard-leased-'));
}

describe.each([
  { shards: 1, appendonly: false },
  { shards: 4, appendonly: true },
])('%j', (options) => {
  let server: EmbeddedServer;
  let client: RawClient;
  let memcached: TextClient;
  let memcachedPort: number;
  let payload: Buffer;

  beforeAll(async () => {
    const dir = newDir();
    memcachedPort = await freePort();
    server = await createServer({ ...options, dir, appendfsync: 'no', httpPort: 'any', memcachedPort });
    server.clock.freeze();
    [client, memcached] = await Promise.all([RawClient.open(server.port), TextClient.open(memcachedPort)]);
    await client.call('RPUSH', 'dumped', 1);
    payload = (await server.client().callBytes('DUMP', 'dumped')) as Buffer;
    return async () => {
      client.close();
      memcached.close();
      await server.close();
      rmSync(dir, { recursive: true });
    };
  });

  async function run(...lines: string[]): Promise<unknown[]> {
    const wordsOf = (line: string): Word[] => line.split(' ').map((word) => (word === 'PAYLOAD' ? payload : word));
    client.send(Buffer.concat(lines.map((line) => request(...wordsOf(line)))));
    return (await client.replies(lines.length)).map(plain);
  }

  const lease = () => run(LEASE);
  const vivify = () => memcached.ask('mg k N60\r\n');

  async function outcome(act: () => Promise<unknown>, prepare?: () => Promise<unknown>): Promise<unknown[]> {
    await run('FLUSHALL');
    await prepare?.();
    return [await act(), traces(await run(...PROBES))];
  }

  /** The same in one round trip, and with the other keys that the lines name. */
  async function outcomeOfLines(before: string[], lines: string[]): Promise<unknown[]> {
    const words = lines.join(' ').split(' ');
    const others = Object.entries(OTHERS).filter(([key]) => words.includes(key));
    const ends = others.flatMap(([key]) => [`DUMP ${key}`, `DEL ${key}`]);
    const replies = await run(...others.map(([, write]) => write), ...before, ...lines, ...ends, ...PROBES);
    const left = traces(replies.splice(-PROBES.length));
    return [...replies.slice(-ends.length - 1), left];
  }

  it.each([
    ['alone', (line: string) => [line]],
    ['in a transaction', (line: string) => ['MULTI', line, 'EXEC']],
    ['in a script', (line: string) => [`EVAL return(redis.pcall(unpack(ARGV))) 0 ${line}`]],
  ])('every command %s', async (way, wrap) => {
    await run('FLUSHALL');
    const faults = [];
    for (const command of KEYED.filter(({ name }) => !EXCEPTIONS.includes(name))) {
      const replies = [];
      for (const line of linesOf(command, way === 'alone')) {
        const [missing, leased] = [await outcomeOfLines([], wrap(line)), await outcomeOfLines([LEASE], wrap(line))];
        // With a log, that would only add many commits.
        const vivified = options.appendonly ? leased : await vivify().then(() => outcomeOfLines([], wrap(line)));
        if (!isDeepStrictEqual([leased, vivified], [missing, missing]))
          faults.push({ line, missing, leased, vivified });
        replies.push(String(missing[0]));
      }
      const isRefusal = (reply: string) => /^-[A-Z]/.test(reply) && !MISSING_KEY.test(reply);
      if (replies.length !== 0 && replies.every(isRefusal)) faults.push(`${command.name} needs a line: ${replies}`);
    }
    expect(faults).toEqual([]);
  });

  it('the exceptions see the key', async () => {
    await run('FLUSHALL', 'CACHE.LEASE k 60000', 'CACHE.LEASE other 60000');
    const replies = await run('EXISTS k', 'TYPE k', 'KEYS k', 'PEXPIRETIME k', 'DEL k', 'UNLINK other', 'DBSIZE');
    expect(replies).toEqual([1, 'string', ['k'], expect.toSatisfy((time) => time > 0), 1, 1, 0]);
  });

  it('MOVE and COPY replace a lease in another database', async () => {
    for (const line of ['MOVE k 0', 'COPY k k DB 0']) {
      const act = () => run('SELECT 1', 'SET k v', line, 'SELECT 0');
      expect(await outcome(act, lease)).toEqual(await outcome(act));
    }
  });

  it.each([
    ['BLPOP k 0', 'RPUSH k v'],
    ['BZPOPMIN k 0', 'ZADD k 1 v'],
    ['XREAD BLOCK 0 STREAMS k $', 'XADD k 1-1 f v'],
  ])('%s waits for a value', async (line, write) => {
    const act = async () => {
      const waiter = await RawClient.open(server.port);
      const reply = waiter.call(...line.split(' '));
      await waitFor(async () => String(await run('INFO clients')).includes('blocked_clients:1'));
      await run(write);
      return reply.finally(() => waiter.close());
    };
    expect(await outcome(act, lease)).toEqual(await outcome(act));
  });

  const askText = (line: string) => memcached.ask(`${line.replace(';', '\r\n')}\r\n`);

  it.each([
    ['OK', 'GET k | GETEX k EX 1 | EXPIRE k 1 | PERSIST k | LPOP k | COPY k new | DELIFEQ k v | gat 1 k | mg k T1'],
    [null, 'GETDEL k | DELEX k | SET k v XX | SET k v PXAT 1 | EXPIRE k 0 | SETNX k v | SADD k v'],
    [null, 'CACHE.SET k v PXAT 1'],
    [null, "EVAL redis.call('GETDEL','k') 0 | EVAL redis.call('SET','k',1,'XX') 0"],
    [null, 'delete k | md k I | md k x | replace k 0 0 1;v | append k 0 0 1;v | incr k 1 | set k 0 -1 1;v'],
  ])('the loader gets %s after %s', async (expected, lines) => {
    for (const line of list(lines)) {
      await run('FLUSHALL');
      const [[, , token]] = (await lease()) as [string[]];
      await (/^[A-Z]/.test(line) ? run(line) : askText(line));
      expect(await run(`CACHE.SET k loaded LEASE ${token}`), line).toEqual([expected]);
    }
  });

  it("memcached's text and meta commands", async () => {
    const lines = list(`get k | gets k | gat 9 k | gats 9 k | touch k 9 | incr k 1 | decr k 1 | set k 0 0 1;v
      add k 0 0 1;v | replace k 0 0 1;v | append k 0 0 1;v | prepend k 0 0 1;v | cas k 0 0 1 1;v | me k | mg k v
      mg k v T9 | mg k R99 | ms k 1 ME;v | ms k 1 MA;v | ms k 1 MR;v | ms k 1 C1 I;v | ma k | ma k N0 J5 v`);
    for (const line of lines) {
      expect(await outcome(() => askText(line), lease), line).toEqual(await outcome(() => askText(line)));
    }
  });

  it('a memcached client takes over an ended lease, and sees its own as an empty value', async () => {
    await run('FLUSHALL', 'CACHE.LEASE k 60000 t', 'CACHE.STALE t');
    const [, cas] = /^HD c(\d+) W\r\n$/.exec(await askText('mg k c N60')) ?? [];
    expect(await askText(`ms k 1 C${cas};v`)).toBe('HD\r\n');
    expect(await memcached.ask('mg own N60\r\nmg own v\r\nget own\r\n', 3)).toBe(
      'HD W\r\nVA 0 Z\r\n\r\nVALUE own 0 0\r\n\r\nEND\r\n',
    );
  });

  it.each([
    ['get', 0x00, 0, ''],
    ['add', 0x02, 8, 'v'],
    ['replace', 0x03, 8, 'v'],
    ['increment', 0x05, 20, ''],
    ['append', 0x0e, 0, 'v'],
    ['touch', 0x1c, 4, ''],
  ])("memcached's binary %s", async (_, opcode, extras, value) => {
    const status = async () => {
      const socket = connect(memcachedPort, '127.0.0.1');
      const quit = binary(0x07);
      socket.write(Buffer.concat([binary(opcode, { key: 'k', value, extras: Buffer.alloc(extras) }), quit]));
      return Buffer.concat(await socket.toArray()).readUInt16BE(6);
    };
    expect(await outcome(status, lease)).toEqual(await outcome(status));
  });

  it.each<[string, Record<string, string>?]>([
    ['GET k'],
    ['HEAD k'],
    ['GET k', { range: 'bytes=0-1' }],
    ['PUT k?ttl=keep v'],
    ['PUT k v', { 'if-none-match': '*' }],
    ['PUT k v', { 'if-match': '*' }],
    ['PUT k?ttl=keep v', { 'if-none-match': '"other"' }],
    ['POST k v'],
    ['POST k?type=list ["v"]'],
    ['PATCH k {"a":1}', { 'content-type': 'application/merge-patch+json' }],
    ['DELETE k', { 'if-match': '*' }],
    ['POST k:increment {}'],
    ['POST k:append v'],
    ['POST k:expire {"ttl":9}'],
    ['POST k:expire {"ttl":null}'],
  ])('HTTP: %s %j', async (line, headers = {}) => {
    const [method = '', path, body = null] = line.split(' ');
    const act = async () => {
      const response = await fetch(`${server.httpUrl}/v1/keys/${path}`, { method, headers, body });
      expect([200, 201, 204, 404, 412]).toContain(response.status);
      return [response.status, await response.text()];
    };
    const missing = await outcome(act);
    expect([await outcome(act, lease), await outcome(act, vivify)]).toEqual([missing, missing]);
  });
});
