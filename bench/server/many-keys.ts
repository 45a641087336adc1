/** Multi-key commands: the time per key, and other clients' GET latency meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, withServers } from '../support/servers.js';
import { type Context, commandOf, isWanted } from './context.js';
import { fill, KEY_PREFIX } from './fill.js';
import type { ManyKeys, Outcome } from './generator/messages.js';

const SECTION = 'many-keys';
const VALUE_BYTES = 64;
const COMMANDS = ['MGET', 'MSET', 'EXISTS', 'DEL'] as const;
/** Keys per command, as fractions of `--keys`. */
const FRACTIONS = [0.001, 0.1, 0.5] as const;
/** The fraction used while GET latency is measured. */
const BACKGROUND_FRACTION = 0.1;
const CONNECTIONS = 10;
/** GETs per second per connection. */
const RATE = 500;
/** 8000 GETs, of which the eighth slowest is the p99.9. */
const WATCH_MS = 1600;
const SETTLE_MS = 200;
const LOOP_MS = 500;
/** Prefix of the GETs' keys, which the multi-key commands do not touch. */
const OTHERS = 'oth:';

export async function measureManyKeys(context: Context): Promise<void> {
  const timesKeys = isWanted(context, `${SECTION}/per-key`);
  const timesOthers = isWanted(context, `${SECTION}/others`);
  if (!timesKeys && !timesOthers) return;
  const { keys: count, rounds } = context.options;
  const commands = context.servers.map((server) => commandOf(server, '3gb'));
  // Each server has a twin for the control.
  await withServers(timesOthers ? [...commands, ...commands] : commands, async (all) => {
    const servers = all.slice(0, commands.length);
    printProgress(`many keys: filling ${all.length} servers with ${count} keys\n`);
    for (const server of all) {
      await fill(context, server, { prefix: KEY_PREFIX, count }, VALUE_BYTES);
      await fill(context, server, { prefix: OTHERS, count: count * BACKGROUND_FRACTION }, VALUE_BYTES);
      for (const command of COMMANDS) await loop(context, server, command, count * BACKGROUND_FRACTION);
    }
    for (let round = 0; round < rounds; round++) {
      printProgress(`  round ${round + 1}`);
      for (const server of rotated(servers, round)) {
        const twin = all[commands.length + servers.indexOf(server)] as RunningServer;
        await context.metrics.attempt(`${SECTION}, ${server.name}`, async () => {
          if (timesKeys) await measurePerKey(context, server, round);
          if (timesOthers) await measureOthers(context, server, twin, round);
        });
        printProgress('.');
      }
      printProgress('\n');
    }
  });
}

async function measurePerKey(context: Context, server: RunningServer, round: number): Promise<void> {
  const group = 'Sequential multi-key commands: time per key';
  for (const command of COMMANDS) {
    for (const part of FRACTIONS) {
      const count = Math.round(context.options.keys * part);
      const { latency } = await loop(context, server, command, count);
      const id = `${SECTION}/${command.toLowerCase()}/${count}`;
      const label = `${command} of ${count.toLocaleString('en-US')} keys`;
      context.metrics.add(
        { id, group, label, unit: 'ns' },
        server.name,
        round,
        latency && (latency.p50 * 1000) / count,
      );
    }
  }
}

/** In the control the loop runs against the twin, so the server's clients share only the cores with it. */
async function measureOthers(context: Context, server: RunningServer, twin: RunningServer, round: number) {
  const count = Math.round(context.options.keys * BACKGROUND_FRACTION).toLocaleString('en-US');
  const main = `GET p99.9 from ${CONNECTIONS} connections while another client runs a command over ${count} other keys in a loop`;
  const add = (part: string, group: string, label: string, unit: 'us' | 'times', value: number | undefined) => {
    const id = `${SECTION}/others/${part}${label.toLowerCase()}`;
    context.metrics.add({ id, group, label, unit }, server.name, round, value);
  };
  const p999 = async (command?: ManyKeys['command'], loaded = server) =>
    (await others(context, server, command, loaded)).latency?.p999;
  const idle = await p999();
  add('', main, 'none', 'us', idle);
  for (const command of COMMANDS) {
    const beside = await p999(command);
    const control = await p999(command, twin);
    const ratioTo = (other: number | undefined) => beside && other && beside / other;
    add('', main, command, 'us', beside);
    add('control/', 'Control: the same, with the loop on a second server', command, 'us', control);
    add('to-idle/', 'Ratio of that p99.9 to the one without a loop', command, 'times', ratioTo(idle));
    add('to-control/', 'Ratio of that p99.9 to the control', command, 'times', ratioTo(control));
  }
}

function jobOf({ port }: RunningServer, command: ManyKeys['command'], count: number): ManyKeys {
  return { kind: 'many-keys', port, command, keys: { prefix: KEY_PREFIX, count }, valueBytes: VALUE_BYTES };
}

function wait({ options }: Context, ms: number): Promise<void> {
  return sleep(options.smoke ? ms / 20 : ms);
}

async function loop(context: Context, server: RunningServer, command: ManyKeys['command'], count: number) {
  const run = context.generator.start(jobOf(server, command, count));
  await wait(context, LOOP_MS);
  return run.stop();
}

/** Measures GETs on `server` while `command` loops on `loaded`. */
async function others(
  context: Context,
  server: RunningServer,
  command: ManyKeys['command'] | undefined,
  loaded: RunningServer,
): Promise<Outcome> {
  const { keys: all } = context.options;
  const { port, pid } = server;
  const count = all * BACKGROUND_FRACTION;
  const long = command === undefined ? undefined : context.background.start(jobOf(loaded, command, count));
  const keys = { prefix: OTHERS, count };
  const gets = context.generator.start({
    kind: 'paced-gets',
    port,
    pid,
    keys,
    valueBytes: VALUE_BYTES,
    connections: CONNECTIONS,
    rate: RATE,
  });
  await wait(context, SETTLE_MS);
  gets.reset();
  await wait(context, WATCH_MS);
  const seen = await gets.stop();
  await long?.stop();
  return seen;
}
