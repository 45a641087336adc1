/**
 * The same GETs and SETs at each layer. Each rung is bounded by the one below it, so a bad
 * number shows where it comes from.
 *
 *   engine    frame, execute and reply, in one thread, in process
 *   ring      the engine in a shard's thread, behind its rings
 *   sockets   the server, dispatch auto and ring, with clients over the loopback interface
 */
import { storeKeys } from '../../support/drive.js';
import { EnginePair } from '../../support/engine-pair.js';
import { countText, formatNumber } from '../../support/format.js';
import { isBounded, lengthArgs, runLoad } from '../../support/load.js';
import type { Report } from '../../support/report.js';
import { valueText } from '../../support/requests.js';
import { printProgress } from '../../support/run.js';
import { type RunningServer, ringshardCommand, withServers } from '../../support/servers.js';
import { spreadOf } from '../../support/statistics.js';
import type { Row } from '../../support/table.js';
import type { Options } from '../options.js';
import { measureEngine } from './engine-rung.js';
import { CONNECTIONS, RingRung } from './ring-rung.js';
import { type Command, KEY_PREFIX, VALUE_BYTES } from './workload.js';

const RUNGS = ['engine', 'ring', 'sockets, ring', 'sockets, auto'] as const;
/** The rung that bounds each rung. In auto mode the acceptor executes commands itself, so its bound is the engine. */
const BELOW: Readonly<Record<string, string>> = { ring: 'engine', 'sockets, ring': 'ring', 'sockets, auto': 'engine' };
const DEPTHS = [1, 16, 64];

interface Step {
  readonly command: Command;
  readonly depth: number;
  /** Commands per second, by rung and round. */
  readonly samples: Record<string, number[]>;
  /** Rungs where the load generator was the limit. */
  readonly bounded: Set<string>;
}

async function measure(
  { rounds, seconds, smoke, warmup }: Options,
  keys: number,
  servers: readonly RunningServer[],
): Promise<Step[]> {
  const steps: Step[] = (smoke ? [16] : DEPTHS).flatMap((depth) =>
    (['GET', 'SET'] as const).map((command) => ({ command, depth, samples: {}, bounded: new Set<string>() })),
  );
  const alone = new EnginePair();
  alone.fill({ prefix: KEY_PREFIX, count: keys }, VALUE_BYTES);
  const shared = new EnginePair(CONNECTIONS);
  shared.fill({ prefix: KEY_PREFIX, count: keys }, VALUE_BYTES);
  const ring = await RingRung.start(shared);
  for (const server of servers) await storeKeys(server, { prefix: KEY_PREFIX, count: keys }, valueText(VALUE_BYTES));
  const load = [
    '-r',
    `${keys}`,
    '-d',
    `${VALUE_BYTES}`,
    '-c',
    `${CONNECTIONS}`,
    ...lengthArgs({ smoke, seconds, warmup }),
  ];
  for (let round = 0; round < rounds; round++) {
    for (const step of steps) {
      const { command, depth, bounded } = step;
      const add = (rung: string, perSecond: number) => {
        step.samples[rung] ??= [];
        step.samples[rung].push(perSecond);
      };
      add('engine', measureEngine(alone, command, depth, keys, seconds));
      add('ring', ring.measure(command, depth, keys, seconds));
      for (const { name, port, pid } of servers) {
        const { result } = await runLoad(
          [`redis://127.0.0.1:${port}`, '-t', command.toLowerCase(), '-P', `${depth}`, ...load],
          pid,
        );
        if (result.totals.misses > 0) throw new Error(`${result.totals.misses} stored keys were not found`);
        add(name, result.totals.throughput);
        if (isBounded(result)) bounded.add(name);
      }
    }
    printProgress('.');
  }
  printProgress('\n');
  await ring.stop();
  return steps;
}

function rowOf({ command, depth, samples, bounded }: Step): Row {
  const median = (rung: string) => spreadOf(samples[rung] ?? [])?.median ?? Number.NaN;
  const cells = RUNGS.map((rung) => {
    const below = BELOW[rung];
    const share = below === undefined ? '' : ` ${Math.round((median(rung) / median(below)) * 100)}%`;
    return `${formatNumber(1e9 / median(rung))}${share}${bounded.has(rung) ? ' *' : ''}`;
  });
  return [`${command}, ${depth === 1 ? 'one by one' : `${depth} at a time`}`, ...cells];
}

export async function measureLadder(options: Options): Promise<Report> {
  const { rounds, seconds, keys = 1_000_000 } = options;
  const commands = ['ring', 'auto'].map((dispatch) =>
    ringshardCommand(`sockets, ${dispatch}`, ['--shards', '1', '--dispatch', dispatch, '--maxmemory', '3gb']),
  );
  const steps = await withServers(commands, (servers) => measure(options, keys, servers));
  const names = ['', 'engine', 'ring: % of engine', 'sockets, ring: % of ring', 'sockets, auto: % of engine'];
  return {
    setup: `${countText(rounds, 'round')} of ${seconds} s each; ${countText(keys, 'key')}, values of ${VALUE_BYTES} B, ${CONNECTIONS} connections`,
    notes: [
      'Less time is better. The percentage is the throughput as a share of the rung that bounds it: more is better.',
      '* the load generator used a whole core, so the server may be faster.',
    ],
    tables: [{ heading: 'Nanoseconds per command, median', rows: [names, ...steps.map(rowOf)] }],
    more: { steps: steps.map((step) => ({ ...step, bounded: [...step.bounded] })) },
  };
}
