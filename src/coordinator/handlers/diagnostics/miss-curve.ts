/** MEMORY CURVE: the misses of the whole cluster with more or less memory, and what follows from them. */
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { estimateMisses, type MissCounts, type MissEstimate } from '../../../acceptor/stats/miss-curve.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { humanBytes } from '../../../base/human-bytes.js';
import { type Config, problemWithDiskCache } from '../../../config/index.js';
import { CURVE_REAL_SIZE } from '../../../engine/layout/curve.js';
import { Double, type Value } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { askGroups } from '../pubsub-census.js';

type Parts = Environment & StatsParts & ClusterParts;

export interface CurveReport extends MissEstimate {
  readonly advice: string;
  /** On `disk-cache`. Empty if there is nothing to say. */
  readonly fileAdvice: string;
  readonly seconds: number;
  /** Those that have answered: the nodes, and in a partitioned cluster their guests too. */
  readonly servers: number;
  /** Of this node. */
  readonly maxmemory: number;
}

/** A change of the misses matters if it reaches this part of them. */
const PART_OF_MISSES = 0.1;
/** The bounds of that threshold, as parts of all look-ups. */
const [LEAST_PART, MOST_PART] = [0.001, 0.02];
const SIZES = ['a quarter of', 'half', '', 'twice', 'four times'];
const CAUSES = {
  evicted: 'were evicted',
  expired: 'had expired',
  invalidated: 'were invalidated',
  unknown: 'were never stored',
};

const DAY_SECONDS = 86_400;
/** Any size that the option accepts. */
const SOME_FILE_BYTES = 2 ** 30;

const percentOf = (misses: number, lookups: number): string => `${Number(((100 * misses) / lookups).toFixed(1))} %`;
const thresholdOf = ({ misses, lookups }: MissEstimate): number =>
  Math.min(Math.max(PART_OF_MISSES * misses, LEAST_PART * lookups), MOST_PART * lookups);

/** Names the least larger size that saves misses, or else the least size that adds none, or else why today's fits. */
function adviceOf(estimate: MissEstimate, evicts: boolean): string {
  const { points, lookups, causes } = estimate;
  if (points.length === 0) return 'Too few look-ups have been sampled to say whether more memory would help.';
  const real = CURVE_REAL_SIZE;
  const missesAt = (size: number): number => points[size]?.misses as number;
  const percentAt = (size: number): string => percentOf(missesAt(size), lookups);
  const threshold = thresholdOf(estimate);
  const matters = (size: number): boolean => Math.abs(missesAt(size) - missesAt(real)) >= threshold;
  const larger = [real + 1, real + 2].find(matters);
  if (larger !== undefined)
    return `With ${SIZES[larger]} the memory, ${percentAt(larger)} of look-ups would miss instead of ${percentAt(real)}.`;
  if (!evicts) return 'The policy is noeviction, so too little memory shows as refused writes, not as misses.';
  const smaller = [real - 2, real - 1].find((size) => !matters(size));
  if (smaller !== undefined)
    return `With ${SIZES[smaller]} the memory, hardly more look-ups would miss: ${percentAt(smaller)} against ${percentAt(real)}.`;
  const [cause] = Object.entries(causes).reduce((most, one) => (one[1] > most[1] ? one : most));
  const why =
    missesAt(real) === 0 || cause === 'evicted' ? '' : `, since most missing keys ${CAUSES[cause as 'expired']}`;
  return `More memory would save few misses${why}, but half of it would raise them from ${percentAt(real)} to ${percentAt(real - 1)} of look-ups.`;
}

function adviceWithFile({ lookups, misses, causes }: MissEstimate): string {
  const lead = 'With a disk cache, other sizes are not estimated.';
  if (lookups === 0) return lead;
  return `${lead} ${percentOf(misses, lookups)} of look-ups miss, and ${percentOf(causes.evicted, lookups)} miss evicted keys, which more memory or a larger file could save.`;
}

/** Of each node. A cluster that may have a file keeps one copy, so each of its servers is a node. */
function dailyBytesOf(bytes: number, seconds: number, servers: number): number {
  return Math.round((bytes * DAY_SECONDS) / Math.max(seconds, 1) / servers);
}

