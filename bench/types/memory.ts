/** Memory of hashes and sets, from the growth of a fresh server when filled. */
import { setTimeout as sleep } from 'node:timers/promises';
import { countText } from '../support/format.js';
import { residentBytes } from '../support/process-stats.js';
import { valueText } from '../support/requests.js';
import { type RunningServer, withServer } from '../support/servers.js';
import { type Context, infoNumber } from './context.js';
import { type Collections, OK, SMALL, store, VALUE } from './data.js';
import { call } from './drive.js';

/** Time for allocators and garbage collectors to settle. */
const SETTLE_MS = 700;
const WARM_TIMES = 200;

export async function measureMemory(context: Context): Promise<void> {
  const { elements } = context.options;
  const large = { prefix: 'key:', keys: 1, size: elements, nameBytes: 16 };
  const cases: Record<string, Collections> = {
    hash: { ...large, value: VALUE },
    set: large,
    'small-hashes': {
      prefix: 'key:',
      keys: Math.ceil(elements / SMALL),
      size: SMALL,
      nameBytes: 8,
      value: valueText(20),
    },
  };
  for (const [name, data] of Object.entries(cases)) {
    for (const command of context.contestants)
      await withServer(command, (server) => measure(context, server, name, data));
  }
}

async function measure(
  { options, metrics }: Context,
  server: RunningServer,
  name: string,
  data: Collections,
): Promise<void> {
  const { keys, size, nameBytes, value } = data;
  const read = async () => {
    await sleep(options.smoke ? 0 : SETTLE_MS);
    return {
      used_memory: await infoNumber(server, 'memory', 'used_memory'),
      resident: residentBytes(server.pid) ?? Number.NaN,
    };
  };
  // Rewrite a small sample, so that the first reading includes compiled code and buffers.
  const sample = { ...data, keys: Math.min(keys, 100), size: Math.min(size, 1000) };
  for (let i = 0; i < (options.smoke ? 2 : WARM_TIMES); i++) await store(server, sample, i === 0 ? 'new' : 'existing');
  await call(server, 'FLUSHALL', OK);
  const before = await read();
  await store(server, data);
  const after = await read();
  const content =
    value === undefined
      ? `${countText(size, 'member')} (${nameBytes} B)`
      : `${countText(size, 'field')} (${nameBytes} + ${value.length} B)`;
  for (const quantity of ['resident', 'used_memory'] as const) {
    const label = `${countText(keys, 'key')} of ${content}, ${quantity}`;
    const metric = { id: `memory/${name}/${quantity}`, group: 'Memory growth', label, unit: 'bytes' } as const;
    metrics.add(metric, server.name, 0, after[quantity] - before[quantity]);
  }
}
