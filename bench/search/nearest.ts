/** The parts with vectors: FT.SEARCH with KNN, and Redis's VSIM. */
import { busiestThreads, probe } from '../snapshot/prober.js';
import { countText } from '../support/format.js';
import { matchesFilter } from '../support/options.js';
import type { Reply, Words } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { printProgress } from '../support/run.js';
import { addCost, type Context, type Cost, type Row, ringshard, type Subject, withSubjects } from './subject.js';
import { bytesOf, K, Vectors } from './vectors.js';

interface Searcher {
  readonly column: string;
  readonly subject: Subject;
  /** Returns the numbers of the rows. */
  search(query: Float32Array): Promise<number[]>;
  /** It has vectors of another shape, so only its time counts. */
  readonly hasOtherRows?: boolean;
}

const CHEAPEST_GRAPH = ['NOQUANT', 'M', 4, 'EF', 1];
export const GRAPH_EFFORTS = [30, 100];

function knn(subject: Subject): Searcher {
  const words = ['FT.SEARCH', 'index', `*=>[KNN ${K} @vector $query]`, 'NOCONTENT', 'DIALECT', 2, 'PARAMS', 2, 'query'];
  const search = async (query: Float32Array) =>
    ((await subject.call(...words, bytesOf(query))) as Reply[]).slice(1).map((key) => Number(String(key).slice(4)));
  return { column: 'ringshard', subject, search };
}

/** Searches that are timed need NOTHREAD, because the CPU time of a thread that has ended is not counted. */
function vsim(subject: Subject, options: Words, column = 'redis'): Searcher {
  const search = async (query: Float32Array) =>
    ((await subject.call('VSIM', 'set', 'FP32', bytesOf(query), 'COUNT', K, ...options)) as Reply[]).map(Number);
  return { column, subject, search };
}

async function createIndex(subject: Subject, algorithm: string, dimensions: number): Promise<void> {
  const field = ['vector', 'VECTOR', algorithm, 6, 'TYPE', 'FLOAT32', 'DIM', dimensions, 'DISTANCE_METRIC', 'COSINE'];
  await subject.call('FLUSHALL', 'SYNC');
  await subject.call('FT.CREATE', 'index', 'PREFIX', 1, 'doc:', 'SCHEMA', ...field);
}

async function hset(subject: Subject, { rows }: Vectors, from: number, to: number): Promise<void> {
  await subject.write(from, to, (i) => ['HSET', `doc:${i}`, 'vector', bytesOf(rows[i] as Float32Array)]);
  await subject.expectIndexed(to);
}

function vadd(subject: Subject, { rows }: Vectors, from: number, to: number, options: Words): Promise<void> {
  return subject.write(from, to, (i) => ['VADD', 'set', 'FP32', bytesOf(rows[i] as Float32Array), i, ...options]);
}

function generate({ options }: Context, shape: string, rows: number): Vectors {
  printProgress(`generating ${countText(rows, 'vector')}: ${shape}\n`);
  return new Vectors(shape, options.dimensions, options.rounds * options.queries, rows);
}

/** Each round has queries of its own, and the recall is that of all rounds. */
async function compare(context: Context, row: Row, searchers: readonly Searcher[], vectors: Vectors, size: number) {
  const { options, metrics } = context;
  printProgress(`${row.id}\n`);
  const runs = searchers.map((searcher) => ({ ...searcher, found: [] as number[][] }));
  // The warm-up searches for stored vectors, so that no query is repeated.
  for (const { search } of runs) {
    const end = performance.now() + options.seconds * 1000;
    for (let i = 0; performance.now() < end; i++) await search(vectors.rows[i % size] as Float32Array);
  }
  for (let round = 0; round < options.rounds; round++) {
    const queries = vectors.queries.slice(round * options.queries, (round + 1) * options.queries);
    for (const { column, subject, search, found } of rotated(runs, round)) {
      const cost = await subject.cost(queries.length, async () => {
        for (const query of queries) found.push(await search(query));
      });
      addCost(metrics, row, column, round, cost);
    }
  }
  const recall = { ...row, id: `${row.id}/recall`, label: `${row.label}: recall`, unit: 'percent' } as const;
  for (const { column, found } of runs.filter(({ hasOtherRows }) => !hasOtherRows))
    metrics.add({ ...recall, better: 'more' }, column, 0, 100 * vectors.recall(found, size));
}

async function measureWait({ options, metrics }: Context, name: string, searchers: Searcher[], { queries }: Vectors) {
  const row = { group: 'The longest GET beside searches', unit: 'ms' } as const;
  printProgress(`wait/${name}\n`);
  for (let round = 0; round < options.rounds; round++) {
    for (const { column, subject, search } of rotated(searchers, round)) {
      const threads = busiestThreads(subject.server, 2);
      const end = performance.now() + options.seconds * 1000;
      const isOver = () => performance.now() > end;
      const keepSearching = async () => {
        for (let i = 0; !isOver(); i++) await search(queries[i % queries.length] as Float32Array);
      };
      const [{ get }] = await Promise.all([probe(subject.server, threads, isOver), keepSearching()]);
      metrics.add({ ...row, id: `wait/${name}/time`, label: `${name}: wait` }, column, round, get.longest);
      if (column === 'ringshard')
        metrics.add(
          { ...row, id: `wait/${name}/cpu`, label: `${name}: a thread's CPU time in it` },
          column,
          round,
          get.work,
        );
    }
  }
}

