/** The longest step of commands with many keys, measured by probe.mjs. */

import { freePort } from '../../test/support/free-port.js';
import { countText } from '../support/format.js';
import type { Metrics } from '../support/metrics.js';
import { PROBE, probeOf } from '../support/read-probe.js';
import { encodeRequest, keyOf, valueText } from '../support/requests.js';
import { printProgress } from '../support/run.js';
import { type RunningServer, ringshardCommand, withServer } from '../support/servers.js';
import { spreadOf } from '../support/statistics.js';
import type { Options } from './options.js';
import { aclFileOf, otherWork } from './other-work.js';
import { type Case, call, open } from './step-case.js';

const VALUE_BYTES = 16;
export const STEP_COLUMNS = ['acceptor', 'shard', 'consensus', 'median', 'worst', 'whole command'] as const;
/** These rounds include compiling and the first use of memory. They count only for the least results. */
const WARM_UP_ROUNDS = 1;

/** One run of a command. Times are in microseconds. */
interface Run {
  /** The longest step of the acceptor, the shards and the consensus thread. */
  readonly steps: readonly number[];
  readonly collections: number;
  readonly whole: number;
}

/** The commands that prepare the connection, by setup. */
const PREPARE: Readonly<Record<string, readonly string[]>> = {
  tracking: ['HELLO 3', 'CLIENT TRACKING ON'],
  restricted: ['ACL SETUSER bench on nopass +@all ~other:* ~key:* &key:*', 'AUTH bench any'],
};

/** Commands of the acceptor that take the keys as names. */
const OF_ACCEPTOR: Readonly<Record<string, string>> = {
  GETKEYS: 'COMMAND GETKEYS DEL',
  DRYRUN: 'ACL DRYRUN default DEL',
  DELUSER: 'ACL DELUSER',
  NUMSUB: 'PUBSUB NUMSUB',
  INFO: 'INFO',
};

/** One round's requests. MSET and MSETNX find none of the keys, and the other commands find all of them. */
function roundOf({ keys: count, commands }: Options): Case[] {
  const keys = Array.from({ length: count }, (_, i) => keyOf({ prefix: 'key:', count }, i));
  const pairs = keys.flatMap((key) => [key, valueText(VALUE_BYTES)]);
  const reads = ['MGET', 'EXISTS'].filter((name) => commands.includes(name));
  const names = ['MSET', ...reads, 'DEL', ...(commands.includes('MSETNX') ? ['MSETNX', 'UNLINK'] : [])];
  names.push(...Object.keys(OF_ACCEPTOR).filter((name) => commands.includes(name)));
  const encode = (name: string): Buffer =>
    Buffer.from(
      encodeRequest([...(OF_ACCEPTOR[name] ?? name).split(' '), ...(name.startsWith('MSET') ? pairs : keys)]),
    );
  const round = names.map((name): [string, Buffer] => [name, encode(name)]);
  // Sent together, because a subscriber's PING has another reply.
  if (commands.includes('SUBSCRIBE'))
    round.push(['SUBSCRIBE', Buffer.concat([encode('SUBSCRIBE'), encode('UNSUBSCRIBE')])]);
  return round.map(([name, request]) => ({ name, run: (socket) => call(socket, request) }));
}

/** Returns each command's runs. */
async function measure(server: RunningServer, setup: string, round: readonly Case[], rounds: number) {
  const socket = await open(server.port);
  const longestSteps = probeOf(server);
  const runs = new Map<string, Run[]>(round.map(({ name }) => [name, []]));
  try {
    for (const line of PREPARE[setup] ?? []) await call(socket, encodeRequest(line.split(' ')));
    for (let i = 0; i < rounds; i++) {
      for (const { name, prepare, run } of round) {
        await prepare?.(socket);
        await longestSteps();
        const since = performance.now();
        await run(socket);
        const whole = (performance.now() - since) * 1000;
        // A step may go on after the reply. DBSIZE waits for every shard.
        await call(socket, encodeRequest(['DBSIZE']));
        const results = await longestSteps();
        runs.get(name)?.push({ steps: results.slice(0, 3), collections: results[3] as number, whole });
      }
    }
  } finally {
    socket.destroy();
  }
  return runs;
}

function warm(runs: readonly Run[]): readonly Run[] {
  return runs.length > WARM_UP_ROUNDS ? runs.slice(WARM_UP_ROUNDS) : runs;
}

/** The values of STEP_COLUMNS. A thread that does not exist has none. */
function summaryOf(runs: readonly Run[], hasLog: boolean): (number | undefined)[] {
  const least = (of: (run: Run) => number) => Math.min(...runs.map(of));
  const [acceptor, shard, consensus] = [0, 1, 2].map((thread) => least(({ steps }) => steps[thread] as number));
  const longest = spreadOf(warm(runs).map(({ steps }) => Math.max(...steps)));
  return [acceptor, shard, hasLog ? consensus : undefined, longest?.median, longest?.max, least(({ whole }) => whole)];
}

/** Returns the notes for the report. */
export async function measureSteps(setups: readonly string[], options: Options, metrics: Metrics): Promise<string[]> {
  if (process.platform !== 'linux')
    return ["Steps are skipped: a thread's CPU time is read from /proc, which needs Linux."];
  const round = roundOf(options);
  const collected: string[] = [];
  for (const setup of setups) {
    for (const shards of options.shards) {
      const group = `${setup}, ${countText(Number(shards), 'shard')}`;
      printProgress(`${group}\n`);
      const flags = ['--shards', shards, '--maxmemory', '2gb', '--appendonly', setup === 'log' ? 'yes' : 'no'];
      const isOther = setup === 'other';
      const httpPort = await freePort();
      if (isOther) flags.push('--aclfile', aclFileOf(options.users), '--http-port', String(httpPort));
      const casesFor = ({ port }: RunningServer) => (isOther ? otherWork(port, httpPort, options.users) : round);
      const command = ringshardCommand('ringshard', flags, ['--import', PROBE]);
      await metrics.attempt(group, async () => {
        const runs = await withServer(command, (server) => measure(server, setup, casesFor(server), options.rounds));
        for (const label of isOther ? runs.keys() : options.commands) {
          const metric = {
            id: `${setup}/${shards}/${label.toLowerCase().replaceAll(' ', '-')}`,
            group,
            label,
            unit: 'us',
          } as const;
          const summary = summaryOf(runs.get(label) ?? [], setup === 'log');
          for (const [at, column] of STEP_COLUMNS.entries()) metrics.add(metric, column, 0, summary[at]);
        }
        const all = [...runs].flatMap(([name, some]) => warm(some).map((run) => ({ name, ...run })));
        const names = all.flatMap(({ name, collections }) => new Array<string>(collections).fill(name));
        collected.push(
          `Full collections in the acceptor, ${group}: ${names.length} in ${all.length} commands. ${names.join(' ')}`,
        );
      });
    }
  }
  return [
    'acceptor, consensus: CPU time of the longest event-loop iteration. shard: of the longest duty-cycle round.',
    'They include system calls and garbage collection, and are the least of the rounds.',
    'median, worst: of the longest step on any thread, over the rounds after the first, which compiles and touches memory.',
    'The whole command is in elapsed time, slowed by the probe.',
    'With tracking, MGET enters the keys in the tracking table and DEL sends an invalidation for each.',
    `other: ${countText(options.users, 'user')} or clients, and a document of about ${options.users * 200} bytes.`,
    ...collected,
  ];
}
