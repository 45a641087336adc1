/** Multi-key commands: the time per key, and other clients' GET latency meanwhile. */
import { setTimeout as sleep } from 'node:timers/promises';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, type ServerCommand, withServer, withServers } from '../support/servers.js';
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
const RATE = 200;
const SECONDS = 2;
/** Prefix of the GETs' keys, which the multi-key commands do not touch. */
const OTHERS = 'oth:';

export async function measureManyKeys(context: Context): Promise<void> {
  if (!isWanted(context, SECTION)) return;
  const { keys: count, rounds } = context.options;
  const commands = context.servers.map((server) => commandOf(server, '3gb'));
  await withServers(commands, async (servers) => {
    printProgress(`many keys: filling ${servers.length} servers with ${count} keys\n`);
    for (const server of servers) {
      await fill(context, server, { prefix: KEY_PREFIX, count }, VALUE_BYTES);
      await fill(context, server, { prefix: OTHERS, count: count * BACKGROUND_FRACTION }, VALUE_BYTES);
    }
    for (let round = 0; round < rounds; round++) {
      printProgress(`  round ${round + 1}`);
      for (const server of rotated(servers, round)) {
        await context.metrics.attempt(`${SECTION}, ${server.name}`, () => measureOne(context, server, round));
        const twin = commands[servers.indexOf(server)] as ServerCommand;
        await context.metrics.attempt(`${SECTION}, ${server.name}, control`, () =>
          withServer(twin, (second) => measureControl(context, server, second, round)),
        );
        printProgress('.');
      }
      printProgress('\n');
    }
  });
}

async function measureOne(context: Context, server: RunningServer, round: number): Promise<void> {
  const { keys: all } = context.options;
  const add = (id: string, group: string, label: string, unit: 'ns' | 'us', value: number | undefined) =>
    context.metrics.add({ id: `${SECTION}/${id}`, group, label, unit }, server.name, round, value);
  const perKey = 'Sequential multi-key commands: time per key';
  for (const command of COMMANDS) {
    for (const part of FRACTIONS) {
      const count = Math.round(all * part);
      const { latency } = await loop(context, server, command, count);
      const ns = latency === undefined ? undefined : (latency.p50 * 1000) / count;
      add(`${command.toLowerCase()}/${count}`, perKey, `${command} of ${count.toLocaleString('en-US')} keys`, 'ns', ns);
    }
  }
  const group = othersGroup(context);
  add('others/none', group, 'none', 'us', (await others(context, server)).latency?.p999);
  for (const command of COMMANDS) {
    const { latency } = await others(context, server, command);
    add(`others/${command.toLowerCase()}`, group, command, 'us', latency?.p999);
  }
}

/** The control: the loop runs against a second server, so the first one's clients share only the cores with it. */
async function measureControl(context: Context, server: RunningServer, second: RunningServer, round: number) {
  await fill(context, second, { prefix: KEY_PREFIX, count: context.options.keys * BACKGROUND_FRACTION }, VALUE_BYTES);
  const { latency } = await others(context, server, 'MGET', second);
  const metric = {
    id: `${SECTION}/others/control`,
    group: othersGroup(context),
    label: 'control: MGET on a second server',
  };
  context.metrics.add({ ...metric, unit: 'us' }, server.name, round, latency?.p999);
}

function othersGroup({ options }: Context): string {
  const count = Math.round(options.keys * BACKGROUND_FRACTION);
  return `GET p99.9 from ${CONNECTIONS} connections while another client runs a command over ${count.toLocaleString('en-US')} other keys in a loop`;
}

function jobOf({ port }: RunningServer, command: ManyKeys['command'], count: number): ManyKeys {
  return { kind: 'many-keys', port, command, keys: { prefix: KEY_PREFIX, count }, valueBytes: VALUE_BYTES };
}

function lengthOf({ options }: Context): number {
  return options.smoke ? 100 : SECONDS * 1000;
}

async function loop(context: Context, server: RunningServer, command: ManyKeys['command'], count: number) {
  const run = context.generator.start(jobOf(server, command, count));
  await sleep(lengthOf(context) / 4);
  return run.stop();
}

/** Measures GETs on `server` while `command` loops on `loaded`. */
async function others(
  context: Context,
  server: RunningServer,
  command?: ManyKeys['command'],
  loaded = server,
): Promise<Outcome> {
  const { keys: all } = context.options;
  const { port, pid } = server;
  const ms = lengthOf(context);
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
  await sleep(ms / 4);
  gets.reset();
  await sleep(ms);
  const seen = await gets.stop();
  await long?.stop();
  return seen;
}