/** Names the least file that saves misses, and that no larger one beats by a change that matters. */
function fileAdviceOf(estimate: MissEstimate, seconds: number, servers: number, config: Config): string {
  const { files, misses, lookups } = estimate;
  const [least, threshold] = [Math.min(...files.map((file) => file.misses)), thresholdOf(estimate)];
  const best = files.find((file) => file.misses - least < threshold && misses - file.misses >= threshold);
  if (best === undefined) return '';
  const bytesPerDay = dailyBytesOf(best.writtenBytes, seconds, servers);
  const limit = config.diskCacheWritesPerDay;
  const over =
    limit !== 0 && bytesPerDay > limit
      ? ' That is more than disk-cache-writes-per-day allows, so it would save less.'
      : '';
  return `With a disk cache of ${humanBytes(best.size * config.maxmemory)}, ${percentOf(best.misses, lookups)} of look-ups would miss instead of ${percentOf(misses, lookups)}, and it would write ${humanBytes(bytesPerDay)} a day.${over}`;
}

/**
 * The simulated caches treat a cold key like any other, so with a file their sizes stand for neither memory nor file.
 * No file is offered to a server that would refuse it.
 */
function estimateFor(config: Config, counts: readonly MissCounts[]): MissEstimate {
  const estimate = estimateMisses(counts);
  const hasFile = config.diskCache !== 0;
  if (!hasFile && problemWithDiskCache({ ...config, diskCache: SOME_FILE_BYTES }) === undefined) return estimate;
  return { ...estimate, points: hasFile ? [] : estimate.points, files: [] };
}

/** Of this node and its guests, so that the sum over all nodes is the cluster's. */
export function estimateOfNode(server: Parts): MissEstimate {
  const counts = [server, ...server.groups.guests.list()].map(({ missCurve }) => missCurve.counts);
  return estimateFor(server.config.current, counts);
}

function countsIn(answer: Uint8Array): MissCounts {
  return Buffer.from(answer).toString().split(' ').map(Number);
}

function reportOf({ missCurve, config }: Parts, others: readonly MissCounts[]): CurveReport {
  const estimate = estimateFor(config.current, [missCurve.counts, ...others]);
  const { maxmemory, maxmemoryPolicy, diskCache } = config.current;
  const advice = diskCache === 0 ? adviceOf(estimate, maxmemoryPolicy !== 'noeviction') : adviceWithFile(estimate);
  const [seconds, servers] = [missCurve.seconds, 1 + others.length];
  const fileAdvice = fileAdviceOf(estimate, seconds, servers, config.current);
  return { ...estimate, advice, fileAdvice, seconds, servers, maxmemory };
}

/** Nodes that do not answer in time are left out. */
export async function curveReport(server: Parts): Promise<CurveReport> {
  const peers = server.cluster.isEnabled ? server.replication()?.peers : undefined;
  if (peers === undefined) return reportOf(server, []);
  const question = new Uint8Array();
  const groups = server.groups.map === undefined ? [] : askGroups(server, 'misses', question);
  return reportOf(server, (await Promise.all([peers.ask('misses', question), ...groups])).flat().map(countsIn));
}

function replyOf({
  advice,
  seconds,
  servers,
  maxmemory,
  lookups,
  sampledLookups,
  causes,
  points,
  files,
  fileAdvice,
}: CurveReport): Answer {
  const ratioOf = (misses: number): Double => new Double(Number((misses / lookups).toFixed(4)));
  return new Map<Value, Value>([
    ['advice', advice],
    ['curve', points.map(({ memory, misses }) => [Math.round(memory * maxmemory), ratioOf(misses)])],
    ['seconds', seconds],
    ['servers', servers],
    ['lookups', lookups],
    ['sampled-lookups', sampledLookups],
    ...Object.entries(causes).map(([cause, misses]): [Value, Value] => [`misses-${cause}`, misses]),
    ['disk-cache-advice', fileAdvice],
    [
      'disk-cache-curve',
      files.map(({ size, misses, writtenBytes }) => [
        size * maxmemory,
        ratioOf(misses),
        dailyBytesOf(writtenBytes, seconds, servers),
      ]),
    ],
  ]);
}

function curve(context: CommandContext<Parts>): Answer | Promise<Answer> {
  // Scripts and transactions cannot wait for other nodes.
  if (context.isQueued) return replyOf(reportOf(context.server, []));
  return waiting(context, curveReport(context.server)).then(replyOf);
}

export const MISS_CURVE_HANDLERS: Handlers<Parts> = { 'memory|curve': curve };
