/** The section of docs/performance.md on long pipelines and new connections. */
import { figureOf, type Stored } from './measured.js';
import { fullCell, introduced, tableOf } from './tables.js';

export function clientsSection({ clients: run }: Stored): string {
  const rows = (run?.metrics ?? [])
    .filter(({ id }) => id.endsWith('/ms'))
    .map(({ id, label }) => [
      label,
      ...['ms', 'cpuMs', 'growth'].map((quantity) => fullCell(figureOf(run, id.replace(/ms$/, quantity)))),
    ]);
  return introduced(
    `## Long pipelines and new connections

A pipeline is written whole before its first reply is read, as redis-py does it. The new clients connect at once while 60
others run scripts, and the time is that until the last has a reply. Each measurement has a new server.`,
    tableOf(['', 'time', 'CPU time', 'growth of memory'], rows),
  );
}
