/** Memory of each type, from the growth of a fresh server when filled. */
import { setTimeout as sleep } from 'node:timers/promises';
import { infoNumber } from '../support/contestants.js';
import { batchesOf, drive } from '../support/drive.js';
import { countText } from '../support/format.js';
import { residentBytes } from '../support/process-stats.js';
import { valueText } from '../support/requests.js';
import { type RunningServer, withServer } from '../support/servers.js';
import { type Context, selected } from './context.js';
import { FILL_CONNECTIONS, OK, SMALL, store, VALUE } from './data.js';
import type { WorkloadName } from './options.js';
import { makePending, type Shape, storeLists, storeSortedSets, storeStreams } from './ordered-data.js';

/** Time for allocators and garbage collectors to settle. */
const SETTLE_MS = 700;
const WARM_FILLS = 200;
const WARM_REQUESTS = 100_000;

type Store = (server: RunningServer, shape: Shape) => Promise<void>;

interface Case extends Shape {
  readonly name: WorkloadName;
  /** Describes the elements. */
  readonly content: string;
  /** Stores what belongs in the first reading. */
  readonly prepare?: Store;
  readonly fill: Store;
}

const storeExpiring: Store = (server, { prefix, keys }) => {
  const sets = batchesOf(keys, 100, (i) => ['SET', prefix + i, VALUE, 'EX', '100000']);
  return drive(server, sets, OK, FILL_CONNECTIONS);
};

function casesOf(elements: number): Record<'memory' | 'ordered-memory', Case[]> {
  const large = { prefix: 'key:', keys: 1, size: elements };
  const tenth = Math.ceil(elements / SMALL);
  const storing =
    (element: { nameBytes: number; value?: string }): Store =>
    (server, shape) =>
      store(server, { ...shape, ...element });
  return {
    memory: [
      { ...large, name: 'hash', content: 'fields (16 + 64 B)', fill: storing({ nameBytes: 16, value: VALUE }) },
      { ...large, name: 'set', content: 'members (16 B)', fill: storing({ nameBytes: 16 }) },
      {
        ...large,
        name: 'small-hashes',
        keys: tenth,
        size: SMALL,
        content: 'fields (8 + 20 B)',
        fill: storing({ nameBytes: 8, value: valueText(20) }),
      },
      { ...large, name: 'expiring', keys: elements, size: 1, content: 'string (64 B) with a TTL', fill: storeExpiring },
    ],
    'ordered-memory': [
      { ...large, name: 'zset', content: 'members with scores (16 B)', fill: storeSortedSets },
      { ...large, name: 'list', content: 'list elements (16 B)', fill: storeLists },
      { ...large, name: 'stream', content: 'entries (values of 8 and 16 B)', fill: storeStreams },
      { ...large, name: 'pending', size: tenth, content: 'pending entries', prepare: storeStreams, fill: makePending },
    ],
  };
}

export async function measureMemory(context: Context, part: 'memory' | 'ordered-memory'): Promise<void> {
  for (const data of selected(context, casesOf(context.options.elements)[part])) {
    for (const command of context.contestants) await withServer(command, (server) => measure(context, server, data));
  }
}

/** Brings fixed costs into the first reading. It holds at most 1,000 elements, as the fill reuses their pages. */
async function warmUp(server: RunningServer, data: Case, isSmoke: boolean): Promise<void> {
  // Compiled code and buffers.
  const sample = { prefix: 'sample:', keys: Math.min(data.keys, 100), size: Math.min(data.size, 1000) };
  const removal = [...batchesOf(sample.keys, sample.keys, (i) => ['DEL', sample.prefix + i])];
  for (let i = 0; i < (isSmoke ? 2 : WARM_FILLS); i++) {
    await data.prepare?.(server, sample);
    await data.fill(server, sample);
    await drive(server, removal, ':1\r\n', 1);
  }
  // V8's young generation becomes resident as garbage passes through it, and the server makes garbage per batch.
  const misses = batchesOf(isSmoke ? 20 : WARM_REQUESTS, 1, (i) => ['GET', `missing:${i}`]);
  await drive(server, misses, '$-1\r\n', FILL_CONNECTIONS);
}

async function measure({ options, metrics }: Context, server: RunningServer, data: Case): Promise<void> {
  const { name, keys, size, content } = data;
  const read = async () => {
    await sleep(options.smoke ? 0 : SETTLE_MS);
    return {
      used_memory: await infoNumber(server, 'memory', 'used_memory'),
      resident: residentBytes(server.pid) ?? Number.NaN,
    };
  };
  await warmUp(server, data, options.smoke);
  await data.prepare?.(server, data);
  const before = await read();
  await data.fill(server, data);
  const after = await read();
  for (const quantity of ['resident', 'used_memory'] as const) {
    const label = `${countText(keys, 'key')} of ${size.toLocaleString('en-US')} ${content}, ${quantity}`;
    const metric = { id: `memory/${name}/${quantity}`, group: 'Memory growth', label, unit: 'bytes' } as const;
    metrics.add(metric, server.name, 0, after[quantity] - before[quantity]);
  }
}