function addLoad({ metrics }: Context, name: string, column: string, { us, cpuUs }: Cost): void {
  const group = 'Loading until searchable, against VADD';
  metrics.add({ id: `load/${name}/rate`, group, label: `${name}: vectors`, unit: 'per second' }, column, 0, 1e6 / us);
  metrics.add({ id: `load/${name}/cpu`, group, label: `${name}: CPU time for each`, unit: 'us' }, column, 0, cpuUs);
}

/** The parts knn, load and wait, which share the loaded servers. */
export async function measureScans(context: Context): Promise<void> {
  const { only, shapes, documents, dimensions, vadds } = context.options;
  const wanted = (...parts: string[]) =>
    ['flat', 'hnsw'].filter((name) => parts.some((part) => matchesFilter(only, `${part}/${name}`)));
  if (wanted('knn', 'load', 'wait').length === 0) return;

  async function loadRedis(redis: Subject, vectors: Vectors): Promise<void> {
    printProgress('loading Redis\n');
    if (wanted('load').length !== 0) {
      const count = Math.min(vadds, documents);
      const cost = await redis.cost(count, () => vadd(redis, vectors, 0, count, []));
      for (const name of wanted('load')) addLoad(context, name, 'redis', cost);
      await redis.call('FLUSHALL', 'SYNC');
    }
    if (wanted('knn', 'wait').length !== 0) await vadd(redis, vectors, 0, documents, CHEAPEST_GRAPH);
  }

  async function measure(name: string, vectors: Vectors, ours: Subject, peers: readonly Subject[]): Promise<void> {
    const { shape } = vectors;
    const hasOtherRows = shape !== shapes[0];
    await createIndex(ours, name.toUpperCase(), dimensions);
    const cost = await ours.cost(documents, () => hset(ours, vectors, 0, documents));
    if (!hasOtherRows && wanted('load').includes(name)) addLoad(context, name, 'ringshard', cost);
    if (wanted('knn').includes(name)) {
      const row = { id: `knn/${name}/${shape}`, group: `KNN ${K} against VSIM TRUTH`, label: `${name}, ${shape}` };
      const theirs = peers.map((redis) => ({ ...vsim(redis, ['TRUTH', 'NOTHREAD']), hasOtherRows }));
      await compare(context, row, [knn(ours), ...theirs], vectors, documents);
    }
    if (!hasOtherRows && wanted('wait').includes(name))
      await measureWait(context, name, [knn(ours), ...peers.map((redis) => vsim(redis, ['TRUTH']))], vectors);
  }

  await withSubjects([ringshard(), ...context.redis], async ([ours, ...peers]) => {
    for (const [i, shape] of shapes.entries()) {
      const names = i === 0 ? wanted('knn', 'load', 'wait') : wanted('knn');
      if (names.length === 0) return;
      const vectors = generate(context, shape, documents);
      if (i === 0) for (const redis of peers) await loadRedis(redis, vectors);
      for (const name of names) await measure(name, vectors, ours as Subject, peers);
    }
  });
}

/** Both servers grow from one size to the next. */
export async function measureGraph(context: Context): Promise<void> {
  const { graphSizes, shapes, dimensions } = context.options;
  const sizes = graphSizes.split(',').map(Number);
  if (!sizes.every((size, i) => Number.isInteger(size) && size > (sizes[i - 1] ?? 0)))
    throw new Error(`--graph-sizes must be rising whole numbers, not '${graphSizes}'`);
  const vectors = generate(context, shapes[0] as string, sizes.at(-1) as number);
  const group = `KNN ${K}, declared HNSW, against a real HNSW graph: ${vectors.shape}`;
  await withSubjects([ringshard(), ...context.redis], async ([first, ...peers]) => {
    const ours = first as Subject;
    const theirs = peers.flatMap((redis) => GRAPH_EFFORTS.map((ef) => vsim(redis, ['EF', ef, 'NOTHREAD'], `ef-${ef}`)));
    await createIndex(ours, 'HNSW', dimensions);
    for (const [i, size] of sizes.entries()) {
      await hset(ours, vectors, sizes[i - 1] ?? 0, size);
      for (const redis of peers) await vadd(redis, vectors, sizes[i - 1] ?? 0, size, ['NOQUANT']);
      const row = { id: `graph/${size}`, group, label: countText(size, 'vector') };
      await compare(context, row, [knn(ours), ...theirs], vectors, size);
    }
  });
}
