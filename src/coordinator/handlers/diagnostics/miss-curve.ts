/** MEMORY CURVE: the misses of the whole cluster with more or less memory, and what follows from them. */
import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import type { Environment } from '../../../acceptor/environment.js';
import { estimateMisses, type MissCounts, type MissEstimate } from '../../../acceptor/stats/miss-curve.js';
import type { StatsParts } from '../../../acceptor/stats/parts.js';
import { CURVE_REAL_SIZE } from '../../../engine/layout/curve.js';
import { Double, type Value } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import { waiting } from '../partition/everywhere/helpers.js';
import { askGroups } from '../pubsub-census.js';

type Parts = Environment & StatsParts & ClusterParts;

export interface CurveReport extends MissEstimate {
  readonly advice: string;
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

/** Names the least larger size that saves misses, or else the least size that adds none, or else why today's fits. */
function adviceOf({ points, lookups, causes }: MissEstimate, evicts: boolean): string {
  if (points.length === 0) return 'Too few look-ups have been sampled to say whether more memory would help.';
  const real = CURVE_REAL_SIZE;
  const missesAt = (size: number): number => points[size]?.misses as number;
  const percentAt = (size: number): string => `${Number(((100 * missesAt(size)) / lookups).toFixed(1))} %`;
  const threshold = Math.min(Math.max(PART_OF_MISSES * missesAt(real), LEAST_PART * lookups), MOST_PART * lookups);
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

/** An older release answers nothing. */
function countsIn(answer: Uint8Array): MissCounts[] {
  return answer.length === 0 ? [] : [Buffer.from(answer).toString().split(' ').map(Number)];
}

function reportOf({ missCurve, config }: Parts, others: readonly MissCounts[]): CurveReport {
  const estimate = estimateMisses([missCurve.counts, ...others]);
  const { maxmemory, maxmemoryPolicy } = config.current;
  const advice = adviceOf(estimate, maxmemoryPolicy !== 'noeviction');
  return { ...estimate, advice, seconds: missCurve.seconds, servers: 1 + others.length, maxmemory };
}

/** Nodes that do not answer in time are left out. */
export async function curveReport(server: Parts): Promise<CurveReport> {
  const peers = server.cluster.isEnabled ? server.replication()?.peers : undefined;
  if (peers === undefined) return reportOf(server, []);
  const question = new Uint8Array();
  const groups = server.groups.map === undefined ? [] : askGroups(server, 'misses', question);
  return reportOf(server, (await Promise.all([peers.ask('misses', question), ...groups])).flat().flatMap(countsIn));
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
  ]);
}

function curve(context: CommandContext<Parts>): Answer | Promise<Answer> {
  // Scripts and transactions cannot wait for other nodes.
  if (context.isQueued) return replyOf(reportOf(context.server, []));
  return waiting(context, curveReport(context.server)).then(replyOf);
}

export const MISS_CURVE_HANDLERS: Handlers<Parts> = { 'memory|curve': curve };
