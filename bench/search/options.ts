/** The command line of bench:search. */
import { commandLine, type OptionsOf } from '../support/options.js';

export const COMMAND_LINE = commandLine(
  {
    name: 'bench:search',
    about:
      "FT.SEARCH on one shard: nearest vectors, loading, selective queries, and GETs beside searches. Compares with Redis's vector sets.",
    example: '--only knn/hnsw,load --documents 30000',
  },
  {
    only: { kind: 'parts', help: 'parts, or cases such as knn/flat', of: ['knn', 'load', 'wait', 'tag', 'graph'] },
    shapes: { kind: 'names', help: 'kinds of vectors', of: ['clustered', 'noise', 'unequal', 'sparse'] },
    documents: { kind: 'whole', help: 'vectors in knn, load and wait', default: 100_000, smoke: 500 },
    dimensions: { kind: 'whole', help: 'numbers in a vector', default: 768, smoke: 32 },
    rounds: { kind: 'whole', help: 'rounds', default: 5, smoke: 1 },
    queries: { kind: 'whole', help: 'vector searches in a round; tag has 100 times as many', default: 20, smoke: 2 },
    vadds: { kind: 'whole', help: "vectors on which VADD's rate is measured", default: 10_000, smoke: 100 },
    tagged: {
      kind: 'whole',
      help: 'documents in tag, which also has ranges and sorting',
      default: 500_000,
      smoke: 1000,
    },
    graphSizes: {
      kind: 'text',
      value: '<n,...>',
      help: 'vectors in graph',
      default: '3000,10000,30000,100000',
      smoke: '100,200',
    },
    seconds: { kind: 'number', help: 'length of a warm-up, and of a round in wait', default: 2, smoke: 0.05 },
  },
);

export type Options = OptionsOf<typeof COMMAND_LINE>;
