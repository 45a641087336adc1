/** The section of docs/performance.md about the disk cache. */
import { ADDED_MEMORY, DELAY_MS, EXTSTORE, HIT_P90, NO_FILE, SLOW_DISK } from '../disk/rows.js';
import { OURS } from '../support/contestants.js';
import { formatNumber } from '../support/format.js';
import { figureOf, medianOf, type Stored } from './measured.js';
import { againstCell, introduced, paragraphs, tableOf, valueCell } from './tables.js';

const USES = {
  reads: 'lookups that the file served',
  cached: 'bytes read that came from the page cache',
  written: 'written per lookup',
};

export function diskSection({ disk }: Stored): string {
  if (disk === undefined) return '';
  const perValues = (cell: (part: string) => string): string[] => ['random', 'real'].map(cell);
  const ratios = (id: string): string[] =>
    perValues((part) => againstCell(figureOf(disk, `${part}/${id}`, OURS, EXTSTORE)));
  const pair = (id: string): string =>
    [OURS, EXTSTORE].flatMap((server) => valueCell(disk, id, server) || []).join(' against ');
  const slow = againstCell(figureOf(disk, HIT_P90, SLOW_DISK, OURS));
  const gain = againstCell(figureOf(disk, 'random/misses', OURS, NO_FILE));
  const added = medianOf(disk, ADDED_MEMORY);
  return introduced(
    `## The disk cache

The file has eight times \`maxmemory\`, and its writes have no limit ([method](methods.md#the-disk-cache)).`,
    tableOf(
      ['against memcached with extstore, at equal limits', 'random values', 'JSON and HTML'],
      [
        ['miss ratio', ...ratios('misses')],
        ['CPU time of a lookup', ...ratios('cpu')],
        ...Object.entries(USES).map(([id, title]) => [title, ...perValues((part) => pair(`${part}/${id}`))]),
        ['resident memory, without the page cache', ...ratios('resident')],
      ],
    ),
    paragraphs(
      gain && `With random values, the miss ratio is ${gain} that without a file.`,
      slow &&
        `While every read of the file takes ${DELAY_MS} ms, the p90 of hits in memory is ${slow} that with a quick disk.`,
      added === undefined ? '' : `The file adds ${formatNumber(added)} MiB to the resident memory.`,
      ...disk.caveats,
    ),
  );
}
