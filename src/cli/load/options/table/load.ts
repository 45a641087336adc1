/** Options that control how much is sent, and when. */

import { UsageError } from '../../../shared/usage-error.js';
import { readCount, readDuration, readRate } from '../../plan/quantity.js';
import { MAX_SECONDS, MIN_SECONDS, readRamp, readSteps } from '../../plan/schedule.js';
import { oneOf, single } from '../option.js';

const MAX_CONNECTIONS = 60_000;
/** A UDP request id has 16 bits. */
const MAX_PIPELINE = 65_535;

/** Shared by a run and a sweep. */
export const COMMON_LOAD = {
  pipeline: single(
    {
      names: ['pipeline'],
      short: 'P',
      argument: '<n>',
      summary: 'maximum in-flight requests per connection; few HTTP servers support more than 1',
      default: '1; open loop: redis, memcached 1024, UDP 64, http 1; --speed max: 64',
    },
    (text) => readCount(text, 1, MAX_PIPELINE),
  ),
  threads: single(
    { names: ['threads'], short: 'T', argument: '<n>', summary: 'threads that share the connections', default: '1' },
    (text) => readCount(text, 1, 64),
  ),
  warmup: single(
    {
      names: ['warmup', 'warm-up'],
      argument: '<time>',
      summary: 'unmeasured time at the start, to warm up connections, caches and compilers',
      default: '1s; 0s with --requests or --trace',
    },
    (text) => readDuration(text, 0, 3600),
  ),
  arrivals: oneOf(
    {
      names: ['arrivals'],
      argument: '<poisson|constant>',
      summary: 'open loop: random arrivals, as from independent users, or evenly spaced ones',
      default: 'poisson',
    },
    'poisson',
    'constant',
  ),
  pacing: oneOf(
    {
      names: ['pacing'],
      argument: '<spin|sleep>',
      summary: 'open loop: busy-wait between requests (precise, one core per thread) or sleep (accurate to 1 ms)',
      default: 'spin if there are more cores than threads',
    },
    'spin',
    'sleep',
  ),
  seed: single(
    {
      names: ['seed'],
      argument: '<n>',
      summary: 'random seed, for repeatable runs',
      default: 'random; shown in reports',
    },
    (text) => readCount(text, 0, 2 ** 32 - 1),
  ),
};

export const RUN_LOAD = {
  connections: single(
    {
      names: ['connections', 'clients'],
      short: 'c',
      argument: '<n>',
      summary: 'total number of connections',
      default: '50; 4 with --trace',
    },
    (text) => readCount(text, 1, MAX_CONNECTIONS),
  ),
  duration: single(
    {
      names: ['duration', 'test-time'],
      argument: '<time>',
      summary: 'measured time, after the warm-up',
      default: '10s',
    },
    (text) => readDuration(text, MIN_SECONDS, MAX_SECONDS),
  ),
  requests: single(
    {
      names: ['requests'],
      short: 'n',
      argument: '<n>',
      summary: 'total number of measured requests, instead of a duration',
    },
    (text) => readCount(text, 1, 1e12),
  ),
  rate: single(
    { names: ['rate', 'rate-limiting'], argument: '<n>', summary: 'open loop: total requests per second' },
    (text) => readRate(text),
  ),
  ramp: single(
    {
      names: ['ramp'],
      argument: '<from:to:time>',
      summary: 'open loop: a rate that changes linearly, such as 1k:50k:30s',
    },
    readRamp,
  ),
  steps: single(
    {
      names: ['steps'],
      argument: '<r,r,...:time>',
      summary: 'open loop: a sequence of rates, such as 10k,20k,40k:10s (each 10 s)',
    },
    readSteps,
  ),
};

export const SWEEP_LOAD = {
  connections: single(
    {
      names: ['connections', 'clients'],
      short: 'c',
      argument: '<n,n,...>',
      summary: 'closed loop: connection counts; the --rates steps use the highest',
      default: '1,2,4,8,16,32,64',
    },
    readConnections,
  ),
  rates: single(
    {
      names: ['rates'],
      argument: '<r,r,...|from:to:steps>',
      summary: 'open loop: rates to offer, such as 10k,20k,40k or 10k:100k:10',
      default: 'derived from the closed-loop throughput',
    },
    readRates,
  ),
  step: single(
    { names: ['step', 'step-time'], argument: '<time>', summary: 'measured time of each step', default: '5s' },
    (text) => readDuration(text, MIN_SECONDS, 3600),
  ),
};

const MAX_STEPS = 200;

function readConnections(text: string): readonly number[] {
  return ascending(text.split(',').map((one) => readCount(one, 1, MAX_CONNECTIONS)));
}

function readRates(text: string): readonly number[] {
  const [from = '', to, count, more] = text.split(':');
  if (to === undefined) return ascending(text.split(',').map((one) => readRate(one)));
  if (count === undefined || more !== undefined)
    throw new UsageError('expected rates (10k,20k) or from:to:steps (10k:100k:10)');
  const [first, last, steps] = [readRate(from), readRate(to), readCount(count, 2, MAX_STEPS)];
  if (first >= last) throw new UsageError(`${from} is not less than ${to}`);
  return Array.from({ length: steps }, (_, i) => first + ((last - first) * i) / (steps - 1));
}

function ascending(numbers: readonly number[]): readonly number[] {
  if (numbers.length > MAX_STEPS) throw new UsageError(`expected at most ${MAX_STEPS} steps`);
  return [...new Set(numbers)].sort((a, b) => a - b);
}
