/** Finds a server's databases and keys. INFO keyspace is only one group's in a partitioned cluster. */

import { ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { STRICT_READS } from '../../config/options/forwarding.js';
import { readIndexes } from './indexes.js';
import { readLibraries } from './libraries.js';
import type { Link } from './link.js';

/** SCAN's COUNT. */
const COUNT = 512;

export interface Database {
  readonly number: number;
  readonly keys: number;
  /** Whether it may have keys that expire, and hash fields that do. */
  readonly hasExpiry: boolean;
  readonly hasFieldExpiry: boolean;
}

/** Throws if the server is a node of a partitioned cluster that would show or take only its own group's keys. */
export async function isPartitioned(link: Link): Promise<boolean> {
  const [reply] = await link.callAll([['INFO', 'cluster']]);
  const info = String(reply);
  // A key that cannot be reached must not pass for a deleted one.
  if (/^cluster_miss_when_down:yes/m.test(info)) await link.callAll([['CLIENT', 'SETNAME', STRICT_READS]]);
  if (/^cluster_redirect:always/m.test(info))
    throw new Error('this node of a partitioned cluster serves only its own keys: set its cluster-redirect to auto');
  return /^cluster_groups:/m.test(info);
}

export const ONE_NODE_ADVICE =
  "the source is a node of a Redis Cluster, so only that node's keys are copied: repeat this for each master";

/** `server` is that section of INFO. Valkey has another name for the mode, and any node of ringshard gives all keys. */
export function isRedisClusterNode(server: ReadonlyMap<string, string>): boolean {
  return (server.get('redis_mode') ?? server.get('server_mode')) === 'cluster' && !server.has('ringshard_version');
}

/** The databases that have keys. The link is left in database 0, or where it was. */
export async function databasesOf(link: Link): Promise<Database[]> {
  if (await isPartitioned(link)) return countEach(link);
  const lines = String(await link.call('INFO', 'keyspace')).matchAll(/^db(\d+):keys=(\d+)(.*)/gm);
  const ordinary = Array.from(lines, ([, number, keys, rest = '']) => ({
    number: Number(number),
    keys: Number(keys),
    hasExpiry: /expires=[1-9]/.test(rest),
    hasFieldExpiry: /subexpiry=[1-9]/.test(rest),
  }));
  const [info] = await link.callAll([['INFO', 'ringshard']]);
  const leaderless = Number(/^leaderless_database:(\d+)/m.exec(String(info))?.[1] ?? 0);
  if (leaderless === 0) return ordinary;
  return [...ordinary.filter(({ number }) => number !== leaderless), ...(await countLeaderless(link, leaderless))];
}

/** Yields the keys of the selected database, in pages that are not empty. A key may come twice. */
export async function* scanKeys(link: Link, ...options: readonly Word[]): AsyncGenerator<Buffer[]> {
  let cursor = '0';
  do {
    const [next, keys] = (await link.call('SCAN', cursor, 'COUNT', COUNT, ...options)) as [Buffer, Buffer[]];
    if (!Array.isArray(keys)) throw new Error(`${link.name} does not answer SCAN as Redis does`);
    if (keys.length !== 0) yield keys;
    cursor = String(next);
  } while (cursor !== '0');
}

export async function assertEmpty(link: Link): Promise<void> {
  if ((await databasesOf(link)).length !== 0) throw new Error('the destination has keys; --replace deletes them all');
  if ((await readLibraries(link)).length !== 0)
    throw new Error('the destination has functions; --replace deletes them all');
  if ((await readIndexes(link)).indexes.length !== 0)
    throw new Error('the destination has search indexes; --replace deletes them all');
}

/** Call before any write: after a refused SELECT, the requests that follow it would change another database. */
export async function assertDatabases(link: Link, numbers: Iterable<number>): Promise<void> {
  for (const number of numbers) {
    const [reply] = await link.callAll([['SELECT', number]]);
    if (reply instanceof ReplyError) throw new Error(`the server refuses database ${number}: ${reply.message}`);
  }
}

/** INFO keyspace has only what one node stores of that database, and none of its expiries. */
async function countLeaderless(link: Link, number: number): Promise<Database[]> {
  await link.call('SELECT', number);
  const keys = Number(await link.call('DBSIZE'));
  await link.call('SELECT', 0);
  return keys === 0 ? [] : [{ number, keys, hasExpiry: true, hasFieldExpiry: true }];
}

async function countEach(link: Link): Promise<Database[]> {
  const found: Database[] = [];
  for (let number = 0; ; number++) {
    const [selected] = await link.callAll([['SELECT', number]]);
    if (selected instanceof ReplyError) {
      if (!selected.message.includes('out of range')) throw selected;
      await link.call('SELECT', 0);
      return found;
    }
    const keys = Number(await link.call('DBSIZE'));
    if (keys !== 0) found.push({ number, keys, hasExpiry: true, hasFieldExpiry: true });
  }
}
