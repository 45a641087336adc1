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

/** The number of the leaderless database. Undefined also for another kind of server, which may refuse the section. */
export async function leaderlessOf(link: Link): Promise<number | undefined> {
  const [info] = await link.callAll([['INFO', 'ringshard']]);
  return Number(/^leaderless_database:(\d+)/m.exec(String(info))?.[1]) || undefined;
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
  const leaderless = await leaderlessOf(link);
  if (leaderless === undefined) return ordinary;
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
