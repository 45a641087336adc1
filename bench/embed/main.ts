/** `npm run bench -- embed`: an embedded server compared with a spawned Redis or Valkey. See `--help`. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { RedisPeer } from '../../test/support/installed.js';
import { REDIS_COLUMNS } from '../support/comparison.js';
import { countText, type Unit } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand, withServer } from '../support/servers.js';
import { JEST_FILES, jestRound } from './jest-files.js';
import { COMMAND_LINE, type Options } from './options.js';
import { DROP_IN, installMock, testFileRound } from './test-file.js';

/** Label and unit of each metric. */
const METRICS = {
  importMs: ['loading the package (peer: ioredis)', 'ms'],
  firstReadyMs: ['starting the first server', 'ms'],
  nextReadyMs: ['starting each further server (median)', 'ms'],
  firstReplyMs: ['first reply to the client', 'ms'],
  closeMs: ['closing a server', 'ms'],
  resetMs: ['reset() of 1000 keys (median)', 'ms'],
  restoreMs: ['restore() of 1000 keys (median)', 'ms'],
  testFileMs: ['a file of 100 small tests, whole Vitest run', 'ms'],
  jestMs: [`${JEST_FILES} Jest files in one process: CPU time`, 'ms'],
  jestBytes: ['their peak memory', 'bytes'],
  setUpMs: ['the same with ringshard/jest: CPU time', 'ms'],
  setUpBytes: ['their peak memory', 'bytes'],
  addressesBytes: ['resident memory after 50 drop-in addresses', 'bytes'],
  serialUs: ['sequential GET latency', 'us'],
  batchedPerSecond: ['GETs, 1000 at once', 'per second'],
} as const satisfies Record<string, readonly [string, Unit]>;
type Round = Readonly<Partial<Record<keyof typeof METRICS, number>>>;

/** Runs in a fresh process, so that nothing is loaded or compiled yet. */
async function runRound(file: string, ...args: number[]): Promise<Round> {
  const path = join(import.meta.dirname, file);
  const { stdout } = await promisify(execFile)(process.execPath, [path, ...args.map(String)]);
  return JSON.parse(stdout) as Round;
}

function ringshardRound({ servers, calls }: Options): Promise<Round> {
  return runRound('./round.mjs', servers, calls);
}

/** Each server is a new process, so later ones take as long to start as the first. */
function redisRound(peer: RedisPeer, { calls }: Options): Promise<Round> {
  return withServer(redisCommand(peer), async ({ port, readyMs }) => {
    const round = await runRound('./redis-round.mjs', port, calls);
    return { ...round, firstReadyMs: readyMs, nextReadyMs: readyMs };
  });
}

interface Contestant {
  readonly name: string;
  readonly take: () => Promise<Round>;
}

function againstMock(mock: string): Contestant[] {
  async function withMock(): Promise<Round> {
    const [jestMs, jestBytes] = await jestRound(mock, 'ioredis-mock');
    return { ...(await testFileRound(mock)), jestMs, jestBytes, setUpMs: jestMs, setUpBytes: jestBytes };
  }
  async function withDropIn(): Promise<Round> {
    const [jestMs, jestBytes] = await jestRound(mock, 'ringshard/ioredis');
    const [setUpMs, setUpBytes] = await jestRound(mock, 'ringshard/ioredis', ['ringshard/jest']);
    return { jestMs, jestBytes, setUpMs, setUpBytes };
  }
  return [
    { name: 'mock', take: withMock },
    { name: 'ringshard', take: withDropIn },
  ];
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { rounds, servers, calls } = options;
  const peers = findPeers(REDIS_AND_VALKEY);
  const metrics = new Metrics();
  const mock = options.smoke ? undefined : await installMock();
  const contestants: Contestant[] = [
    { name: 'ringshard', take: () => runRound('./addresses.mjs') },
    { name: 'ringshard', take: () => ringshardRound(options) },
    { name: 'ringshard', take: () => testFileRound(DROP_IN) },
    ...(mock === undefined ? [] : againstMock(mock)),
    ...peers.redisPeers.map((peer) => ({ name: peer.name, take: () => redisRound(peer, options) })),
  ];
  for (let round = 0; round < rounds; round++) {
    for (const { name, take } of contestants) {
      await metrics.attempt(name, async () => {
        const taken = await take();
        for (const [id, [label, unit]] of Object.entries(METRICS)) {
          const value = taken[id as keyof Round];
          if (value !== undefined) metrics.add({ id, group: 'Embedded server', label, unit }, name, round, value);
        }
      });
    }
    printProgress('.');
  }
  printProgress('\n');
  publish(
    COMMAND_LINE,
    {
      setup: `${countText(rounds, 'round')}, each in a fresh process; ${countText(servers, 'server')} side by side, ${countText(calls, 'GET')} of 64 B`,
      peers,
      metrics,
      columns: [
        ...REDIS_COLUMNS.map((column) => ({ ...column, title: `${column.title}, ioredis` })),
        { name: 'mock', title: 'ioredis-mock', role: 'peer' },
        { name: 'ringshard', title: 'ringshard', role: 'ours' },
      ],
    },
    options,
  );
});
