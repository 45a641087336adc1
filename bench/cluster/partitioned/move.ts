/** Moves one node's keys to another in a cluster of three, under a steady load. The peers do the same by resharding. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { RedisPeer } from '../../../test/support/installed.js';
import { sleep, waitFor } from '../../../test/support/wait.js';
import { type LoadResult, runLoad } from '../../support/load.js';
import type { Metrics } from '../../support/metrics.js';
import { withClient } from '../../support/resp-client.js';
import { type RunningServer, redisCommand, withServers } from '../../support/servers.js';
import type { Options } from '../options.js';
import { Fleet, LIMIT_MS } from './fleet.js';

/**
 * Requests per second, half of them writes. The load is open, so a pause counts for every request that it delays. At
 * 5000, single synced writes on three nodes and the generator fill two cores before any move.
 */
const RATE = 1000;
const WARM_UP_MS = 1000;
/** The disk gets as long as this many rounds to free the files that a compaction has deleted. */
const CALM_ROUNDS = 3;

/** The preload sets off compactions. They would raise the latency before the move, and so flatter it. */
async function waitForCalm(servers: readonly RunningServer[], pauseMs: number): Promise<void> {
  const isCalm = ({ port }: RunningServer): Promise<boolean> =>
    withClient(port, async (one) => /aof_rewrite_in_progress:0/.test(String(await one.send('INFO', 'persistence'))));
  await waitFor(async () => (await Promise.all(servers.map(isCalm))).every(Boolean), LIMIT_MS);
  await sleep(pauseMs);
}

/** `move` resolves to the milliseconds for which the server says that it has held requests, if it does. */
async function moveUnderLoad(
  { movedKeys, seconds }: Options,
  metrics: Metrics,
  name: string,
  servers: readonly RunningServer[],
  move: () => Promise<number | undefined>,
): Promise<void> {
  const { port, pid } = servers[0] as RunningServer;
  const data = [`redis+cluster://127.0.0.1:${port}`, '-r', `${3 * movedKeys}`, '-d', '64'];
  await runLoad([...data, '--preload', '-n', '100'], pid);
  await waitForCalm(servers, CALM_ROUNDS * 1000 * seconds);
  const steady = [...data, '--ratio', '1:1', '--rate', `${RATE}`, '-c', '30', '--warmup', `${WARM_UP_MS}ms`];
  const { result: before } = await runLoad([...steady, '--duration', `${5 * seconds}s`], pid);
  const end = new AbortController();
  const running = runLoad([...steady, '--duration', '1h'], pid, end.signal, { countsErrors: true });
  running.catch(() => {});
  await sleep(1.5 * WARM_UP_MS);
  const began = performance.now();
  const heldMs = await move().finally(() => setTimeout(() => end.abort(), WARM_UP_MS / 2));
  const ms = performance.now() - began;
  const { result: during } = await running;
  const group = `Moving ${movedKeys.toLocaleString('en-US')} keys of 64 B under ${RATE} requests per second`;
  const add = (id: string, label: string, unit: 's' | 'us' | 'count' | 'times', value: number | undefined) =>
    metrics.add({ id: `move/${id}`, group, label, unit, better: 'less' }, name, 0, value);
  const p99 = ({ totals }: LoadResult) => totals.latency.p99 ?? Number.NaN;
  add('time', 'time', 's', ms / 1000);
  add('errors', 'errors that clients saw', 'count', during.totals.failed);
  add('p99-before', 'p99 before', 'us', p99(before));
  add('p99', 'p99 meanwhile', 'us', p99(during));
  add('p99-rise', 'p99 against before', 'times', p99(during) / p99(before));
  add('longest-before', 'longest wait before', 'us', before.totals.latency.max);
  add('longest', 'longest wait meanwhile', 'us', during.totals.latency.max);
  if (heldMs !== undefined) add('held', 'from close to finish, as the source reports it', 'us', 1000 * heldMs);
}

export function measureMove(options: Options, metrics: Metrics): Promise<void> {
  return Fleet.with(3, [], async (fleet) => {
    await fleet.spread();
    for (const { port } of fleet.nodes)
      await withClient(port, (one) => one.send('CONFIG', 'SET', 'cluster-balance', 'no'));
    const { groups, group: own } = await fleet.status();
    const [source, target] = [groups.find(({ id }) => id === own), groups.find(({ id }) => id !== own)];
    await moveUnderLoad(options, metrics, 'groups', fleet.nodes, async () => {
      await withClient(fleet.port, (client) =>
        client.integer('GROUP', 'MOVE', target?.id ?? '', ...(source?.bins ?? [])),
      );
      await fleet.until(({ moves }) => moves.every(({ endMs }) => endMs !== 0));
      const { error, heldMs } = (await fleet.status()).moves.at(-1) ?? {};
      if (error !== '') throw new Error(`the move has failed: ${error}`);
      return heldMs;
    });
  });
}

/** The peer syncs its log once a second here, which is its usual setting and favours it. */
export function measureReshard(peer: RedisPeer, options: Options, metrics: Metrics): Promise<void> {
  const command = redisCommand(peer, ['--cluster-enabled', 'yes', '--cluster-port', '{port2}', '--appendonly', 'yes']);
  const cli = (...args: string[]) =>
    promisify(execFile)('redis-cli', ['--cluster', ...args, '--cluster-yes'], {
      maxBuffer: 2 ** 28,
      timeout: LIMIT_MS,
    });
  return withServers([command, command, command], async (servers) => {
    const addresses = servers.map(({ port }) => `127.0.0.1:${port}`);
    const askAll = (word: string) =>
      Promise.all(
        servers.map(({ port }) => withClient(port, async (client) => String(await client.send('CLUSTER', word)))),
      );
    await cli('create', ...addresses);
    await waitFor(async () => (await askAll('INFO')).every((text) => text.includes('cluster_state:ok')), LIMIT_MS);
    const [from = '', to = ''] = await askAll('MYID');
    await moveUnderLoad(options, metrics, peer.name, servers, async () => {
      await cli(
        'reshard',
        addresses[0] as string,
        '--cluster-from',
        from,
        '--cluster-to',
        to,
        '--cluster-slots',
        '5461',
      );
      return undefined;
    });
  });
}
