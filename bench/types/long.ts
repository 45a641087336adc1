/** How long other clients' GETs wait while one client runs long commands in a loop. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Generator } from '../server/generator/client.js';
import { call, type Expected } from '../support/drive.js';
import { countText, type Unit } from '../support/format.js';
import { rotated } from '../support/rounds.js';
import { type RunningServer, withServers } from '../support/servers.js';
import { type Context, selected } from './context.js';
import { VALUE } from './data.js';
import { orderedCommands, unorderedCommands } from './long-commands.js';

const STRINGS = { keys: { prefix: 'key:', count: 10_000 }, valueBytes: VALUE.length };
/** Minimum duration of a phase. The loop always ends after a whole cycle. */
const PHASE_MS = 1500;

interface Loop {
  readonly part: 'long' | 'ordered-long';
  readonly group: string;
  readonly cycle: readonly { readonly name: string; readonly args: string; readonly reply: Expected }[];
}

export async function measureLong(context: Context, part: Loop['part']): Promise<void> {
  const size = 2 * Math.ceil(context.options.elements / 2);
  const commands = selected(context, part === 'long' ? unorderedCommands(size) : orderedCommands(size));
  if (commands.length === 0) return;
  const names = commands.map(({ name }) => name).join(', ');
  const group = `5,000 GETs per second from 50 connections, beside ${names} over ${countText(size, 'element')}`;
  const loop = { part, group, cycle: commands.map((command) => ({ ...command, reply: command.reply() })) };
  const rounds = part === 'long' ? context.options.rounds : Math.min(context.options.rounds, 3);
  // A separate process, so that reading the long replies does not delay the GETs.
  const generator = new Generator();
  await withServers(context.contestants, async (servers) => {
    for (const server of servers) {
      await generator.run({ kind: 'fill', port: server.port, ...STRINGS, options: [] });
    }
    for (const { fill } of commands) await Promise.all(servers.map(fill));
    for (let round = 0; round < rounds; round++) {
      for (const server of rotated(servers, round)) await measure(context, generator, server, loop, round);
    }
  }).finally(() => generator.close());
}

async function measure(
  { options, metrics }: Context,
  generator: Generator,
  server: RunningServer,
  { part, group, cycle }: Loop,
  round: number,
): Promise<void> {
  const { port, pid, name } = server;
  const ms = options.smoke ? 100 : PHASE_MS;
  for (const phase of ['idle', 'loop']) {
    const add = (id: string, label: string, unit: Unit, value: number | undefined): void =>
      metrics.add({ id: `${part}/${phase}/${id}`, group, label: `${phase}: ${label}`, unit }, name, round, value);
    const gets = generator.start({ kind: 'paced-gets', port, pid, ...STRINGS, connections: 50, rate: 100 });
    await sleep(ms / 10);
    gets.reset();
    if (phase === 'idle') await sleep(ms);
    else {
      const until = performance.now() + ms;
      do {
        for (const { name: command, args, reply } of cycle) {
          add(command, `the last ${command}`, 'ms', (await call(server, `${command} ${args}`, reply)).seconds * 1000);
        }
      } while (performance.now() < until);
    }
    const { latency, own } = await gets.stop();
    add('p50', 'GET p50', 'us', latency?.p50);
    add('p999', 'GET p99.9', 'us', latency?.p999);
    add('generator-stall', 'GET generator stalls, p99', 'ms', own.stallP99Ms);
  }
}
