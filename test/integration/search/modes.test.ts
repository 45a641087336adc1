/** What searches do beyond finding documents, which test/fuzz/search checks in every mode. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { ask, Groups, tagIn } from '../../support/groups.js';
import { useHttpServer } from '../../support/http-server.js';
import { plain, RawClient, request } from '../../support/raw-client.js';

const CREATE = 'FT.CREATE i SCHEMA n NUMERIC'.split(' ');
const COUNT = 'FT.SEARCH i * LIMIT 0 0'.split(' ');

describe('one server', () => {
  const http = useHttpServer({ shards: 2, busyReplyThreshold: 10, slowlogLogSlowerThan: 0 });

  it('searches for HTTP and the embedded client, and has the search in its slow log', async () => {
    const client = http().server.client();
    await client.call(...CREATE);
    await client.call('HSET', 'a', 'n', 1);
    const { body } = await http().json('POST', '/v1/commands', ['FT.SEARCH', 'i', '@n:[1 1]']);
    expect(JSON.stringify(body)).toMatch(/"a".*"n".*"1"/);
    expect(((await client.call(...COUNT)) as Map<string, unknown>).get('total_results')).toBe(1);
    expect(await client.call('SLOWLOG', 'GET', 1)).toEqual([expect.arrayContaining([COUNT])]);
  });

  it('answers BUSY while a script that has searched goes on', async () => {
    const [script, other] = await Promise.all([0, 1].map(() => RawClient.open(http().server.port)));
    onTestFinished(() => [script, other].forEach((client) => void client?.close()));
    const ended = script?.call('EVAL', "redis.call('FT.SEARCH', 'i', '*') while true do end", 0);
    await expect.poll(() => other?.callWith(COUNT)).toMatch(/^-BUSY/);
    await other?.call('SCRIPT', 'KILL');
    await ended;
    expect(await other?.callWith(COUNT)).toEqual([1]);
  });
});

it('covers all groups for any client, outside the log, or fails', async () => {
  const cluster = await Groups.start(2, { isUnspread: true, options: { shards: 2 } });
  onTestFinished(() => cluster.end());
  const [first, second] = await Promise.all([cluster.leader(0), cluster.leader(1)]);
  const [client, aware] = await Promise.all([first.open(), first.open()]);
  onTestFinished(() => [client, aware].forEach((one) => void one.close()));
  await aware.call('CLUSTER', 'SLOTS');
  const inUnits = async (): Promise<unknown[]> => {
    aware.send(Buffer.concat([request('MULTI'), request(...COUNT), request('EXEC')]));
    const [queued] = plain((await aware.replies(3))[2]) as unknown[];
    return [queued, await aware.call('EVAL', 'return redis.pcall(unpack(ARGV))', 0, ...COUNT)];
  };
  await client.callWith(CREATE);
  // A flush leaves the definitions of a group without keys as they were.
  await client.call('FLUSHDB');
  await expect(ask(second, ...COUNT)).rejects.toThrow('i: no such index');
  await client.callWith(CREATE);
  for (const bin of [0, 1, 2]) await client.call('HSET', tagIn(bin), 'n', bin);
  expect([await ask(second, ...COUNT), ...(await inUnits())]).toEqual([[3], [3], [3]]);

  await cluster.move(0, 1, [1]);
  const refusal = '-ERR a transaction or script cannot search an index that has keys in other groups';
  expect(await inUnits()).toEqual([refusal, refusal]);
  const before = (await first.raftInfo())?.commit as number;
  for (let i = 0; i < 100; i++) expect(await aware.callWith(COUNT)).toEqual([3]);
  expect((await first.raftInfo())?.commit).toBeLessThan(before + 100);

  // BM25 prefers the short document, although the other has the word twice.
  await client.callWith('FT.CREATE words SCHEMA t TEXT'.split(' '));
  for (const [bin, text] of ['cat', 'cat cat b c d e f g h i j k'].entries())
    await client.call('HSET', tagIn(bin), 't', text);
  expect(await client.call('FT.SEARCH', 'words', 'cat', 'NOCONTENT')).toEqual([2, tagIn(0), tagIn(1)]);

  await second.kill();
  expect(await client.callWith(COUNT)).toMatch(/^-CLUSTERDOWN group/);
});
