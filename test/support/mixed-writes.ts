/** Random writes whose keys share a shard at some shard counts and not at others, and the state that they leave. */

import { expect } from 'vitest';
import { dictWrite } from './dict-writes.js';
import type { Random } from './random.js';
import { plain, RawClient, request, type Word } from './raw-client.js';
import { TextClient } from './text-client.js';
import { TREE_REFUSAL, TREE_TYPES, treeWrite } from './tree-writes.js';
import { waitFor } from './wait.js';

export interface Ports {
  readonly client: number;
  readonly memcached: number;
}

/** The writes use this many databases. */
export const USED_DATABASES = 3;
const SOON_MS = 100;
const KEYS = Array.from({ length: 60 }, (_, i) => (i % 3 === 0 ? `{tag${i % 4}}${i}` : `key:${i * 7}`));

function randomWrite(random: Random): Word[] {
  const key = () => random.pick(KEYS);
  const set = () => `set:${KEYS[random.below(6)]}`;
  const member = () => random.below(12);
  const value = () => random.below(1000);
  const database = () => random.below(USED_DATABASES);
  return random.pick<() => Word[]>([
    () => ['SET', key(), value(), 'EX', 10_000 + value()],
    () => ['APPEND', key(), value()],
    () => ['INCR', key()],
    () => ['MGET', key(), key()],
    () => ['MSET', key(), value(), key(), value(), key(), value()],
    () => ['MSETNX', key(), value(), key(), value()],
    () => [random.pick(['DEL', 'UNLINK']), key(), key()],
    () => [random.pick(['RENAME', 'RENAMENX']), key(), key()],
    () => ['COPY', key(), key(), 'DB', database(), 'REPLACE'],
    // Keeps a trace of a value that later writes replace.
    () => ['COPY', key(), `trace:${random.word()}`],
    () => ['BITOP', random.pick(['XOR', 'ONE', 'DIFF1']), key(), key(), key(), key()],
    () => ['MSETEX', 2, key(), value(), key(), value(), random.pick(['NX', 'XX']), 'EX', 10_000],
    () => ['INCREX', key(), 'UBOUND', 500, 'EX', 10_000, 'ENX'],
    () => ['SET', key(), value(), 'IFNE', 7],
    () => ['PFADD', `hll:${set()}`, value(), value()],
    () => ['PFMERGE', `hll:${set()}`, `hll:${set()}`],
    // It runs on one replica only, so it must not cache its result.
    () => ['PFCOUNT', `hll:${set()}`],
    () => ['BF.MADD', `bf:${set()}`, ...Array.from({ length: random.pick([1, 5, 40]) }, value)],
    () => ['COPY', `bf:${set()}`, `bf:${set()}`, 'REPLACE'],
    () => ['JSON.MERGE', `json:${set()}`, '$', `{"n${random.below(9)}":[${'1,'.repeat(random.pick([0, 1500]))}2]}`],
    () => ['JSON.MSET', `json:${set()}`, '$', '{"n0":[3]}', `json:${set()}`, '$', '{}'],
    () => ['JSON.DEL', `json:${set()}`, `$.*[${random.below(3)}::7]`],
    () => ['SADD', set(), member(), member(), member(), member()],
    // Its choice depends on the frame's version.
    () => ['SPOP', set()],
    () => ['SMOVE', set(), set(), member()],
    () => [random.pick(['SUNIONSTORE', 'SDIFFSTORE']), set(), set(), set()],
    () => ['HSETEX', `hash:${key()}`, 'EX', 10_000, 'FIELDS', 1, member(), value()],
    () => ['COPY', `hash:${key()}`, `hash:${key()}`],
    () => ['MOVE', key(), database()],
    () => (random.chance(0.2) ? ['SWAPDB', database(), database()] : ['PERSIST', key()]),
  ])();
}

/** Requests that exceed a batch, a parcel and a commit ring's limit. */
function largeWrites(id: number): Word[][] {
  const many = Array.from({ length: 1500 }, (_, i) => `many:${i}:${'k'.repeat(20)}`);
  const longKey = `${'k'.repeat(40_000)}{${id}}`;
  return [
    ['MSET', ...many.flatMap((key) => [key, id])],
    ['MSETEX', 1480, ...many.slice(20).flatMap((key) => [key, 'x']), 'XX', 'EX', 10_000],
    ['DEL', ...many.slice(50)],
    ['SET', longKey, 'v'.repeat(1_100_000)],
    ['RENAME', longKey, `large:${id}`],
  ];
}

