/** A client's forwarded requests do not wait for one another: the last of a pipeline runs before any reply has returned. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterNode } from '../../support/cluster/node.js';
import { Diskless } from '../../support/diskless.js';
import { ask, Groups, statusOf, tagIn } from '../../support/groups.js';
import { plain, request, type Word } from '../../support/raw-client.js';
import { TextClient } from '../../support/text-client.js';
import { waitFor } from '../../support/wait.js';
import { LONG } from './support.js';

/** A suspended node is not given up during a test. */
const OPTIONS = { 'cluster-cross-slot': 'split', 'cluster-write-timeout': 60_000, 'cluster-tick': 500 };
const PAGE = 'x'.repeat(40_000);
const ROUNDS = 10;

const KINDS: Record<string, (near: string, far: string) => Word[][]> = {
  MGET: (near, far) => [['MGET', near, far]],
  'MSET, MGET and DEL': (near, far) => [
    ['MSET', near, 1, far, 1],
    ['MGET', near, far],
    ['DEL', near, far],
  ],
  'a split series': (...keys) => [
    ['MULTI'],
    ...[1, 2, 3].flatMap((i) => keys.map((key) => ['SET', `${key}${i}`, 1])),
    ['EXEC'],
  ],
  'a long SET': (near, far) => [
    ['SET', far, PAGE],
    ['SET', near, PAGE],
  ],
  invalidations: (_, far) => [
    ['CACHE.INVALIDATE', 'a'],
    ['CACHE.INVALIDATE', 'b'],
    ['CACHE.SET', far, 1, 'TAGS', 'c'],
  ],
  transactions: (...keys) => keys.flatMap((key) => [['MULTI'], ['SET', key, 1], ['EXEC'], ['GET', key]]),
  scripts: (...keys) => keys.map((key) => ['EVAL', "return redis.call('SET', KEYS[1], 1)", 1, key]),
};

describe.each(['memory', 'disk'])('with storage in %s', (storage) => {
  let cluster: Diskless | Groups;
  let asked: ClusterNode;
  let owner: ClusterNode;
  let [near, far, last] = ['', '', ''];

  async function keyAt(node: ClusterNode, index = 0): Promise<string> {
    const { groups, group } = await statusOf(node);
    return tagIn(groups.find(({ id }) => id === group)?.bins[index] as number);
  }

  beforeAll(async () => {
    cluster = await (storage === 'disk' ? Groups.start(2, { options: OPTIONS }) : Diskless.make(2, 1, OPTIONS));
    if (cluster instanceof Diskless) await (await cluster.heal()).settle();
    for (const node of cluster.nodes) await ask(node, 'CONFIG', 'SET', 'cluster-balance', 'no');
    [asked, owner] = cluster.nodes as [ClusterNode, ClusterNode];
    [near, far, last] = [await keyAt(asked), await keyAt(owner), await keyAt(asked, 1)];
  }, LONG.timeout);
  afterAll(() => cluster.end());

  /** `send` ends with a write of `last`. Its first run opens the links. */
  async function expectOverlap(send: () => Promise<unknown>): Promise<void> {
    const expected = await send();
    await ask(asked, 'DEL', last);
    onTestFinished(() => owner.resume());
    owner.stop();
    const replies = send();
    await waitFor(async () => (await ask(asked, 'EXISTS', last)) === 1);
    owner.resume();
    expect(await replies).toEqual(expected);
  }

  async function expectPipelineOverlap(round: Word[][]): Promise<void> {
    const client = await asked.open();
    onTestFinished(() => client.close());
    await expectOverlap(async () => {
      const all = [...Array.from({ length: ROUNDS }, () => round).flat(), ['SET', last, 1]];
      client.send(Buffer.concat(all.map((words) => request(...words))));
      return (await client.replies(all.length)).map(plain);
    });
  }

  it.each(Object.entries(KINDS))('%s', LONG, (_, kind) => expectPipelineOverlap(kind(near, far)));

  it('an MSET in a store, which takes no locks', LONG, async () => {
    const setMode = (mode: string) => ask(asked, 'CONFIG', 'SET', 'cluster-cross-slot', mode);
    await setMode('refuse');
    onTestFinished(async () => void (await setMode('split')));
    await expectPipelineOverlap([
      ['MSET', near, 1, far, 1],
      ['GET', near],
    ]);
  });

  it("memcached's long set", LONG, async () => {
    const client = await TextClient.open(asked.ports.memcached);
    onTestFinished(() => client.close());
    const set = (key: string) => `set ${key} 0 0 ${PAGE.length}\r\n${PAGE}\r\n`;
    await expectOverlap(() => client.ask(set(far).repeat(ROUNDS) + set(last), ROUNDS + 1));
  });
});
