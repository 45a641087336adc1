/** Writes the same keys in every storage format, for later releases to open. */
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { Cluster } from '../support/cluster/cluster.js';
import { RawClient, request, type Word } from '../support/raw-client.js';
import { ReplyError } from '../support/reply-reader.js';
import { startServer } from '../support/server-process.js';
import { waitFor } from '../support/wait.js';
import { contentsOf } from './contents.js';
import { LIMITS, logUnits } from './logged-units.js';

const YEAR_2100 = 4_102_444_800;

/** Deterministic commands that create keys of the core types. */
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

const LIBRARY = "#!lua name=sums\nredis.register_function('add', function(k) return redis.call('INCR', k[1]) end)";

const LOADED = "return redis.call('APPEND', KEYS[1], 'by SHA-1;')";

/** Sent before and after a snapshot, so that entries use the scripts and the library that it holds. */
const UNITS: readonly (readonly Word[])[] = [
  ['EVALSHA', createHash('sha1').update(LOADED).digest('hex'), 1, 'loaded'],
  ['FCALL', 'add', 1, 'called'],
  ['WATCH', 'counter'],
  ['MULTI'],
  ['INCR', 'counter'],
  ['FCALL', 'add', 1, 'called'],
  ['EXEC'],
];
const FIRST = [...FILLING, ['FUNCTION', 'LOAD', LIBRARY], ['SCRIPT', 'LOAD', LOADED], ...UNITS];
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

async function takeSnapshot(port: number): Promise<void> {
  const client = await RawClient.open(port);
  try {
    await client.call('BGREWRITEAOF');
    await waitFor(async () =>
      /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/.test(`${await client.call('INFO')}`),
    );
  } finally {
    client.close();
  }
}

async function fill(port: number, { hasSnapshot }: { hasSnapshot: boolean }): Promise<void> {
  await send(port, FIRST);
  if (hasSnapshot) await takeSnapshot(port);
  await send(port, LAST);
  await logUnits(port);
}

/** Runs a server that fills `dir`, and returns its dump. */
async function storeWith(dir: string, { hasSnapshot }: { hasSnapshot: boolean }): Promise<string> {
  mkdirSync(dir);
  const server = await startServer({ dir, appendonly: 'yes', shards: 4, ...LIMITS });
  try {
    await fill(server.port, { hasSnapshot });
    await send(server.port, [['SAVE']]);
    return await contentsOf(server.port);
  } finally {
    server.signal('SIGTERM');
    await server.exited;
  }
}

/** Lock files are not archived. */
function isData(path: string): boolean {
  return !basename(path).startsWith('lock');
}

async function storeCluster(to: string): Promise<string> {
  const cluster = await Cluster.start(3, { shards: 2, ...LIMITS }, false);
  try {
    const port = (await cluster.leader()).ports.client;
    await fill(port, { hasSnapshot: false });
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
  const [expected = '', ...others] = await Promise.all([
    storeWith(join(folder, 'log'), { hasSnapshot: true }),
    storeWith(join(folder, 'entries'), { hasSnapshot: false }),
    storeCluster(join(folder, 'cluster')),
  ]);
  if (others.some((contents) => contents !== expected)) throw new Error('the servers have not stored the same');
  writeFileSync(join(folder, 'expected.txt'), expected);
}
