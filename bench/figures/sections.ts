/** The sections of docs/performance.md. One whose parts are not stored is empty. */

import { REDIS_COLUMNS } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import { countText, formatNumber } from '../support/format.js';
import { KEYS } from '../support/workloads.js';
import { CHART_TITLE } from './chart.js';
import { diskSection } from './disk-section.js';
import { figureOf, type Measured, medianOf, peersText, type Stored } from './measured.js';
import { MISSES_TITLE } from './misses-chart.js';
import { pagesSection } from './pages.js';
import type { PartName } from './parts.js';
import { protocolsSection } from './protocols-section.js';
import {
  DEPLOY_FIGURES,
  DEPLOYS,
  FULL_MEBIBYTES,
  HIT_CALLERS,
  HIT_PLACES,
  LARGE_DATA,
  LARGEST_DATA,
  ONE_NODE_MODES,
  ONE_NODE_ROWS,
  OVERLAP,
  OVERLAP_ROWS,
  REPLICATED_ROWS,
  SPLIT,
  SPLIT_ROWS,
  STORAGE_KINDS,
  STORAGE_RUNS,
  TAKEOVERS,
} from './rows.js';
import { shardsSection } from './shards-section.js';
import {
  againstCell,
  fullCell,
  introduced,
  memoryTable,
  paragraphs,
  requestTable,
  tableOf,
  valueCell,
} from './tables.js';

const REAL_ROWS = {
  misses: 'miss ratio',
  'missed-bytes': 'byte miss ratio',
  cpu: 'CPU time per lookup',
  p50: 'p50',
  'usual-p99': 'p99 of the median second',
  p99: 'p99',
  p999: 'p99.9',
  resident: 'resident memory',
};

function serversTable(corner: string, run: Measured | undefined): string {
  if (run === undefined) return '';
  const all = [...REDIS_COLUMNS, { name: 'memcached', title: 'memcached' }];
  const peers = all.filter(({ name }) => medianOf(run, 'p99', name) !== undefined);
  const rows = Object.entries(REAL_ROWS).map(([id, title]) => [
    title,
    id === 'resident' ? valueCell(run, id) : fullCell(figureOf(run, id)),
    ...peers.map(({ name }) => valueCell(run, id, name)),
  ]);
  return paragraphs(tableOf([corner, OURS, ...peers.map(({ title }) => title)], rows), run.caveats.join('\n'));
}

function realSection({ real, 'real-log': log, 'real-text': text }: Stored): string {
  return introduced(
    `## A real cache

The cache is full and evicts. Keys follow Zipf's law, with values of 100 B to 100 KiB and TTLs of 10 s to 10 min. A
*lookup* is a GET, and a SET after a miss. Lookups arrive in an open loop, and latency counts from when they were due.
All processes get the same resident memory ([method](methods.md#a-real-cache)).

Random values show what [size-aware eviction](operate/memory.md#large-values-go-sooner) gains in hit ratio, and what it
costs in missed bytes. The JSON and HTML are cut from the files of npm packages, and ringshard also
[compresses](operate/memory.md#compression) them.

With a log, a few stalls of each server decide its p99 and p99.9, so those ratios vary severalfold from run to run. The
row *p99 of the median second* is steadier.`,
    serversTable('JSON and HTML', text),
    serversTable('random values', real),
    serversTable('random values, with a log', log),
  );
}

function curveSection({ curve }: Stored): string {
  if (curve === undefined) return '';
  return `## Misses against memory

![${MISSES_TITLE}](misses.svg)

These are the keys and values of the real cache, without TTLs ([method](methods.md#misses-against-memory)). ringshard's
lines begin further right, because its process includes Node.js.`;
}

function requestsSection({ requests }: Stored): string {
  if (requests === undefined) return '';
  return `## One node

![${CHART_TITLE}](performance.svg)

The lines span the ratios of the single rounds.

${requestTable(requests, ONE_NODE_ROWS, ONE_NODE_MODES)}

The script of EVALSHA has a GET and a SET, and the transaction five of each. Either counts as one request.`;
}

