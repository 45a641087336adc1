/** HOTKEYS START, STOP, GET and RESET, as in Redis. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import type { KeyProfile, Metric, ProfileOptions } from '../../../acceptor/stats/top-keys/key-profile.js';
import { SLOTS } from '../../../engine/layout/placement.js';
import { Failure, OK, type Value } from '../../../rings/messages/value.js';
import { integerOf, SYNTAX_ERROR } from '../../request/arguments.js';
import type { ClusterParts } from '../../topology/parts.js';

type Parts = StatsParts & ClusterParts;

const COUNT_DEFAULT = 10;
const COUNT_MAX = 64;
const SECONDS_MAX = 1_000_000;
const RATIO_MAX = 2 ** 31 - 1;

function numberIn(word: string | undefined, least: number, most: number, complaint: string): number {
  const failure = new Failure(`ERR ${complaint}`);
  const number = integerOf(word, failure, least);
  if (number > most) throw failure;
  return number;
}

/** These functions remove the words that they read. */
function takeMetrics(words: string[]): Metric[] {
  if (words.shift() !== 'metrics') throw new Failure('ERR METRICS parameter is required');
  const count = numberIn(words.shift(), 1, 2, 'METRICS count must be > 0 and <= 2');
  if (count > words.length) throw new Failure('ERR METRICS count does not match number of metric types provided');
  const metrics = words.splice(0, count).filter((word) => word === 'cpu' || word === 'net');
  const [first, second] = metrics;
  if (first === undefined) throw new Failure('ERR METRICS no valid metrics passed. Supported: CPU|NET');
  if (first === second) throw new Failure(`ERR METRICS ${first.toUpperCase()} defined more than once!`);
  return metrics;
}

function takeSlots(words: string[], isCluster: boolean): Set<number> {
  if (!isCluster) throw new Failure('ERR SLOTS parameter cannot be used in non-cluster mode');
  const count = numberIn(words.shift(), 1, SLOTS, `SLOTS count must be between 1 and ${SLOTS}`);
  if (count > words.length) throw new Failure('ERR not enough slot numbers provided');
  return new Set(words.splice(0, count).map((word) => numberIn(word, 0, SLOTS - 1, 'Invalid or out of range slot')));
}

function takeOptions(words: string[], isCluster: boolean): ProfileOptions {
  const metrics = takeMetrics(words);
  let [count, seconds, ratio, slots] = [COUNT_DEFAULT, Number.POSITIVE_INFINITY, 1, new Set<number>()];
  while (words.length !== 0) {
    const option = words.shift();
    if (words.length === 0) throw SYNTAX_ERROR;
    if (option === 'count') count = numberIn(words.shift(), 1, COUNT_MAX, `COUNT must be between 1 and ${COUNT_MAX}`);
    else if (option === 'duration') {
      seconds = numberIn(words.shift(), 1, SECONDS_MAX, `DURATION must be between 1 and ${SECONDS_MAX}`);
    } else if (option === 'sample') ratio = numberIn(words.shift(), 1, RATIO_MAX, 'SAMPLE ratio must be positive');
    else if (option === 'slots') slots = takeSlots(words, isCluster);
    else throw SYNTAX_ERROR;
  }
  return { metrics, count, durationMs: seconds * 1000, ratio, slots };
}

function start({ server: { measures, cluster }, words }: CommandContext<Parts>): Answer {
  if (measures.profile?.isActive) return new Failure('ERR hotkey tracking session already in progress');
  const lowerCase = words.map((word) => word.toLowerCase());
  measures.startProfile(takeOptions(lowerCase, cluster.isEnabled));
  return OK;
}

function stop({ server: { measures } }: CommandContext<Parts>): Answer {
  if (!measures.profile?.isActive) return null;
  measures.profile.stop();
  return OK;
}

function reset({ server: { measures } }: CommandContext<Parts>): Answer {
  if (measures.profile?.isActive) return new Failure('ERR hotkey tracking session in progress, stop tracking first');
  measures.profile = undefined;
  return OK;
}

/** A range is its first and last slot, or a single one. */
function rangesOf(slots: ReadonlySet<number>): number[][] {
  if (slots.size === 0) return [[0, SLOTS - 1]];
  const ranges: number[][] = [];
  for (const slot of [...slots].sort((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last?.at(-1) === slot - 1) last[1] = slot;
    else ranges.push([slot]);
  }
  return ranges;
}

function describe(profile: KeyProfile): Map<Value, Value> {
  const { isActive, options, total, selected, span } = profile;
  const { metrics, ratio, slots, count } = options;
  const [hasSlots, hasCpu, hasNet] = [slots.size !== 0, metrics.includes('cpu'), metrics.includes('net')];
  const top = (metric: Metric): Value[] =>
    profile.top(metric, count).flatMap(([key, cost]) => [Buffer.from(key, 'latin1'), Math.round(cost[metric])]);
  const fields: [name: string, isShown: boolean, value: Value][] = [
    ['tracking-active', true, Number(isActive)],
    ['sample-ratio', true, ratio],
    ['selected-slots', true, rangesOf(slots)],
    ['sampled-commands-selected-slots-us', hasSlots && ratio > 1, selected.cpu / ratio],
    ['all-commands-selected-slots-us', hasSlots, selected.cpu],
    ['all-commands-all-slots-us', true, total.cpu],
    ['net-bytes-sampled-commands-selected-slots', hasSlots && ratio > 1, selected.net / ratio],
    ['net-bytes-all-commands-selected-slots', hasSlots, selected.net],
    ['net-bytes-all-commands-all-slots', true, total.net],
    ['collection-start-time-unix-ms', true, profile.startedAt],
    ['collection-duration-ms', true, span.durationMs],
    ['total-cpu-time-user-ms', hasCpu, span.usage.user / 1000],
    ['total-cpu-time-sys-ms', hasCpu, span.usage.system / 1000],
    ['total-net-bytes', hasNet, total.net],
    ['by-cpu-time-us', hasCpu, top('cpu')],
    ['by-net-bytes', hasNet, top('net')],
  ];
  const shown = fields.filter(([, isShown]) => isShown);
  return new Map(shown.map(([name, , value]) => [name, typeof value === 'number' ? Math.round(value) : value]));
}

export const KEY_PROFILE_HANDLERS: Handlers<Parts> = {
  'hotkeys|start': start,
  'hotkeys|stop': stop,
  'hotkeys|get': ({ server: { measures } }) => (measures.profile === undefined ? null : [describe(measures.profile)]),
  'hotkeys|reset': reset,
};
