/** The import graph of the sources. Unlike the compiled program's, it has type imports and the engines. */
import { posix } from 'node:path';

/** Maps each path in `sources`, a Map of path to text, to the paths in `sources` that it imports. */
export function importGraph(sources) {
  const importsOf = (path, text) =>
    [...text.matchAll(/\b(?:from |import[ (])['"](\.[^'"]+?)(?:\.js)?['"]/g)]
      .map(([, specifier]) => `${posix.join(posix.dirname(path), specifier)}.ts`)
      .filter((target) => sources.has(target));
  return new Map([...sources].map(([path, text]) => [path, [...new Set(importsOf(path, text))]]));
}

/** One line for each import that closes a cycle. */
export function cycles(graph) {
  const found = [];
  const done = new Set();
  const visit = (path, trail) => {
    if (trail.includes(path)) {
      found.push(`no-cycles: ${[...trail.slice(trail.indexOf(path)), path].join(' -> ')}`);
    } else if (!done.has(path)) {
      for (const target of graph.get(path)) visit(target, [...trail, path]);
      done.add(path);
    }
  };
  for (const path of graph.keys()) visit(path, []);
  return found;
}

/** One line for each import within `folder` that points to a higher layer, and for each entry without a layer. */
export function layerViolations(graph, folder, layers) {
  const order = layers.trim().split(/\s+/);
  const isInside = (path) => path.startsWith(`${folder}/`) && !path.endsWith('.d.ts');
  const layerOf = (path) => order.indexOf(path.slice(folder.length + 1).split('/')[0]);
  return [...graph.keys()].filter(isInside).flatMap((path) => {
    if (layerOf(path) < 0) return [`no-layer: ${path} needs a place in scripts/imports/layers.mjs`];
    const above = graph.get(path).filter((target) => isInside(target) && layerOf(target) > layerOf(path));
    return above.map((target) => `imports-point-down: ${path} -> ${target}`);
  });
}