function threadsSection({ threads }: Stored): string {
  const rows = Object.entries({ TCP: 'through sockets', TLS: 'through sockets with TLS', saturated: 'saturated' }).map(
    ([id, title]) => [
      title,
      ...['main', 'all'].map((of) => againstCell(figureOf(threads, `${id}/${of}`, 'with', 'without'))),
    ],
  );
  return introduced(
    `## I/O threads

CPU time per GET of 50 clients with I/O threads, against ringshard without them. The main thread's time bounds the rate on many cores.
*Saturated* means that a thread without sockets feeds it through the same rings, so that it never waits.`,
    tableOf(['', 'main thread', 'all threads'], rows),
  );
}

const JSON_WAIT_ROWS = {
  'SET of 15 MB, records': 'JSON.SET of 15 MB',
  'GET of 15 MB': 'JSON.GET of 15 MB',
  'GET with a filter': 'JSON.GET with a filter on 9 MB',
  any: 'the worst of all long JSON commands',
};

function jsonSection({ 'json-long': long }: Stored): string {
  const waits = Object.entries(JSON_WAIT_ROWS).map(([id, title]) => [
    title,
    ...['wait', 'time'].map((kind) => valueCell(long, `json-long/${kind}/${id}`)),
  ]);
  return introduced(
    `## Long JSON commands

They run in steps. These figures are without a log: [with one](reference/with-a-log.md), other clients wait for the whole of a long write.`,
    tableOf(['', "others' longest wait", "the command's time"], waits),
  );
}

