/** A key that is due while its renewal is being committed is never seen missing and then there again. */
import { expect, it } from 'vitest';
import { useCluster } from '../../support/cluster/use-cluster.js';
import type { RawClient } from '../../support/raw-client.js';
import { sleep } from '../../support/wait.js';

const ROUND_TRIP_MS = 100;
const LIFE_MS = 8 * ROUND_TRIP_MS;

const CREATE = `redis.call('SET', ARGV[1], 'alive', 'PXAT', ARGV[2])
redis.call('HSETEX', ARGV[1] .. ':hash', 'PXAT', ARGV[2], 'FIELDS', 1, 'field', 'alive')`;
const RENEW = "redis.call('HPERSIST', ARGV[1] .. ':hash', 'FIELDS', 1, 'field') return redis.call('PERSIST', ARGV[1])";

/** Each reply contains the word `alive` if the string `key` or the field of `key:hash` is there. */
const READS: Record<string, (key: string) => (string | number)[][]> = {
  GET: (key) => [['GET', key]],
  MGET: (key) => [['MGET', 'a', 'b', 'c', key]],
  HGET: (key) => [['HGET', `${key}:hash`, 'field']],
  KEYS: (key) => [['KEYS', key]],
  MULTI: (key) => [['MULTI'], ['GET', key], ['EXEC']],
  script: (key) => [['EVAL_RO', "return redis.call('GET', ARGV[1])", 0, key]],
};

const { cluster, open } = useCluster(3, { shards: 2, 'cluster-write-timeout': 60_000 });

async function finds(client: RawClient, requests: (string | number)[][]): Promise<boolean> {
  let reply: unknown;
  for (const words of requests) reply = await client.call(...words);
  return String(reply).includes('alive');
}

it.each(['leader', 'follower'])('for a reader at the %s', async (role) => {
  const leader = await cluster().leader();
  const node = role === 'leader' ? leader : cluster().others(leader.id)[0];
  for (const link of cluster().links) link.distance(ROUND_TRIP_MS);
  const owner = await open(leader);
  const readers = await Promise.all(Object.entries(READS).map(async (entry) => [...entry, await open(node)] as const));
  // A renewal that comes too late is right too, but shows nothing.
  for (let round = 0, renewals = 0; renewals < 2; round++) {
    const key = `alive${round}`;
    const due = Date.now() + LIFE_MS;
    await owner.call('EVAL', CREATE, 0, key, due);
    await sleep(due - ROUND_TRIP_MS / 3 - Date.now());
    let isRenewing = true;
    const polls = readers.map(async ([name, read, client]) => {
      let history = '';
      while (isRenewing) history += Number(await finds(client, read(key)));
      expect(`${history}${Number(await finds(client, read(key)))}`, name).toMatch(/^1*0*$/);
    });
    const renewed = owner.call('EVAL', RENEW, 0, key);
    renewals += Number(await renewed);
    isRenewing = false;
    await Promise.all(polls);
  }
});

it('a key that is due is missing on every node, while other writes are being committed', async () => {
  const leader = await cluster().leader();
  const [writer, ...readers] = await Promise.all([leader, ...cluster().nodes].map(open));
  for (const link of cluster().links) link.distance(ROUND_TRIP_MS);
  for (const [name, read] of Object.entries(READS)) {
    const due = Date.now() + 3 * ROUND_TRIP_MS;
    await writer.call('EVAL', CREATE, 0, 'alive', due);
    await sleep(due - 10 - Date.now());
    const written = writer.call('SET', 'other', 1);
    const checks = cluster().nodes.map(async (node, i) => {
      // A follower's clock is behind by the delay of the leader's messages.
      await sleep(due + (node === leader ? 20 : 5 * ROUND_TRIP_MS) - Date.now());
      expect(await finds(readers[i], read('alive')), `${name} on ${node.id}`).toBe(false);
    });
    await Promise.all([written, ...checks]);
  }
});
