/** Writes the same keys in every storage format, for later releases to open. */
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Cluster } from '../support/cluster/cluster.js';
import { RawClient, request, type Word } from '../support/raw-client.js';
import { ReplyError } from '../support/reply-reader.js';
import { type Options, startServer } from '../support/server-process.js';
import { waitFor } from '../support/wait.js';
import { contentsOf } from './contents.js';

const YEAR_2100 = 4_102_444_800;

/** Deterministic commands that create every kind of key. */
const FILLING: readonly (readonly Word[])[] = [
  ...Array.from({ length: 200 }, (_, i) => [
    ['SET', `key:${i + 1}`, `value-${i + 1}`],
    ['SET', `{tag}:${i + 1}`, i + 1],
  ]).flat(),
  ['SET', 'counter', 41],
  ['INCR', 'counter'],
  ['SET', 'empty', ''],
  ['APPEND', 'grown', 'abc'],
  ['APPEND', 'grown', 'def'],
  ['SETBIT', 'bits', 1000, 1],
  ['SET', 'dies-2100', 'x', 'EXAT', YEAR_2100],
  ['SET', 'float', '3.25'],
  ['SET', 'big', 'b'.repeat(100_000)],
  ['SET', 'binary', Buffer.from('a\0b\r\n\xff', 'latin1')],
  ['SET', 'utf8', 'kéy'],
  ['SELECT', 3],
  ['SET', 'other-database', 3],
  ['SELECT', 0],
  ['DEL', 'key:7'],
  ['RENAME', 'key:8', 'renamed'],
  ['COPY', 'key:9', 'copied'],
  ['MSET', 'm:1', 1, 'm:2', 2, 'm:3', 3],
];

/** Stores what a script can observe. A later release must replay it to the same text. */
const OBSERVE = `
  redis.call('HSET', 'h', 'b', 2, 'a', 1, 'c', 3)
  redis.call('ZADD', 'z', 0.1, 'x', 2 ^ 0.5, 'y')
  local seen = {
    redis.call('HGETALL', 'h'), redis.call('ZRANGE', 'z', 0, -1, 'WITHSCORES'), redis.call('KEYS', 'm:*'),
    redis.pcall('INCR', 'h'), select(2, pcall(function() return {} .. 1 end)), { z = 1, a = math.sin(1) },
    tostring({}), string.format('%q %5.2g', cmsgpack.pack({ k = ARGV }), 1 / 3), os.clock(),
  }
  redis.call('DEL', 'h', 'z')
  return redis.call('APPEND', KEYS[1], cjson.encode(seen))`;

const LIBRARY = "#!lua name=sums\nredis.register_function('add', function(k) return redis.call('INCR', k[1]) end)";

/** Sent before and after a snapshot, so that entries use the script and the library that it holds. */
const UNITS: readonly (readonly Word[])[] = [
  ['EVAL', OBSERVE, 1, 'observed', 'é'],
  ['WATCH', 'counter'],
  ['MULTI'],
  ['INCR', 'counter'],
  ['FCALL', 'add', 1, 'called'],
  ['EXEC'],
];
const FIRST = [...FILLING, ['FUNCTION', 'LOAD', LIBRARY], ...UNITS];
const LAST = [...UNITS, ['SET', 'after-the-image', 'yes']];

async function send(port: number, commands: readonly (readonly Word[])[]): Promise<void> {
  const client = await RawClient.open(port);
  try {
    client.send(Buffer.concat(commands.map((words) => request(...words))));
    for (const reply of await client.replies(commands.length)) {
      if (reply instanceof ReplyError) throw new Error(reply.text);
    }
  } finally {
    client.close();
  }
}

/** Runs a server that fills `dir`, and returns its dump. */
async function storeWith(dir: string, options: Options, then?: (port: number) => Promise<void>): Promise<string> {
  mkdirSync(dir);
  const server = await startServer({ dir, ...options });
  try {
    await send(server.port, FIRST);
    await then?.(server.port);
    await send(server.port, [...LAST, ['SAVE']]);
    return await contentsOf(server.port);
  } finally {
    server.signal('SIGTERM');
    await server.exited;
  }
}

async function takeSnapshot(port: number, dir: string): Promise<void> {
  await send(port, [['BGREWRITEAOF']]);
  // A snapshot gets its final name only once it is complete.
  await waitFor(() => readdirSync(join(dir, 'snapshotdir')).some((name) => /^\d+-\d+\.rdb$/.test(name)));
}

/** Lock files are not archived. */
function isData(path: string): boolean {
  return !basename(path).startsWith('lock');
}

async function storeCluster(to: string): Promise<string> {
  const cluster = await Cluster.start(3, { shards: 2 }, false);
  try {
    const port = (await cluster.leader()).ports.client;
    await send(port, [...FIRST, ...LAST]);
    await cluster.settle();
    return await contentsOf(port);
  } finally {
    await cluster.end(() => {
      for (const { id, directory } of cluster.nodes)
        cpSync(directory, join(to, id), { recursive: true, filter: isData });
    });
  }
}

/** Writes an archive's contents into a folder: `log`, `entries`, `cluster` and `expected.txt`. */
export async function storeAll(folder: string): Promise<void> {
  const log = join(folder, 'log');
  const options = { appendonly: 'yes', shards: 4 };
  const [expected = '', ...others] = await Promise.all([
    storeWith(log, options, (port) => takeSnapshot(port, log)),
    storeWith(join(folder, 'entries'), options),
    storeCluster(join(folder, 'cluster')),
  ]);
  if (others.some((contents) => contents !== expected)) throw new Error('the servers have not stored the same');
  writeFileSync(join(folder, 'expected.txt'), expected);
}
