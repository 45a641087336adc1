/** How many keys a cluster holds before its first node is full, and how long a new node takes to get its share. */
import { countText } from '../../support/format.js';
import { runLoad } from '../../support/load.js';
import type { Metrics } from '../../support/metrics.js';
import { withClient } from '../../support/resp-client.js';
import { withServer } from '../../support/servers.js';
import type { Options } from '../options.js';
import { Fleet, singleCommand } from './fleet.js';

const VALUE_BYTES = 1000;
const VALUE = 'x'.repeat(VALUE_BYTES);
/** Small, because a node with a log notices that it is full only between writes. */
const BATCH = 50;
const LIMITED = ['--maxmemory', '64mb', '--maxmemory-policy', 'noeviction'];
/** Nodes and replicas. */
const CAPACITIES = [
  [3, 1],
  [6, 1],
  [4, 3],
  [5, 3],
] as const;
/** Balanced means that every node is this close to the mean. */
const TOLERANCE = 0.1;

/** Resolves to the number of keys stored before the first OOM. */
function fill(port: number): Promise<number> {
  return withClient(port, async (client) => {
    for (let keys = 0; ; keys += BATCH) {
      const replies = await Promise.all(
        Array.from({ length: BATCH }, (_, i) => client.send('SET', `key:${keys + i}`, VALUE)),
      );
      const error = replies.find((reply) => reply instanceof Error);
      if (error?.message.startsWith('OOM')) return keys;
      if (error !== undefined) throw error;
    }
  });
}

export async function measureCapacity(_: Options, metrics: Metrics): Promise<void> {
  const alone = await withServer(singleCommand(LIMITED), ({ port }) => fill(port));
  for (const [size, copies] of CAPACITIES) {
    const text = {
      id: `capacity-${size}${copies === 1 ? '' : `-${copies}`}`,
      group: 'Keys of 1 kB until the first OOM, 64 MB a node',
      unit: 'count',
    } as const;
    const metric = { ...text, label: `${size} nodes, ${countText(copies, 'replica')}`, better: 'more' } as const;
    metrics.add(metric, 'single', 0, alone);
    const keys = await Fleet.with(size, [...LIMITED, '--replicas', `${copies}`], (fleet) =>
      fleet.spread().then(() => fill(fleet.port)),
    );
    metrics.add(metric, 'groups', 0, keys);
  }
}

export async function measureGrowth(options: Options, metrics: Metrics): Promise<void> {
  for (const replicas of [1, 3]) await grow(options, metrics, replicas);
}

function grow({ nodeMegabytes }: Options, metrics: Metrics, replicas: number): Promise<void> {
  const keys = Math.round((3 * nodeMegabytes * 1e6) / VALUE_BYTES / replicas);
  return Fleet.with(3, ['--maxmemory', `${2 * nodeMegabytes + 64}mb`, '--replicas', `${replicas}`], async (fleet) => {
    await fleet.spread();
    const data = ['-r', `${keys}`, '-d', `${VALUE_BYTES}`, '--preload', '--workload', 'get', '-n', '100'];
    await runLoad([`redis+cluster://127.0.0.1:${fleet.port}`, ...data], fleet.pids);
    const began = performance.now();
    await fleet.add();
    await fleet.until(({ groups }) => groups.every((group) => Math.abs((4 * group.keys) / keys - 1) <= TOLERANCE));
    const label = `${countText(replicas, 'replica')}: from its start until all four are within ${100 * TOLERANCE} % of the mean`;
    const group = `A fourth node joins three with ${nodeMegabytes} MB each`;
    metrics.add({ id: `growth-${replicas}`, group, label, unit: 's' }, 'groups', 0, (performance.now() - began) / 1000);
  });
}
