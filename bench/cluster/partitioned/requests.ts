/** The CPU time of a request over all nodes: sent to the owner, or forwarded. Also that of an idle node. */
import { sleep } from '../../../test/support/wait.js';
import { lengthArgs, runLoad } from '../../support/load.js';
import type { Metrics } from '../../support/metrics.js';
import { totalCpuSeconds, totalWakeUps } from '../../support/process-stats.js';
import { rotated } from '../../support/rounds.js';
import { type RunningServer, withServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { Fleet, singleCommand } from './fleet.js';
import { withUnrelated } from './unrelated.js';

export const SIZES = [1, 2, 3, 4, 6] as const;
/** Divisible by every size. */
const CONNECTIONS = 48;
const KEYS = ['-r', '10000', '-d', '64'];

interface Route {
  readonly url: string;
  readonly pids: readonly number[];
}

const routeTo = ({ port, pid }: RunningServer): Route => ({ url: `redis://127.0.0.1:${port}`, pids: [pid] });
const clusterRoute = ({ port, pids }: Pick<Fleet, 'port' | 'pids'>): Route => ({
  url: `redis+cluster://127.0.0.1:${port}`,
  pids,
});

async function compare(
  options: Options,
  metrics: Metrics,
  text: { readonly id: string; readonly group: string; readonly label: string },
  routes: Readonly<Record<string, Route>>,
  workload = 'get',
): Promise<void> {
  const data = ['--workload', workload, ...KEYS];
  for (const { url, pids } of Object.values(routes)) await runLoad([url, ...data, '--preload', '-n', '100'], pids);
  for (let round = 0; round < options.rounds; round++) {
    for (const pipeline of [16, 1]) {
      const metric = { ...text, id: `${text.id}-p${pipeline}`, label: `${text.label}, pipeline ${pipeline}` };
      for (const [name, { url, pids }] of rotated(Object.entries(routes), round)) {
        const args = [url, ...data, '-c', `${CONNECTIONS}`, '-P', `${pipeline}`, ...lengthArgs(options)];
        metrics.add({ ...metric, unit: 'us' }, name, round, (await runLoad(args, pids)).serverCpuUs);
      }
    }
  }
}

/** The growth of a counter, per second and node. */
async function rateOf(
  count: typeof totalWakeUps,
  pids: readonly number[],
  seconds: number,
): Promise<number | undefined> {
  const before = count(pids);
  await sleep(1000 * seconds);
  const after = count(pids);
  return before === undefined || after === undefined ? undefined : (after - before) / seconds / pids.length;
}

export async function idlePercent(pids: readonly number[], seconds: number): Promise<number | undefined> {
  const rate = await rateOf(totalCpuSeconds, pids, seconds);
  return rate === undefined ? undefined : 100 * rate;
}

/** One cluster grows through all sizes. */
export function measureScaling(options: Options, metrics: Metrics): Promise<void> {
  const group = 'CPU per GET of a cluster client, all nodes';
  return withServer(singleCommand(), (single) =>
    Fleet.with(1, [], async (fleet) => {
      for (const size of SIZES) {
        while (fleet.nodes.length < size) await fleet.add();
        await fleet.spread();
        const groups = clusterRoute(fleet);
        const label = size === 1 ? '1 node' : `${size} nodes`;
        await compare(options, metrics, { id: `get-${size}`, group, label }, { groups, single: routeTo(single) });
        const idle = {
          id: `idle-${size}`,
          group: 'CPU of an idle node',
          label,
          unit: 'percent',
          better: 'less',
        } as const;
        const [own, peer] = await Promise.all(
          [fleet.pids, [single.pid]].map((pids) => idlePercent(pids, 3 * options.seconds)),
        );
        metrics.add(idle, 'groups', 0, own);
        metrics.add(idle, 'single', 0, peer);
      }
    }),
  );
}

/** Separates the cost of being a cluster from that of dividing one load among three processes on the same cores. */
export function measureDivision(options: Options, metrics: Metrics): Promise<void> {
  const text = { id: 'divided', group: 'CPU per GET of a cluster client, against unrelated servers', label: '3 nodes' };
  return withServer(singleCommand(), (single) =>
    withUnrelated(3, (port, pids) =>
      Fleet.with(3, [], async (fleet) => {
        await fleet.spread();
        const [groups, unrelated] = [clusterRoute(fleet), clusterRoute({ port, pids })];
        await compare(options, metrics, text, { groups, unrelated, single: routeTo(single) });
      }),
    ),
  );
}

/** With three replicas: four nodes, each with two guests, against three nodes in one group. */
export function measureGuests(options: Options, metrics: Metrics): Promise<void> {
  const group = 'CPU of four nodes with guests, against three in one group';
  return Fleet.with(3, ['--replicas', '3'], (three) =>
    Fleet.with(4, ['--replicas', '3'], async (four) => {
      await four.spread();
      const routes = { groups: clusterRoute(four), residents: clusterRoute(three) };
      for (const workload of ['get', 'set'])
        await compare(
          options,
          metrics,
          { id: `guests-${workload}`, group, label: workload.toUpperCase() },
          routes,
          workload,
        );
      const idle = { id: 'guests-idle', group, label: 'an idle node', unit: 'percent', better: 'less' } as const;
      const wakeUps = { ...idle, id: 'guests-wake-ups', label: 'its wake-ups a second', unit: 'count' } as const;
      // The last tick entry and the shards' housekeeping follow the load.
      await sleep(1000 * options.seconds);
      const seconds = 3 * options.seconds;
      await Promise.all(
        Object.entries(routes).map(async ([name, { pids }]) => {
          const [percent, rate] = await Promise.all([idlePercent(pids, seconds), rateOf(totalWakeUps, pids, seconds)]);
          metrics.add(idle, name, 0, percent);
          metrics.add(wakeUps, name, 0, rate);
        }),
      );
    }),
  );
}

/** The second node has no bins, so it forwards every request. */
export function measureForwarding(options: Options, metrics: Metrics): Promise<void> {
  const text = { id: 'forwarded', group: 'CPU per GET of a plain client, all nodes', label: 'at the wrong node' };
  return withServer(singleCommand(), (single) =>
    Fleet.with(2, ['--cluster-balance', 'no'], (fleet) => {
      const groups = { ...routeTo(fleet.nodes[1] as RunningServer), pids: fleet.pids };
      return compare(options, metrics, text, { groups, single: routeTo(single) });
    }),
  );
}