function searchSection({ search }: Stored): string {
  const scans = ['flat/clustered', 'flat/noise', 'hnsw/clustered', 'hnsw/unequal', 'hnsw/sparse', 'hnsw/noise'].map(
    (id) => [
      id.replace(/(.*)\//, (_, kind: string) => `${kind.toUpperCase()}, `),
      ...['time', 'cpu'].map((kind) => againstCell(figureOf(search, `knn/${id}/${kind}`))),
      valueCell(search, `knn/${id}/recall`),
    ],
  );
  const graphs = (search?.metrics ?? [])
    .filter(({ id }) => /^graph\/\d+\/time$/.test(id))
    .map(({ id, label }) => [
      label.replace(': time', ''),
      ...[OURS, 'ef-30', 'ef-100'].flatMap((server) => [
        valueCell(search, id, server),
        valueCell(search, id.replace('time', 'recall'), server),
      ]),
    ]);
  const loads = [
    ['HSET until searchable, against VADD: FLAT', againstCell(figureOf(search, 'load/flat/rate'))],
    ['the same for HNSW', againstCell(figureOf(search, 'load/hnsw/rate'))],
  ];
  return introduced(
    '## Search',
    introduced(
      `The 10 nearest vectors, against Redis's exact scan, \`VSIM ... TRUTH\`. The vectors are [synthetic](methods.md#search).
Clustered ones vary along few directions, and unequal ones along few axes. Noise is the worst case for HNSW.`,
      tableOf(['', 'time', 'CPU time', 'recall'], scans),
    ),
    introduced(
      "A field declared HNSW, against Redis's real graph of the clustered vectors:",
      tableOf(['', 'time', 'recall', 'Redis with EF 30', 'recall', 'with EF 100', 'recall'], graphs),
    ),
    tableOf(['loading', 'throughput'], loads),
  );
}

function storageSection({ storage: run, overlap, split }: Stored): string {
  const cells = (id: string, cell = fullCell): string[] =>
    STORAGE_KINDS.map((kind) => cell(figureOf(run, `${kind.id}/${id}`)));
  const rows = [
    ['CPU time per lookup', ...cells('lookups/cpu')],
    ['p99', ...cells('lookups/p99')],
    ['miss ratio', ...cells('lookups/misses')],
    ['resident memory above `maxmemory`', ...cells('lookups/above', againstCell)],
    ["an idle node's share of one core", ...cells('lookups/idle', againstCell)],
    ...STORAGE_RUNS.map(({ row }) => [`${row.title}: throughput`, ...cells(`${row.workload.name}/per-second`)]),
  ];
  return introduced(
    `## A cache on three nodes

The columns are the [kinds of storage](operate/cluster-start.md#cache-or-store) with their defaults, at a replication factor
of one or three. The baseline is three Redis servers: without persistence for a cache, and with \`appendfsync everysec\` for
a store. The caches are full, have the same \`maxmemory\`, and get a light load of [the real cache](#a-real-cache). CPU time is
that of all three processes. Redis replicates asynchronously. ringshard acknowledges a write when two of three copies have
it, synced if they are on disk ([method](methods.md#a-cache-on-three-nodes)).`,
    tableOf(['', ...STORAGE_KINDS.map(({ title }) => title)], rows),
    tableOf(
      ['one copy', 'until every key can be stored again'],
      TAKEOVERS.map(({ id, title }) => [title, valueCell(run, id)]),
    ),
    tableOf(
      ['a rolling restart with one copy', ...DEPLOYS.map(({ title }) => title)],
      DEPLOY_FIGURES.map(({ id, label }) => [label, ...DEPLOYS.map((deploy) => valueCell(run, `${deploy.id}/${id}`))]),
    ),
    tableOf(
      [
        `one copy: ${OVERLAP.requests} at once on a plain connection`,
        ...OVERLAP.roundTripsMs.map((ms) => `round trips of ${ms} ms`),
      ],
      OVERLAP_ROWS.map(({ id, label }) => [
        label,
        ...OVERLAP.roundTripsMs.map((ms) => valueCell(overlap ?? run, `${OVERLAP.id}/${id}/${ms}`)),
      ]),
    ),
    ...(overlap?.caveats ?? []),
    tableOf(
      ['one copy: a split script over two groups', 'with its locks'],
      SPLIT_ROWS.filter(({ unit }) => unit !== 'us').map(({ id, label }) => [
        label,
        valueCell(split ?? run, `${SPLIT.id}/${id}`),
      ]),
    ),
  );
}

function replicatedSection({ replicated: run }: Stored): string {
  if (run === undefined) return '';
  return `## Three nodes that sync once a second

The baseline is a Redis primary with two replicas, and here ringshard too has \`appendfsync everysec\`. CPU time is that of
all three processes, which share the machine's cores and disk. Writes go to the leader, which answers when two nodes have
them. Redis waits for a replica only in the row with \`WAIT 1\`, and its replicas may answer with stale data
([method](methods.md#three-nodes-against-replicas)).

${requestTable(run, REPLICATED_ROWS, ['replicated'])}`;
}

function librarySection({ hits, next }: Stored): string {
  const hitRows = HIT_CALLERS.map((callers) => [
    countText(callers, 'caller'),
    ...HIT_PLACES.map((place) => fullCell(figureOf(hits, `hits/${callers}`, place))),
  ]);
  const nextRows = ['up', 'silent', 'down'].map((state) => [state, fullCell(figureOf(next, state, OURS, 'no cache'))]);
  return introduced(
    '## The cache library',
    introduced(
      'One process reads objects of 1 kB with [`cached()`](guide/caching.md). With the peers it uses GET and `JSON.parse`.',
      tableOf(['hits a second', 'from the server', 'from the local cache'], hitRows),
    ),
    introduced(
      'The median latency of a page of [Next.js](guide/nextjs.md), against rendering it without a cache. Less is better.',
      tableOf(['the server is', 'latency'], nextRows),
    ),
  );
}

function memorySection({ memory }: Stored): string {
  return introduced(
    `## Memory

Resident memory of the whole process, measured once: ringshard's, which includes Node.js, against the better peer's. Keys
have 16 B and values 64 B.`,
    memoryTable(memory),
  );
}

const hardwareOf = ({ machine: { cpu, cores, memoryGib, system } }: Measured): string | undefined =>
  cpu && `${cpu}, with ${cores} cores, ${memoryGib} GiB and ${system}`;

/** Each machine once, however many parts have used it. */
const machinesOf = (runs: readonly Measured[]): string[] => [...new Set(runs.flatMap((run) => hardwareOf(run) ?? []))];

const listOf = (texts: readonly string[]): string => new Intl.ListFormat('en-GB').format(new Set(texts));

function machineText(runs: readonly Measured[]): string {
  const machines = machinesOf(runs);
  const nodes = runs.flatMap(({ machine: { node } }) => (node ? `Node.js ${node}` : []));
  const peers = runs.flatMap((run) => peersText(run).split(/, | and /)).filter((text) => text !== '');
  const numbered = machines.map((machine, i) => `${i + 1}. ${machine}\n`).join('');
  const where =
    machines.length > 1
      ? `Each part ran on one of these machines, so compare only ratios between tables:\n\n${numbered}`
      : `The machine: ${machines.join()}.`;
  return `${where}
The programs: ${listOf([...nodes, ...peers])}.`;
}

/** How to repeat the parts of a section, and on which of the numbered machines they ran. */
function originText(stored: Stored, parts: readonly PartName[]): string {
  const all = machinesOf(Object.values(stored));
  const used = machinesOf(parts.flatMap((name) => stored[name] ?? []));
  const numbers = used.map((machine) => `${all.indexOf(machine) + 1}`).sort();
  const where = all.length > 1 ? ` on [machine${used.length > 1 ? 's' : ''} ${listOf(numbers)}](#method)` : '';
  return `Measured${where} by \`npm run bench -- figures --only ${parts.join()}\`.`;
}

function methodSection(stored: Stored): string {
  return `## Method

The servers and one client process run on the same machine, over loopback. ringshard has one shard, and the peers take no
snapshots. The servers take turns in short slices, so that changes in the machine's speed hit all alike. A figure is the
median of its rounds, and a ratio is the quotient of two such medians.

In the rows of single commands, each connection waits for its replies before it sends more, and every reply is checked.
Requests go to ${formatNumber(KEYS)} random keys with values of 64 B, to ${formatNumber(LARGE_DATA.keys)} with 16 KiB, or to ${formatNumber(LARGEST_DATA.keys)} with 256 KiB. LPUSH and SADD add the
names of those keys, and ZPOPMIN always finds a member. A full cache has ${FULL_MEBIBYTES} MiB and \`allkeys-lru\`, and gets new keys.

Without a pipeline the client is often the limit, and CPU time then says more than throughput. It counts all threads of
a server. The process that a peer forks to rewrite its log counts only in the real cache.

${machineText(Object.values(stored))}

[The methods](methods.md) say how to run each section's command. \`bench/figures/<part>.json\` has a part's samples, settings,
machine, date and commit.`;
}

/** Each section, and the parts that it shows. */
const SECTIONS: readonly (readonly [(stored: Stored) => string, ...PartName[]])[] = [
  [realSection, 'real-text', 'real', 'real-log'],
  [curveSection, 'curve'],
  [diskSection, 'disk'],
  [pagesSection, 'sites'],
  [requestsSection, 'requests'],
  [memorySection, 'memory'],
  [storageSection, 'storage', 'overlap', 'split'],
  [replicatedSection, 'replicated'],
  [shardsSection, 'shards'],
  [threadsSection, 'threads'],
  [protocolsSection, 'protocols'],
  [jsonSection, 'json-long'],
  [searchSection, 'search'],
  [librarySection, 'hits', 'next'],
];

export function sectionsOf(stored: Stored): string[] {
  const sections = SECTIONS.map(([section, ...parts]) => {
    const text = section(stored);
    return text && paragraphs(text, originText(stored, parts));
  });
  return [...sections, methodSection(stored)];
}
