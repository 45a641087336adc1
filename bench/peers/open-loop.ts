/** Open-loop latency with random arrivals, at a rate that every server sustains. */

import type { Unit } from '../support/format.js';
import { lengthArgs } from '../support/load.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { ETCD } from './contestants.js';
import { type Context, isWanted, load, type Running, withContestants } from './context.js';
import { CONNECTIONS } from './mix.js';

export const OPEN_LOOP = 'open';
const VALUE_BYTES = 64;
const GETS = 90;

export function openLoopText(rate: number): string {
  return `${rate.toLocaleString('en-US')} requests per second at random times (open loop, Poisson), ${GETS} % GET, ${VALUE_BYTES} B`;
}

export async function measureOpenLoop(context: Context): Promise<void> {
  if (!isWanted(context, OPEN_LOOP)) return;
  const { rounds } = context.options;
  await withContestants(
    context.contestants.filter(({ name }) => name !== ETCD),
    async (all) => {
      printProgress('open loop\n  rounds ');
      for (let round = 0; round < rounds; round++) {
        for (const running of rotated(all, round)) {
          const { name } = running.contestant;
          await context.metrics.attempt(`${OPEN_LOOP}, ${name}`, () => measureOne(context, running, round));
        }
        printProgress('.');
      }
      printProgress('\n');
    },
  );
}

async function measureOne(context: Context, running: Running, round: number): Promise<void> {
  const { keys, rate, openSeconds } = context.options;
  const run = await load(running, [
    ...['--rate', `${rate}`, '--arrivals', 'poisson', '-c', `${CONNECTIONS}`],
    ...['--ratio', `${100 - GETS}:${GETS}`, '-r', `${keys}`, '-d', `${VALUE_BYTES}`, '--preload'],
    ...lengthArgs({ ...context.options, seconds: openSeconds }),
  ]);
  const { totals, generator } = run.result;
  const { name } = running.contestant;
  context.curves.add(OPEN_LOOP, name, run.result);
  const group = openLoopText(rate);
  const add = (quantity: string, label: string, unit: Unit, value: number | undefined) => {
    const id = `${OPEN_LOOP}/${quantity}`;
    context.metrics.add({ id, group, label, unit }, name, round, value);
    if (!generator.valid) context.metrics.markBounded(id, name);
  };
  add('p50', 'latency from the intended time, p50', 'us', totals.latency.p50);
  add('p99', 'p99', 'us', totals.latency.p99);
  add('p999', 'p99.9', 'us', totals.latency.p999);
  add('answered', 'answered', 'per second', totals.throughput);
  add('cpu', 'Server CPU time per request', 'us', run.serverCpuUs);
  add('generator-late', 'generator send delay, p99', 'us', generator.lateness?.p99);
  add('generator-stall', "the generator's longest stall", 'us', generator.longestStall);
}
