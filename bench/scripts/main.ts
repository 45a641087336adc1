/** `npm run bench -- scripts`: scripts and transactions against Redis, Valkey and their targets. See `--help`. */

import { ratioOf } from '../support/comparison.js';
import { COLUMNS, OURS, ourCommand } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand, withLog } from '../support/servers.js';
import { below, judge, type Limits, type Target, targetTable, timesFaster } from '../support/targets.js';
import { measureThroughput } from '../support/throughput.js';
import { LOGGED_REQUESTS, PLAIN_LUA, REQUESTS } from '../support/workloads.js';
import { measureBullmq } from './bullmq.js';
import { measureFirst } from './first.js';
import { measureLong } from './long.js';
import { COMMAND_LINE, type Context, PARTS } from './options.js';

const MEASURE: Readonly<Record<(typeof PARTS)[number], (context: Context) => Promise<void>>> = {
  requests: (context) => measureThroughput(context, context.options.log ? LOGGED_REQUESTS : REQUESTS),
  lua: (context) => measureThroughput(context, PLAIN_LUA),
  bullmq: measureBullmq,
  first: measureFirst,
  long: measureLong,
};

/** The parts that have targets with a log. */
const LOGGED_PARTS = ['requests', 'bullmq'] as const;
const PARTS_WITH_ROWS = ['requests', 'lua', 'bullmq'] as const;

const NOTES = [
  'EVALSHA has one GET and one SET, MULTI five of each, and calls 500 of each, with values of 64 B. A whole script, transaction or job counts as one request.',
  'Rows with p1 and p16 use 50 connections and that pipeline depth, those with c1 one connection, and the longer scripts 4. Replies are compared byte by byte.',
  'BullMQ adds its jobs 1,000 at a time. Then one worker with concurrency 50 completes them.',
];

const target = (text: string, figure: string, limits: Limits): Target => ({ text, figure, server: OURS, ...limits });

const LOGGED_TARGETS: readonly Target[] = [
  target('SET, one client', 'SET-c1/per-second', timesFaster(0.7, 0.9)),
  target('EVALSHA, one client', 'EVALSHA-c1/per-second', timesFaster(0.6, 0.9)),
  target('SET, 50 clients, no pipeline', 'SET-p1/per-second', timesFaster(0.95, 1.05)),
  target('SET, 50 clients, pipeline 16', 'SET-p16/per-second', timesFaster(1.3, 1.6)),
  target('EVALSHA, 50 clients, no pipeline', 'EVALSHA-p1/per-second', timesFaster(0.8, 1)),
  target('EVALSHA, 50 clients, pipeline 16', 'EVALSHA-p16/per-second', timesFaster(0.9, 1.3)),
  target('MULTI with 10 commands, pipeline 16', 'MULTI-p16/per-second', timesFaster(1, 1.5)),
  target('BullMQ', 'BullMQ/per-second', timesFaster(0.95, 1.05)),
];

function targetsOf(metrics: Metrics): Target[] {
  const getRatio = ratioOf(metrics.get('GET-p1/per-second'), OURS)?.median ?? 1;
  return [
    target('EVALSHA, pipeline 16', 'EVALSHA-p16/per-second', timesFaster(1.3, 2)),
    target("EVALSHA, no pipeline (required: GET's ratio)", 'EVALSHA-p1/per-second', timesFaster(getRatio, 1.1)),
    target('1000 redis.call', 'calls/per-second', timesFaster(1.8, 2.5)),
    ...PLAIN_LUA.map(({ name }) => target(`Lua: ${name}`, `${name}/per-second`, timesFaster(1, 2))),
    target('MULTI with 10 commands, pipeline 16', 'MULTI-p16/per-second', timesFaster(1.3, 2)),
    target('BullMQ', 'BullMQ/per-second', timesFaster(1.1, 1.5)),
    target('the first EVAL, ms', 'first/ms', below(20, 5)),
    target('p99.9 beside a long script, as a multiple', 'long/ratio', below(1.5, 1.1)),
  ];
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { only, rounds, jobs, shards } = options;
  const peers = findPeers(options.redis ? REDIS_AND_VALKEY : []);
  const commands = [...peers.redisPeers.map((peer) => redisCommand(peer)), ourCommand(shards)];
  const contestants = options.log ? commands.map(withLog) : commands;
  const metrics = new Metrics();
  const parts = options.log ? LOGGED_PARTS : options.rows.length === 0 ? PARTS : PARTS_WITH_ROWS;
  for (const part of parts.filter((one) => only.includes(one))) {
    printProgress(`${part}\n`);
    await metrics.attempt(part, () => MEASURE[part]({ options, metrics, contestants }));
  }
  const targets = judge(metrics, options.log ? LOGGED_TARGETS : targetsOf(metrics));
  const setup = `${countText(rounds, 'round')} after a warm-up; ${countText(jobs, 'job')}; ${countText(shards, 'shard')}${options.log ? '; with a log' : ''}`;
  const tables = [targetTable(targets.filter(({ figure }) => metrics.get(figure) !== undefined))];
  const purpose = options.log ? { ...COMMAND_LINE, name: `${COMMAND_LINE.name} --log` } : COMMAND_LINE;
  publish(purpose, { setup, peers, metrics, columns: COLUMNS, notes: NOTES, tables, more: { targets } }, options);
});
