import { expect, it } from 'vitest';
// @ts-expect-error scripts are plain JavaScript
import { cycles, importGraph, layerViolations } from '../../../scripts/imports/graph.mjs';

const graphOf = (files: Record<string, string>) => importGraph(new Map(Object.entries(files)));

it.each([
  "import type { B } from '../high/b.js';",
  'import {\n  b,\n} from "../high/b";',
  "export * from '../high/b.js';",
  "await import('../high/b.js');",
  "import '../high/b.js';",
])('reports a cycle and a layer violation for %j', (text) => {
  const graph = graphOf({ 'src/low/a.ts': text, 'src/high/b.ts': "import { a } from '../low/a.js';" });
  expect(cycles(graph)).toEqual(['no-cycles: src/low/a.ts -> src/high/b.ts -> src/low/a.ts']);
  expect(layerViolations(graph, 'src', 'low high')).toEqual(['imports-point-down: src/low/a.ts -> src/high/b.ts']);
});

it('accepts two paths to one module, and reports a module without a layer', () => {
  const graph = graphOf({
    'src/c.ts': "import './a.js'; import './b.js';",
    'src/b.ts': "import './a.js';",
    'src/a.ts': '',
  });
  expect(cycles(graph)).toEqual([]);
  expect(layerViolations(graph, 'src', 'a.ts b.ts c.ts')).toEqual([]);
  expect(layerViolations(graph, 'src', 'a.ts b.ts')).toEqual([expect.stringContaining('no-layer: src/c.ts')]);
});
