/** The board and the alert rules in examples/grafana ask only for series and labels that servers export. */
import { readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { makeAuthority, writeFiles } from '../../support/certificates.js';
import type { ClusterNode } from '../../support/cluster/node.js';
import { ask, Groups } from '../../support/groups.js';
import { startHttpServer } from '../../support/http-server.js';

const read = (name: string) => readFileSync(new URL(`../../../examples/grafana/${name}`, import.meta.url), 'utf8');

interface Query {
  readonly name: string;
  readonly expression: string;
  /** A legend or an alert's texts. */
  readonly template: string;
}

interface Board {
  readonly panels: { title: string; targets?: { expr: string; legendFormat?: string }[] }[];
  readonly templating: { list: { name: string; type: string; query: string }[] };
}

const board: Board = JSON.parse(read('dashboard.json'));
const QUERIES: Query[] = [
  ...board.panels.flatMap(({ title, targets = [] }) =>
    targets.map(({ expr, legendFormat = '' }) => ({ name: title, expression: expr, template: legendFormat })),
  ),
  ...board.templating.list.flatMap(({ name, type, query }) =>
    type === 'query' ? { name, expression: query, template: '' } : [],
  ),
  ...[...read('alerts.yml').matchAll(/alert: (\w+)\s+expr: (.*?)\n +(?:for|labels):.*?summary: ([^\n]*)/gs)].map(
    ([, name = '', expression = '', template = '']) => ({ name, expression, template }),
  ),
];
/** Series that only a server with a log has. */
const NOT_STANDALONE = /^ringshard_(raft_|cluster_|groups|bins_|move)/;

const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1] as string);
const seriesOf = (expression: string) => all(expression, /\b((?:redis|ringshard)_\w+)/g);

/** The labels of each series. */
function exported(text: string): Map<string, string[]> {
  const samples = [...text.matchAll(/^(\w+)(\{.*\})? \S+$/gm)];
  return new Map(samples.map(([, name = '', labels = '']) => [name, all(labels, /(\w+)="/g)]));
}

let standalone: string;
let nodes: string;
let cluster: Groups;

async function scrapeStandalone(): Promise<string> {
  const { cert, key } = await (await makeAuthority()).issue('server');
  const files = writeFiles({ 'own.crt': cert, 'own.key': key });
  const http = await startHttpServer({
    tlsPort: 'any',
    tlsCertFile: files.path('own.crt'),
    tlsKeyFile: files.path('own.key'),
    tlsAuthClients: 'no',
  });
  try {
    await http.json('POST', '/v1/commands', ['SET', 'text', 'x']);
    await http.json('POST', '/v1/commands', ['INCR', 'text']);
    return (await http.ask('GET', '/metrics')).text;
  } finally {
    await http.server.close();
    rmSync(files.folder, { recursive: true });
  }
}

async function scrapeCluster(): Promise<string> {
  cluster = await Groups.start(1, { replicas: 2, options: { shards: 1, 'availability-zone': 'rack' } });
  for (const node of cluster.nodes) await ask(node, 'MSET', '{a}1', 'x', '{a}2', 'x');
  for (const node of cluster.nodes) await ask(node, 'INCR', '{a}1').catch(() => {});
  const scrape = async ({ ports }: ClusterNode) => (await fetch(`http://127.0.0.1:${ports.http}/metrics`)).text();
  return (await Promise.all(cluster.nodes.map(scrape))).join('');
}

beforeAll(async () => {
  [standalone, nodes] = await Promise.all([scrapeStandalone(), scrapeCluster()]);
});
afterAll(() => cluster?.end());

it('finds every rule', () => {
  expect(QUERIES.filter(({ name }) => name.startsWith('Ringshard')).length).toBe(
    read('alerts.yml').split('- alert:').length - 1,
  );
});

it('names only series that a standalone server or a cluster exports', () => {
  const wanted = QUERIES.flatMap(({ expression }) => seriesOf(expression));
  expect(wanted.length).toBeGreaterThan(50);
  const [alone, inCluster] = [exported(standalone), exported(nodes)];
  expect(wanted.filter((name) => !NOT_STANDALONE.test(name) && !alone.has(name))).toEqual([]);
  expect(wanted.filter((name) => !name.includes('_tls_') && !inCluster.has(name))).toEqual([]);
});

it('selects, groups and shows only labels that those series have', () => {
  const known = exported(standalone + nodes);
  for (const { name, expression, template } of QUERIES) {
    // Prometheus adds the first two.
    const has = ['job', 'instance', ...seriesOf(expression).flatMap((series) => known.get(series) ?? [])];
    const used = [
      ...all(expression, /(\w+)=~?"/g),
      ...all(expression, /\b(?:by|on) \(([^)]*)\)/g).flatMap((list) => list.split(', ')),
      ...all(template, /\{\{(?: \$labels\.)?(\w+)/g),
    ];
    expect(has, name).toEqual(expect.arrayContaining(used));
  }
});

it('takes rates only of counters and histograms', () => {
  const rated = QUERIES.flatMap(({ expression }) => all(expression, /(?:rate|increase)\((\w+)/g));
  const kinds = (name: string) => new RegExp(`^# TYPE ${name.replace(/_bucket$/, '')} (counter|histogram)$`, 'm');
  expect(rated.filter((name) => !kinds(name).test(nodes))).toEqual([]);
});

it('has every series that an alert takes a rate of before its first event', () => {
  const rated = all(read('alerts.yml'), /(?:rate|increase)\((\w+(?:\{.*?\})?)\[/g);
  // A command has no latencies before its first call. That alert needs ten minutes of calls anyway.
  const counters = rated.filter((series) => !series.endsWith('_bucket'));
  expect(counters).toContain('redis_errors_total{err="OOM"}');
  const samples = nodes.replaceAll(/group="\w+",/g, '');
  expect(counters.filter((series) => !samples.includes(`\n${series} `))).toEqual([]);
});

it('counts each call in the latency histograms', () => {
  expect(standalone).toContain('redis_commands_latencies_usec_count{cmd="set"} 1\n');
  const writes = all(nodes, /^ringshard_raft_write_duration_seconds_count (\d+)$/gm).map(Number);
  expect(Math.min(...writes)).toBeGreaterThanOrEqual(2);
});