/** Writes that read the clock, and a trim that must ignore this node's option. */
function streamWrites(group: number): Word[][] {
  const keys = ['stream:a', 'stream:b', 'stream:c'];
  const read = `XREADGROUP GROUP ${group} c COUNT 3 CLAIM 0 STREAMS ${keys.join(' ')} > > >`;
  return [
    'CONFIG SET stream-node-max-entries 7',
    ...keys.map((key) => `XGROUP CREATE ${key} ${group} $ MKSTREAM`),
    ...Array.from({ length: 180 }, (_, i) => `XADD ${keys[i % 3]} MAXLEN ~ 10 * f ${i}`),
    read,
    `XAUTOCLAIM stream:a ${group} d 0 - COUNT 1`,
    read,
  ].map((line) => line.split(' '));
}

async function pipeline(port: number, requests: readonly Word[][]): Promise<unknown[]> {
  const client = await RawClient.open(port);
  try {
    client.send(Buffer.concat(requests.map((words) => request(...words))));
    const replies = (await client.replies(requests.length)).map(plain);
    const isUnexpected = (reply: unknown) =>
      /^-(?!\d|ERR value is)[A-Z]{3}/.test(String(reply)) && !TREE_REFUSAL.test(String(reply));
    expect(replies.filter(isUnexpected)).toEqual([]);
    return replies;
  } finally {
    client.close();
  }
}

async function askMemcached(port: number, requests: readonly string[]): Promise<string> {
  const client = await TextClient.open(port);
  return client.ask(requests.join(''), requests.length).finally(() => client.close());
}

/** Writes from several connections at once. */
export async function writeMixed(ports: Ports, random: Random): Promise<void> {
  const writes = (database: number) => [['SELECT', database], ...Array.from({ length: 80 }, () => randomWrite(random))];
  await pipeline(ports.client, [['SELECT', USED_DATABASES - 1], ['FLUSHDB']]);
  await Promise.all([...[0, 0, 1].map(writes), largeWrites(random.word())].map((all) => pipeline(ports.client, all)));
  const stores = Array.from({ length: 20 }, (_, i) => `set ${random.pick(KEYS)} ${i} 0 1\r\n7\r\n`);
  await askMemcached(ports.memcached, stores);
  await pipeline(ports.client, [...writes(0).slice(0, 20), ...streamWrites(random.word())]);
}

/** Writes hashes and sets while their fields expire. Returns when no more fields are about to. */
export async function writeDicts(port: number, random: Random): Promise<void> {
  for (let round = 0; round < 6; round++) {
    // Few rounds share their keys, so that later writes do not erase a difference.
    const names = KEYS.slice(round, round + 4).map((key) => `${key}:dict`);
    await pipeline(
      port,
      Array.from({ length: 20 }, () => dictWrite(random, names, SOON_MS)),
    );
  }
  const timer = `timer:${port}`;
  await pipeline(port, [['SET', timer, 1, 'PX', SOON_MS]]);
  // A write judges expiry by the log's time, which all nodes share.
  await waitFor(async () => (await pipeline(port, [['SET', timer, 1, 'XX', 'KEEPTTL']]))[0] === null);
}

/** Writes lists, sorted sets and streams, partly from the sets of `writeDicts`. */
export async function writeTrees(port: number, random: Random): Promise<void> {
  for (let round = 0; round < 3; round++) {
    const names = KEYS.slice(2 * round, 2 * round + 2).map((key) => `${key}:dict`);
    const writes = Array.from({ length: 60 }, () => treeWrite(random, names));
    // Copies keep a difference that later writes would erase.
    const traces = names.flatMap((name) =>
      TREE_TYPES.map((type) => ['COPY', `${type}:${name}`, `trace:${random.word()}`]),
    );
    await pipeline(port, [...writes, ...traces]);
  }
}

/** A digest of all data, and the expiry times, flags and CAS ids of database 0. Needs the DEBUG command. */
export async function stateOf(ports: Ports): Promise<unknown[]> {
  const replies = await pipeline(ports.client, [...KEYS.map((key) => ['PEXPIRETIME', key]), ['DEBUG', 'DIGEST']]);
  return [...replies, await askMemcached(ports.memcached, [`gets ${KEYS.join(' ')}\r\n`])];
}
