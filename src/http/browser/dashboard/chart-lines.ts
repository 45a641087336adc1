/** What each chart shows. index.html has their titles and places. */
import { TOP_COMMANDS } from '../../history/series.js';
import { hitRatio, type Point, type Series } from './history.js';
import type { Unit } from './numbers.js';

/** The colour is the name of a CSS variable. */
export type Line = readonly [label: string, color: string, value: Series | ((point: Point) => number | null)];

export interface ChartPlan {
  readonly unit: Unit;
  readonly lines: readonly Line[] | ((points: readonly Point[]) => readonly Line[]);
  /** The lowest top of the axis, so that noise does not look like an event. */
  readonly least?: number;
  /** A fixed top of the axis. */
  readonly most?: number;
  /** Its lines are percentiles: the axis is logarithmic, and a long span shows the worst of several seconds. */
  readonly isPercentiles?: boolean;
  /** A second axis shows the share of the memory limit. */
  readonly hasLimit?: boolean;
}

const COMMAND_COLORS = ['blue', 'green', 'violet', 'teal', 'pink'];

/** By the id of the chart's card. */
// biome-ignore format: a table, with a row for each chart
export const CHART_PLANS: Readonly<Record<string, ChartPlan>> = {
  errors: { unit: 'rate', lines: [['errors', 'red', 'errors']] },
  clients: { unit: 'count', least: 4, lines: [['connected', 'blue', 'clients'], ['blocked', 'violet', 'blocked']] },
  stalls: { unit: 'micros', least: 50_000, lines: [['late by', 'blue', 'late']] },
  throughput: { unit: 'rate', lines: commandLines },
  latency: { unit: 'micros', isPercentiles: true,
    lines: [['slowest', 'grey', 'slowest'], ['p99', 'violet', 'p99'], ['p50', 'blue', 'p50']] },
  hits: { unit: 'share', most: 1, lines: [['hit ratio', 'green', (point) => hitRatio([point])]] },
  cpu: { unit: 'share', lines: [['CPU', 'blue', 'cpu']] },
  traffic: { unit: 'flow', least: 1024, lines: [['out', 'blue', 'bytesOut'], ['in', 'green', 'bytesIn']] },
  memory: { unit: 'bytes', least: 1024, hasLimit: true, lines: [['data', 'blue', 'used'], ['limit', 'grey', 'limit']] },
  count: { unit: 'count', least: 4, lines: [['keys', 'blue', 'keys']] },
  gone: { unit: 'rate', lines: [['evicted', 'violet', 'evicted'], ['expired', 'blue', 'expired']] },
  commits: { unit: 'rate', lines: [['committed', 'blue', 'commits']] },
  backlog: { unit: 'count', least: 4,
    lines: [['not yet committed', 'blue', 'pending'], ['largest lag', 'violet', 'lag']] },
  sync: { unit: 'micros', least: 1000, lines: [['sync', 'blue', 'sync']] },
  proposals: { unit: 'rate', lines: [
    ['changes', 'violet', 'paxosChanges'], ['reads', 'blue', 'paxosReads'], ['conflicts', 'pink', 'paxosConflicts']] },
  lanes: { unit: 'rate', lines: [['direct', 'blue', 'direct'], ['ring', 'violet', 'ring']] },
  queues: { unit: 'bytes', least: 1024, lines: [['queued', 'blue', 'queued']] },
  bells: { unit: 'rate', lines: [['shards woken', 'blue', 'rings'], ['main thread woken', 'violet', 'ringsBack']] },
};

/** By the position of their colour. A command keeps its colour for as long as it is among the most called. */
let coloredCommands: readonly (string | undefined)[] = [];

function commandLines(points: readonly Point[]): Line[] {
  const sums = new Map<string, number>();
  for (const { top } of points) {
    for (const [name, calls] of Object.entries(top)) sums.set(name, (sums.get(name) ?? 0) + calls);
  }
  const names = [...sums]
    .sort((a, b) => b[1] - a[1])
    .slice(0, COMMAND_COLORS.length)
    .map(([name]) => name);
  const added = names.filter((name) => !coloredCommands.includes(name));
  coloredCommands = COMMAND_COLORS.map((_, i) => names.find((name) => name === coloredCommands[i]) ?? added.shift());
  const lines = COMMAND_COLORS.flatMap((color, i): Line[] => {
    const name = coloredCommands[i];
    return name === undefined ? [] : [[name.replace('|', ' '), color, (point) => rateOf(name, point)]];
  });
  return [['all', 'grey', 'commands'], ...lines];
}

/** If a second's list is full, a command that is not in it may still have run. */
function rateOf(command: string, { top, isGap }: Point): number | null {
  return top[command] ?? (isGap || Object.keys(top).length >= TOP_COMMANDS ? null : 0);
}
