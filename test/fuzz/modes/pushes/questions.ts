/** Requests with long replies, and their data. Each leaves the data as it was, so its reply is always the same. */
import { tagIn } from '../../../support/groups.js';
import type { Word } from '../../../support/raw-client.js';
import { ifThorough } from '../../../support/seed.js';
import type { Reader } from './reader.js';

/** With two groups, the node under test has the keys of NEAR, and forwards those of FAR. */
export const NEAR = tagIn(0);
const FAR = tagIn(1);
const ELEMENTS = 6000;
const KEYS = 2500;
const DOCUMENTS = 200;

export interface Question {
  readonly requests: Word[][];
  /** The replies while there were no pushes. */
  readonly replies: readonly string[];
  /** Whether the order of their elements is defined. */
  readonly isOrdered: boolean;
  /** A monitor may ask only the others. */
  readonly usesData: boolean;
}

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const keysOf = (tag: string): string[] => times(KEYS, (i) => `key:${tag}${i}`);

async function fill(client: Reader, tag: string): Promise<void> {
  const items = times(ELEMENTS, (i) => `item ${i}`.padEnd(40, '.'));
  await client.ask(
    ['MSET', ...keysOf(tag).flatMap((key) => [key, `value of ${key}`])],
    ['RPUSH', `${tag}list`, ...items],
    ['SADD', `${tag}set`, ...items],
    ['HSET', `${tag}hash`, ...items.flatMap((item, i) => [i, item])],
    ['ZADD', `${tag}zset`, ...items.flatMap((item, i) => [i, item])],
    ...ifThorough(['JSON.SET', `${tag}json`, '$', JSON.stringify(items)]),
    ['SET', `${tag}long`, items.join().repeat(8)],
    ...times(ELEMENTS / 20, (i) => ['XADD', `${tag}stream`, `1-${i}`, ...items.slice(20 * i, 20 * i + 20)]),
  );
}

function onTag(tag: string): Word[][][] {
  const range = ['LRANGE', `${tag}list`, 0, -1];
  const script = "return redis.call('LRANGE', KEYS[1], 0, -1)";
  return [
    [range],
    [['MGET', ...keysOf(tag)]],
    [['MGET', `${tag}long`, `key:${tag}1`, `${tag}long`, `${tag}long`]],
    [['GET', `${tag}long`]],
    [['HGETALL', `${tag}hash`]],
    [['HMGET', `${tag}hash`, ...times(ELEMENTS, (i) => i)]],
    [['SMEMBERS', `${tag}set`]],
    [['ZRANGE', `${tag}zset`, 0, -1, 'WITHSCORES']],
    [['XRANGE', `${tag}stream`, '-', '+']],
    [['XREAD', 'BLOCK', 0, 'STREAMS', `${tag}stream`, 0]],
    ...ifThorough([['SORT_RO', `${tag}list`, 'ALPHA']], [['JSON.GET', `${tag}json`]]),
    // With a log, a write takes the reads behind it along.
    [['SET', `${tag}written`, 1], range],
    [['MULTI'], range, ['GET', `${tag}long`], ['EXEC']],
    [['MULTI'], ['SET', `${tag}written`, 1], range, ['PING'], ['EXEC']],
    [['EVAL', script, 1, `${tag}list`]],
    [['EVAL', `redis.call('SET', KEYS[2], 1) ${script}`, 2, `${tag}list`, `${tag}written`]],
  ];
}

/** Stores the data, and records the replies. */
export async function prepare(client: Reader, hasGroups: boolean): Promise<Question[]> {
  const tags = hasGroups ? [NEAR, FAR] : [NEAR];
  for (const tag of tags) await fill(client, tag);
  await client.ask(['MSET', ...keysOf('').flatMap((key) => [key, `value of ${key}`])]);
  await client.ask(...times(8, () => ['RPUSH', `${NEAR}digits`, ...times(10_000, (i) => i % 10)]));
  const withoutData = [
    [['ECHO', 'echo'.repeat(100_000)]],
    ...ifThorough([['COMMAND']]),
    [['SUBSCRIBE', 'a', 'b'], ['UNSUBSCRIBE', 'a', 'b'], ['PING']],
    [['PUBLISH', 'unheard', 1]],
  ];
  const all = [
    ...withoutData,
    // Other modes cover the node's own keys, so a few of those are enough beside forwarded ones.
    ...(hasGroups ? [...onTag(NEAR).slice(0, 6), ...onTag(FAR)] : onTag(NEAR)),
    [['MGET', ...keysOf('')]],
    [['MGET', `${NEAR}long`, ...keysOf('').slice(0, 300), `${FAR}long`]],
    [['KEYS', 'key:*']],
    // A job of few steps often ends before a push arrives. These have many, at little cost.
    ...times(4, (i) => [['LRANGE', `${NEAR}digits`, i, -1]]),
  ];
  if (!hasGroups) {
    await client.ask(['FT.CREATE', 'index', 'PREFIX', 1, 'doc:', 'SCHEMA', 'n', 'NUMERIC', 'SORTABLE']);
    await client.ask(...times(DOCUMENTS, (i) => ['HSET', `doc:${i}`, 'n', i, 'body', 'text'.repeat(500)]));
    all.push(
      [['FT.SEARCH', 'index', '*', 'SORTBY', 'n', 'LIMIT', 0, DOCUMENTS]],
      [['SUNION', `${NEAR}set`, `${FAR}set`]],
    );
  }
  const questions: Question[] = [];
  for (const [i, requests] of all.entries()) {
    const isOrdered = !['HGETALL', 'SMEMBERS', 'SUNION', 'KEYS'].includes(requests[0]?.[0] as string);
    questions.push({ requests, replies: await client.ask(...requests), isOrdered, usesData: i >= withoutData.length });
  }
  return questions;
}
