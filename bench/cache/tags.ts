/** `npm run bench -- cache --tags`: what tags cost, and how an invalidation treats other clients. */
import { setTimeout as after } from 'node:timers/promises';
import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText, type Unit } from '../support/format.js';
import { lengthArgs, runLoad } from '../support/load.js';
import { Metrics } from '../support/metrics.js';
import type { Peers } from '../support/peers.js';
import type { Report } from '../support/report.js';
import { type RespClient, withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, redisCommand, ringshardCommand, withServer } from '../support/servers.js';
import { spreadOf } from '../support/statistics.js';
import { judge, shareOf, type Target, targetTable, timesFaster } from '../support/targets.js';
import type { Options } from './options.js';

/** The second column has the same server in the case that a row is compared with. */
const [OURS, BASE] = ['ringshard', 'base'];
const SMALL_TAG = 10;
const REPLIES = 5;
const LOAD_SECONDS = 3;
const RATE = '5000';

/** What applications do without tags: a set of the keys, emptied by a script. */
const LUA_LOOP = `local cursor = '0'
repeat
  local page = redis.call('SSCAN', KEYS[1], cursor, 'COUNT', 1000)
  cursor = page[1]
  if #page[2] > 0 then redis.call('UNLINK', unpack(page[2])) end
until cursor == '0'
return redis.call('UNLINK', KEYS[1])`;

const ROWS = {
  reply: [`reply to an invalidation (base: ${SMALL_TAG} keys)`, 'us'],
  p999: ['p99.9 of GET meanwhile', 'us'],
  memory: ['memory of tags in a full cache (base: a tenth of the writes)', 'bytes'],
  get: ['GET of tagged keys, pipeline 16 (base: plain keys)', 'per second'],
} as const satisfies Record<string, readonly [string, Unit]>;

const TARGETS: readonly Target[] = [
  { figure: 'reply', peer: BASE, ...shareOf(2, 1) },
  { figure: 'p999', ...shareOf(0.2, 0.05) },
  { figure: 'memory', peer: BASE, ...shareOf(1.2, 1) },
  { figure: 'get', peer: BASE, ...timesFaster(0.85, 0.95) },
].map((target) => ({ ...target, server: OURS, text: ROWS[target.figure as keyof typeof ROWS][0] }));

type Add = (row: keyof typeof ROWS, column: string, value: number | undefined) => void;

const load = (server: RunningServer, ...args: string[]) =>
  runLoad([`redis://127.0.0.1:${server.port}`, ...args], server.pid);

/** `{sequence}` in the command counts from 0. */
async function fill(server: RunningServer, count: number, command: string): Promise<void> {
  await load(
    server,
    '--command',
    command,
    '-n',
    `${count}`,
    '-c',
    '1',
    '-P',
    '64',
    '--warmup',
    '0s',
    '--timeout',
    '60s',
  );
}

const fillTag = (server: RunningServer, count: number) =>
  fill(server, count, 'CACHE.SET page:{sequence} {value:64} TAGS all');

async function p999During(
  server: RunningServer,
  { smoke }: Options,
  work: () => Promise<unknown>,
): Promise<number | undefined> {
  const length = lengthArgs({ smoke, seconds: LOAD_SECONDS, warmup: 0.5 });
  const reads = load(
    server,
    '--workload',
    'get',
    '--rate',
    RATE,
    '-c',
    '4',
    '--pacing',
    'sleep',
    '--timeout',
    '60s',
    ...length,
  );
  const [{ result }] = await Promise.all([reads, after(smoke ? 0 : 1000).then(work)]);
  return result.totals.latency?.p999;
}

/** Each follows a pause, so that both sizes meet a server that sleeps. */
async function replyUs(server: RunningServer, client: RespClient, keys: number): Promise<number | undefined> {
  const times: number[] = [];
  for (let i = 0; i < REPLIES; i++) {
    await fillTag(server, keys);
    await after(200);
    await client.send('PING');
    const since = performance.now();
    await client.send('CACHE.INVALIDATE', 'all');
    times.push((performance.now() - since) * 1000);
  }
  return spreadOf(times)?.median;
}

