/** The page of figures and the README's table, as pure functions of what was measured. */
import { REDIS_PEERS } from '../../test/support/installed.js';
import { KEYS } from '../scripts/workloads.js';
import { countText, formatNumber, formatRatio, formatWithUnit, type Unit } from '../support/format.js';
import { spreadOf } from '../support/statistics.js';
import { markdownTable } from '../support/table.js';
import { FLOOR, OURS } from '../types/context.js';
import { CHART_TITLE, chartOf } from './chart.js';
import {
  cpuOf,
  type Figure,
  figureOf,
  type Measured,
  type MeasuredNetwork,
  type MeasuredReplicated,
  type Samples,
  type Stored,
  throughputOf,
} from './measured.js';
import {
  CLUSTER_ROWS,
  FAR_READS,
  HIT_CALLERS,
  HIT_PLACES,
  IDLE_ROWS,
  LARGE_DATA,
  LARGEST_DATA,
  MEMORY_MODES,
  MEMORY_STEPS,
  type Mode,
  memoryIdOf,
  ONE_NODE_ROWS,
  REPLICATED_ROWS,
  type Row,
} from './rows.js';

export const README_TABLE = /(?<=<!-- figures -->\n)[\s\S]*?(?=<!-- \/figures -->)/;

const ONE_NODE_HEAD = ['', 'throughput', 'CPU time', 'with a log: throughput', 'CPU time'];

/** The text of each generated file, by its path from the project's root. Of the README, only the table changes. */
export function documentsOf(stored: Stored, readme: string): Record<string, string> {
  return {
    'docs/performance.md': pageOf(stored),
    'docs/performance.svg': chartOf(stored.measured),
    'README.md': readme.replace(README_TABLE, () => readmeTableOf(stored)),
  };
}

type Cell = (figure: Figure | undefined, unit: Unit) => string;

const ratioCell: Cell = (figure) => (figure === undefined ? '' : `${formatRatio(figure.ratio.median)}x`);
const fullCell: Cell = (figure, unit) =>
  figure === undefined ? '' : `**${ratioCell(figure, unit)}** (${formatWithUnit(figure.ours, unit)})`;
const mebibytes = (bytes: number): string => formatWithUnit(bytes, 'bytes');

function rowsOf(measured: Samples, rows: readonly Row[], modes: readonly Mode[], cell: Cell): string[][] {
  return rows.map((row) => [
    row.title,
    ...modes.flatMap((mode) => [
      cell(throughputOf(measured, mode, row), 'per second'),
      cell(cpuOf(measured, mode, row), 'us'),
    ]),
  ]);
}

function peersText({ machine }: Measured): string {
  return REDIS_PEERS.map(({ title, program }) => `${title} ${machine.peers[program]}`).join(' and ');
}

function readmeTableOf({ measured, replicated }: Stored): string {
  const shown = (rows: readonly Row[]) => rows.filter(({ isInReadme }) => isInReadme);
  const head = ['three nodes against Redis with two replicas', 'throughput', 'CPU time'];
  return `Ratios to the better of ${peersText(measured)}, on ${countText(measured.machine.cores, 'core')} shared with the client.
More throughput is better, and less CPU time per request. ${measured.note ?? ''}

${markdownTable([ONE_NODE_HEAD, ...rowsOf(measured, shown(ONE_NODE_ROWS), ['plain', 'log'], ratioCell)])}

${markdownTable([head, ...rowsOf(replicated, shown(REPLICATED_ROWS), ['replicated'], ratioCell)])}

${memoryTable(measured)}

[All figures, and the method](docs/performance.md).
`.replace(/ +$/gm, '');
}

function floorTable(measured: Measured): string {
  const rows = ONE_NODE_ROWS.filter(({ workload }) => workload.hasFloor).map((row) => [
    row.title,
    ...[OURS, FLOOR].map((server) => ratioCell(throughputOf(measured, 'plain', row, server), 'per second')),
    ...[OURS, FLOOR].map((server) => ratioCell(cpuOf(measured, 'plain', row, server), 'us')),
  ]);
  return markdownTable([['', 'throughput: ringshard', 'floor', 'CPU time: ringshard', 'floor'], ...rows]);
}

