/** What each chart shows. A line is a label, a color, and a series' name or a function of a point. */
import { TOP_COMMANDS } from '../../history/series.js';

export const CHART_LINES = `
const COMMAND_COLORS = ['blue', 'green', 'violet', 'teal', 'pink'];

/** least is the lowest top of the axis, so that noise does not look like an event. */
const CHARTS = [
  { id: 'errors', write: 'rate', lines: [['errors', 'red', 'errors']] },
  { id: 'clients', write: 'count', least: 4, lines: [['connected', 'blue', 'clients'], ['blocked', 'violet', 'blocked']] },
  { id: 'stalls', write: 'micros', least: 50000, lines: [['late by', 'blue', 'late']] },
  { id: 'throughput', write: 'rate', linesOf: commandLines },
  { id: 'latency', write: 'micros', isLog: true, showsWorst: true, lines: [['slowest', 'grey', 'slowest'], ['p99', 'violet', 'p99'], ['p50', 'blue', 'p50']] },
  { id: 'hits', write: 'share', most: 1, lines: [['hit ratio', 'green', (point) => hitRatio([point])]] },
  { id: 'cpu', write: 'share', lines: [['CPU', 'blue', 'cpu']] },
  { id: 'traffic', write: 'flow', least: 1024, lines: [['out', 'blue', 'bytesOut'], ['in', 'green', 'bytesIn']] },
  { id: 'memory', write: 'bytes', least: 1024, hasLimit: true, lines: [['data', 'blue', 'used'], ['limit', 'grey', 'limit']] },
  { id: 'count', write: 'count', least: 4, lines: [['keys', 'blue', 'keys']] },
  { id: 'gone', write: 'rate', lines: [['evicted', 'violet', 'evicted'], ['expired', 'blue', 'expired']] },
  { id: 'commits', write: 'rate', lines: [['committed', 'blue', 'commits']] },
  { id: 'backlog', write: 'count', least: 4, lines: [['not yet committed', 'blue', 'pending'], ['largest lag', 'violet', 'lag']] },
  { id: 'sync', write: 'micros', least: 1000, lines: [['sync', 'blue', 'sync']] },
  { id: 'proposals', write: 'rate', lines: [['changes', 'violet', 'paxosChanges'], ['reads', 'blue', 'paxosReads'], ['conflicts', 'pink', 'paxosConflicts']] },
  { id: 'lanes', write: 'rate', lines: [['direct', 'blue', 'direct'], ['ring', 'violet', 'ring']] },
  { id: 'queues', write: 'bytes', least: 1024, lines: [['queued', 'blue', 'queued']] },
  { id: 'bells', write: 'rate', lines: [['shards woken', 'blue', 'rings'], ['main thread woken', 'violet', 'ringsBack']] },
];

/** By the position of their color. A command keeps its color for as long as it is among the most called. */
let coloredCommands = [];
function commandLines(list) {
  const sums = new Map();
  for (const { top } of list) for (const name in top) sums.set(name, (sums.get(name) ?? 0) + top[name]);
  const names = [...sums.keys()].sort((a, b) => sums.get(b) - sums.get(a)).slice(0, COMMAND_COLORS.length);
  const added = names.filter((name) => !coloredCommands.includes(name));
  coloredCommands = COMMAND_COLORS.map((_, i) => names.includes(coloredCommands[i]) ? coloredCommands[i] : added.shift());
  /* If a second's list is full, a command that is not in it may still have run. */
  const rateOf = (name) => ({ top, isGap }) => top[name] ?? (isGap || Object.keys(top).length >= ${TOP_COMMANDS} ? null : 0);
  return [['all', 'grey', 'commands'], ...coloredCommands.flatMap((name, i) => name === undefined ? [] : [[name.replace('|', ' '), COMMAND_COLORS[i], rateOf(name)]])];
}
`;
