/** TTLs keep their duration when a wrong wall clock is corrected. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Cluster } from '../../support/cluster/cluster.js';
import { RawClient } from '../../support/raw-client.js';
import { startServer } from '../../support/server-process.js';
import { SystemClock } from '../../support/system-clock.js';
import { waitFor } from '../../support/wait.js';

const HOUR_MS = 3_600_000;
/** Longer than any test, much shorter than an hour. */
const SPAN_MS = 1_000_000;

function clockAhead(ms: number): SystemClock {
  const clock = new SystemClock(ms);
  onTestFinished(() => clock.remove());
  return clock;
}

/** The difference between the server's TIME and the real time, in ms. */
async function errorOf(client: RawClient): Promise<number> {
  const [seconds] = (await client.call('TIME')) as string[];
  return Math.abs(Number(seconds) * 1000 - Date.now());
}

/** Checks that relative TTLs keep their duration and absolute expiries follow the real time. */
async function expectRightTimes(client: RawClient): Promise<void> {
  await waitFor(async () => (await errorOf(client)) < SPAN_MS / 10);
  expect(await client.call('SET', 'lock', 'me', 'NX', 'PX', 500)).toBe('OK');
  await waitFor(async () => (await client.call('SET', 'lock', 'you', 'NX')) === 'OK');
  expect(await client.call('DEL', 'lock')).toBe(1);

  await client.call('SET', 'span', 1, 'PX', SPAN_MS);
  expect(await client.call('PTTL', 'span')).toSatisfy(isSpan);
  const until = Date.now() + SPAN_MS;
  await client.call('SET', 'moment', 1, 'PXAT', until);
  expect(await client.call('PTTL', 'moment')).toSatisfy(isSpan);
  expect(await client.call('PEXPIRETIME', 'moment')).toBe(until);
  await client.call('HSETEX', 'hash', 'PXAT', until, 'FIELDS', 1, 'field', 1);
  expect(await client.call('HPTTL', 'hash', 'FIELDS', 1, 'field')).toEqual([expect.toSatisfy(isSpan)]);
  expect(await client.call('HPEXPIRETIME', 'hash', 'FIELDS', 1, 'field')).toEqual([until]);
}

function isSpan(ms: unknown): boolean {
  return typeof ms === 'number' && ms > SPAN_MS / 2 && ms <= SPAN_MS + 1000;
}

describe.each(['no', 'yes'])('with appendonly %s', (appendonly) => {
  it('TTLs survive setting the clock back an hour, and a restart', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'ringshard-'));
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
    const clock = clockAhead(HOUR_MS);
    const start = async () => {
      const server = await startServer({ appendonly, dir, save: '3600 1', 'log-segment-size': '4mb' }, clock);
      onTestFinished(() => server.kill());
      return { server, client: await RawClient.open(server.port) };
    };
    const first = await start();
    await first.client.call('SET', 'early', 1, 'PX', SPAN_MS);
    clock.set(0);
    await expectRightTimes(first.client);
    expect(await first.client.call('PTTL', 'early')).toSatisfy(isSpan);
    first.server.signal('SIGTERM');
    await first.server.exited;

    const second = await start();
    expect(await second.client.call('PTTL', 'early')).toSatisfy(isSpan);
    expect(await second.client.call('PTTL', 'moment')).toSatisfy(isSpan);
    await expectRightTimes(second.client);
  });
});

it('a forward clock jump expires keys but does not time out clients', async () => {
  const clock = clockAhead(0);
  const server = await startServer({ timeout: SPAN_MS / 1000 }, clock);
  onTestFinished(() => server.kill());
  const quiet = await RawClient.open(server.port);
  await quiet.call('SET', 'span', 1, 'PX', SPAN_MS);
  clock.set(HOUR_MS);
  const client = await RawClient.open(server.port);
  // The idle check runs as soon as the server sees the new time.
  await waitFor(async () => (await errorOf(client)) > SPAN_MS);
  expect(await quiet.call('EXISTS', 'span')).toBe(0);
});

it("cluster nodes follow the leader's time regardless of their own clocks", async () => {
  const cluster = await Cluster.make(3, { shards: 1, 'cluster-write-timeout': 20_000 }, false);
  onTestFinished(() => cluster.end());
  const clocks = cluster.nodes.map((node, i) => {
    const clock = clockAhead([0, -HOUR_MS, HOUR_MS][i] as number);
    node.env = clock.env;
    return clock;
  });
  for (const node of cluster.nodes) node.start();
  await Promise.all(cluster.nodes.map((node) => node.ready()));
  await cluster.settle();

  const expectRightSpans = async () => {
    const leader = await (await cluster.leader()).open();
    await leader.call('SET', 'span', 1, 'PX', SPAN_MS);
    await leader.call('SET', 'lock', 1, 'PX', 500);
    for (const node of cluster.nodes.filter(({ isRunning }) => isRunning)) {
      const client = await node.open();
      await client.call('READONLY');
      await waitFor(async () => isSpan(await client.call('PTTL', 'span')));
      await waitFor(async () => (await client.call('PTTL', 'lock')) === -2 && (await client.call('DBSIZE')) === 1);
      client.close();
    }
    leader.close();
  };
  await expectRightSpans();
  for (const clock of clocks) clock.set(0);
  const leader = await (await cluster.leader()).open();
  // Wait for a slow clock to jump forward: keys written before the jump would expire an hour early.
  await waitFor(async () => (await errorOf(leader)) < SPAN_MS / 10);
  leader.close();
  await expectRightSpans();
  await (await cluster.leader()).kill();
  await expectRightSpans();
});