function measureInvalidation(options: Options, add: Add): Promise<void> {
  return withServer(ringshardCommand(OURS, []), (server) =>
    withClient(server.port, async (client) => {
      await fillTag(server, options.tagged);
      add('p999', OURS, await p999During(server, options, () => client.send('CACHE.INVALIDATE', 'all')));
      add('reply', BASE, await replyUs(server, client, SMALL_TAG));
      add('reply', OURS, await replyUs(server, client, options.tagged));
    }),
  );
}

async function measureLuaLoop(server: RunningServer, options: Options, add: Add): Promise<void> {
  await fill(server, options.tagged, 'SET page:{sequence} {value:64}');
  await fill(server, options.tagged, 'SADD all page:{sequence}');
  const loop = () => withClient(server.port, (client) => client.integer('EVAL', LUA_LOOP, 1, 'all'));
  add('p999', server.name, await p999During(server, options, loop));
}

/** Each key has a tag of its own, and one that it shares. */
function measureMemory({ tagged }: Options, add: Add): Promise<void> {
  const command = ringshardCommand(OURS, ['--maxmemory', '64mb', '--maxmemory-policy', 'allkeys-lru']);
  return withServer(command, async (server) => {
    for (const [column, prefix, count] of [
      [BASE, 'a', tagged],
      [OURS, 'b', 9 * tagged],
    ] as const) {
      await fill(
        server,
        count,
        `CACHE.SET ${prefix}{sequence} {value:64} TAGS own:${prefix}{sequence} list:{int:0:999}`,
      );
      add('memory', column, Number((await withClient(server.port, (client) => client.info('memory'))).get('mem_tags')));
    }
  });
}

function measureGet({ smoke, tagged }: Options, round: number, add: Add): Promise<void> {
  const keys = Math.ceil(tagged / 10);
  return withServer(ringshardCommand(OURS, []), async (server) => {
    await fill(server, keys, `SET ${BASE}:{sequence} {value:64}`);
    await fill(server, keys, `CACHE.SET ${OURS}:{sequence} {value:64} TAGS list:{int:0:999}`);
    for (const column of rotated([BASE, OURS], round)) {
      const length = lengthArgs({ smoke, seconds: LOAD_SECONDS, warmup: 1 });
      const { result } = await load(server, '--command', `GET ${column}:{int:0:${keys - 1}}`, '-P', '16', ...length);
      add('get', column, result.totals.succeeded / result.seconds);
    }
  });
}

export async function measureTags(options: Options, peers: Peers): Promise<Report> {
  const metrics = new Metrics();
  for (let round = 0; round < options.rounds; round++) {
    const add: Add = (id, column, value) =>
      metrics.add({ id, group: 'Tags', label: ROWS[id][0], unit: ROWS[id][1] }, column, round, value);
    await metrics.attempt('invalidation', () => measureInvalidation(options, add));
    for (const peer of peers.redisPeers)
      await metrics.attempt(peer.name, () =>
        withServer(redisCommand(peer), (server) => measureLuaLoop(server, options, add)),
      );
    await metrics.attempt('memory', () => measureMemory(options, add));
    await metrics.attempt('GET', () => measureGet(options, round, add));
    printProgress('.');
  }
  printProgress('\n');
  return {
    setup: `${countText(options.rounds, 'round')}; a tag of ${countText(options.tagged, 'key')} of 64 B; the peers run a Lua loop of SSCAN and UNLINK; ${RATE} GETs a second for ${LOAD_SECONDS} s`,
    peers,
    metrics,
    columns: [...REDIS_COLUMNS, { name: BASE, title: 'base', role: 'peer' }, { name: OURS, title: OURS, role: 'ours' }],
    tables: [targetTable(judge(metrics, TARGETS))],
  };
}
