/** How long other clients' GETs wait while one client runs HGETALL, SMEMBERS and SUNIONSTORE in a loop. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Generator } from '../server/generator/client.js';
import { countText, type Unit } from '../support/format.js';
import { bulkReplyBytes } from '../support/requests.js';
import { rotated } from '../support/rounds.js';
import { type RunningServer, withServers } from '../support/servers.js';
import type { Context } from './context.js';
import { store, VALUE, VALUE_REPLY } from './data.js';
import { call, type Expected } from './drive.js';

const STRINGS = { keys: { prefix: 'key:', count: 10_000 }, valueBytes: VALUE.length };
const NAME_BYTES = 16;
/** Minimum duration of a phase. The loop always ends after a whole cycle. */
const PHASE_MS = 1500;

export async function measureLong(context: Context): Promise<void> {
  const half = Math.ceil(context.options.elements / 2);
  const one = { keys: 1, size: 2 * half, nameBytes: NAME_BYTES };
  // A separate process, so that reading the long replies does not delay the GETs.
  const generator = new Generator();
  await withServers(context.contestants, async (servers) => {
    for (const server of servers) {
      await generator.run({ kind: 'fill', port: server.port, ...STRINGS, options: [] });
      await store(server, { ...one, prefix: 'hash:', value: VALUE });
      await store(server, { ...one, prefix: 'set:' });
      await store(server, { ...one, prefix: 'low:', size: half });
      await store(server, { ...one, prefix: 'high:', size: half, first: half });
    }
    for (let round = 0; round < context.options.rounds; round++) {
      for (const server of rotated(servers, round)) await measure(context, generator, server, one.size, round);
    }
  }).finally(() => generator.close());
}

function cycleOf(size: number): Record<string, Expected> {
  const names = size * bulkReplyBytes(NAME_BYTES);
  return {
    'HGETALL hash:0': { type: '*', bytes: `*${2 * size}\r\n`.length + names + size * VALUE_REPLY.length },
    'SMEMBERS set:0': { type: '*', bytes: `*${size}\r\n`.length + names },
    'SUNIONSTORE union low:0 high:0': `:${size}\r\n`,
  };
}

async function measure(
  { options, metrics }: Context,
  generator: Generator,
  server: RunningServer,
  size: number,
  round: number,
): Promise<void> {
  const { port, pid, name } = server;
  const ms = options.smoke ? 100 : PHASE_MS;
  const group = `5,000 GETs per second from 50 connections, beside commands over ${countText(size, 'element')}`;
  for (const phase of ['idle', 'loop']) {
    const add = (id: string, label: string, unit: Unit, value: number | undefined): void =>
      metrics.add({ id: `long/${phase}/${id}`, group, label: `${phase}: ${label}`, unit }, name, round, value);
    const gets = generator.start({ kind: 'paced-gets', port, pid, ...STRINGS, connections: 50, rate: 100 });
    await sleep(ms / 10);
    gets.reset();
    if (phase === 'idle') await sleep(ms);
    else {
      const until = performance.now() + ms;
      do {
        for (const [line, reply] of Object.entries(cycleOf(size))) {
          const command = line.split(' ')[0] as string;
          add(command, `the last ${command}`, 'ms', (await call(server, line, reply)).seconds * 1000);
        }
      } while (performance.now() < until);
    }
    const { latency, own } = await gets.stop();
    add('p50', 'GET p50', 'us', latency?.p50);
    add('p999', 'GET p99.9', 'us', latency?.p999);
    add('generator-stall', 'GET generator stalls, p99', 'ms', own.stallP99Ms);
  }
}