function memoryTable(measured: Measured): string {
  const rows = MEMORY_STEPS.map((step) => [
    step === 0 ? 'empty' : countText(step * measured.keys, 'key'),
    ...MEMORY_MODES.map((mode) => {
      const figure = figureOf(measured, memoryIdOf(mode, step));
      return figure
        ? `${ratioCell(figure, 'bytes')} (${mebibytes(figure.ours)} against ${mebibytes(figure.theirs)})`
        : '';
    }),
  ]);
  return markdownTable([['resident memory', 'without a log', 'with a log'], ...rows]);
}

const medianOf = (metrics: Samples['metrics'], id: string, server: string): number | undefined =>
  spreadOf(metrics.find((one) => one.id === id)?.samples[server] ?? [])?.median;

function networkTable({ metrics }: MeasuredNetwork): string {
  const cell = (label: string, place: string): string => {
    const [share, rate = 0, cpu = 0] = ['share', 'per-second', 'cpu'].map((name) =>
      medianOf(metrics, `${label}/${name}`, place),
    );
    const own = `${formatWithUnit(rate, 'per second')}, ${formatWithUnit(cpu, 'us')}`;
    return share === undefined ? own : `**${formatRatio(share)}x** (${own})`;
  };
  const rows = [...new Set(metrics.map(({ label }) => label))].map((label) => [
    label.replace(/(.*)-(\d+)ms/, '$2 ms: $1'),
    ...['leader', 'follower', 'spread'].map((place) => cell(label, place)),
  ]);
  return markdownTable([['round trip and load', 'clients at the leader', 'at a follower', 'at all nodes'], ...rows]);
}

function replicatedSection(run: MeasuredReplicated): string {
  const floorRows = REPLICATED_ROWS.filter(({ workload }) => workload.hasFloor).map((row) => [
    row.title,
    fullCell(throughputOf(run, 'replicated', row, FLOOR), 'per second'),
    fullCell(cpuOf(run, 'replicated', row, FLOOR), 'us'),
    ratioCell(cpuOf(run, 'replicated', row, OURS, FLOOR), 'us'),
  ]);
  const far = fullCell(figureOf(run, FAR_READS.id, 'follower', 'leader'), 'per second');
  const idleRows = IDLE_ROWS.map(({ id, title }) => [title, `${medianOf(run.metrics, id, OURS)?.toFixed(1)} %`]);
  return `The peer is a Redis ${run.redis} primary with two replicas, and all servers have \`appendfsync everysec\`. CPU time is that of
all three processes, which share the machine's cores and disk. Writes go to the leader, which answers when two nodes have
them. Redis waits for a replica only in the row with \`WAIT 1\`, and its replicas may answer with stale data.

${markdownTable([['', 'throughput', 'CPU time'], ...rowsOf(run, REPLICATED_ROWS, ['replicated'], fullCell)])}

The floor here is a majority write in three plain Node.js processes, which log the requests without parsing them.

${markdownTable([['', 'floor: throughput', 'CPU time', "ringshard's CPU time against the floor"], ...floorRows])}

With round trips of ${FAR_READS.roundTripMs} ms between the nodes, and ${formatNumber(FAR_READS.writesPerSecond)} writes a second to other keys, ${FAR_READS.connections} clients at a follower get
${far} of the GETs that they get at the leader.

${markdownTable([['an idle node', 'share of one core'], ...idleRows])}

[\`npm run bench:cluster -- --replicated\`](contribute/benchmarks.md#three-nodes-against-replicas) measured this on ${run.date}, at commit ${run.commit}:
${run.setup}.`;
}

function hitsSection(run: Stored['hits']): string {
  const rows = HIT_CALLERS.map((callers) => [
    countText(callers, 'caller'),
    ...HIT_PLACES.map((place) => fullCell(figureOf(run, `hits/${callers}`, place), 'per second')),
  ]);
  return `One process reads objects of 1 kB with [\`cached()\`](guide/caching.md). With the peers it uses GET and \`JSON.parse\`.

${markdownTable([['hits a second', 'from the server', 'from the local cache'], ...rows])}

\`npm run bench:cache -- --hits\` measured this on ${run.date}, at commit ${run.commit}:
${run.setup}.`;
}

function nextSection(run: Stored['next']): string {
  const rows = ['up', 'silent', 'down'].map((state) => [state, fullCell(figureOf(run, state, OURS, 'no cache'), 'us')]);
  return `The median latency of a page of [Next.js](guide/nextjs.md), against rendering it without a cache. Less is better.

${markdownTable([['the server is', 'latency'], ...rows])}

\`npm run bench:cache -- --next\` measured this on ${run.date}, at commit ${run.commit}:
${run.setup}.`;
}

function pageOf({ measured, network, replicated, hits, next }: Stored): string {
  const { date, commit, machine, rounds, requests, note } = measured;
  return `# Performance

<!-- Written by \`npm run bench:figures\` from bench/figures/*.json. Change bench/figures, not this file. -->

Each ratio is ringshard's figure divided by that of Redis or Valkey, whichever is better at that figure in the same run.
Above 1x is better for throughput. Below 1x is better for CPU time and memory.

![${CHART_TITLE}](performance.svg)

The bars are medians, and the lines span the rounds.

## One node

ringshard's own requests a second and CPU time per request are in brackets. With a log, all servers run with
\`appendonly yes\` and \`appendfsync everysec\`.

${markdownTable([ONE_NODE_HEAD, ...rowsOf(measured, ONE_NODE_ROWS, ['plain', 'log'], fullCell)])}

The script of EVALSHA has a GET and a SET, and the transaction five of each. Either counts as one request.

## The floor

The floor is a Node.js server that parses and stores nothing: it reads, and writes a fixed reply. Its ratios to the same
peer show how much of a gap is due to Node.js. There is no log.

${floorTable(measured)}

## Three nodes

${replicatedSection(replicated)}

## Three nodes that sync every write

The clients talk to the leader, which answers when two of the three nodes have synced the write. The peer is a *single*
server with \`appendfsync always\`, so these ratios show the price of replication. CPU time is that of all three nodes,
which share the machine's cores and disk.

${markdownTable([['', 'throughput', 'CPU time'], ...rowsOf(measured, CLUSTER_ROWS, ['cluster'], fullCell)])}

## Three nodes with delay

Here the ratios are to plain SETs at the same place in the same run. Each caller has one request or job at a time.
*Mixed* is GET, SET and a rate limiter script on one shared connection, and *BullMQ* counts completed jobs. The
microseconds are the CPU time of all three nodes per request.

${networkTable(network)}

[\`npm run bench:network\`](contribute/benchmarks.md#links-with-delay) measured this on ${network.date}, at commit ${network.commit}:
${network.setup}.

## The cache library

${hitsSection(hits)}

${nextSection(next)}

## Memory

Resident memory of the whole process, measured once: ringshard's, which includes Node.js, against the better peer's. Keys
have 16 B and values 64 B.

${memoryTable(measured)}

## Method

| | |
| --- | --- |
| measured | ${date}, commit ${commit}${note === undefined ? '' : `. ${note}`} |
| machine | ${machine.cpu}, ${countText(machine.cores, 'core')}, ${machine.memoryGib} GiB; ${machine.system} |
| ringshard | ${machine.ringshard} with one shard, on Node.js ${machine.node} |
| peers | ${peersText(measured)}, without snapshots and otherwise with their defaults |
| length | ${countText(rounds, 'round')} after one to warm up, each with up to ${formatNumber(requests)} requests for a figure |

The servers and one client process run on the same machine, over loopback. Within a round the servers take turns in
short slices, so that changes in the machine's speed hit all alike. A ratio is the median of the rounds' ratios.
Each connection waits for its replies before it sends more, and every reply is checked. Requests go to ${formatNumber(KEYS)} random
keys with values of 64 B, to ${formatNumber(LARGE_DATA.keys)} with 16 KiB, or to ${formatNumber(LARGEST_DATA.keys)} with 256 KiB. LPUSH and SADD add the names of those keys.

Without a pipeline the client is often the limit, and CPU time then says more than throughput. It counts all threads of
a server, but not the process that a peer forks to rewrite its log.

\`npm run bench:figures\` repeats the run in a checkout. To measure your own workload, use [the load generator](guide/load.md).
`;
}
