/** The page of figures and the README's tables, as pure functions of what was measured. */
import { chartOf } from './chart.js';
import { peersText, type Stored } from './measured.js';
import { ONE_NODE_MODES, ONE_NODE_ROWS, REPLICATED_ROWS, type Row } from './rows.js';
import { SECTIONS } from './sections.js';
import { memoryTable, paragraphs, ratioCell, realTable, requestTable } from './tables.js';

export const README_TABLE = /(?<=<!-- figures -->\n)[\s\S]*?(?=<!-- \/figures -->)/;

const PAGE_HEAD = `# Performance

<!-- Written by \`npm run bench -- figures\` from bench/figures/*.json. Change bench/figures, not this file. -->

Each ratio is ringshard's figure divided by that of Redis or Valkey, whichever is better at that figure in the same run.
Above 1x is better for throughput. Below 1x is better for misses, CPU time, latency and memory. ringshard's own
figures are in brackets. With a log, all servers run with \`appendonly yes\` and \`appendfsync everysec\`.`;

/** The text of each generated file, by its path from the project's root. Of the README, only the tables change. */
export function documentsOf(stored: Stored, readme: string): Record<string, string> {
  return {
    'docs/performance.md': `${paragraphs(PAGE_HEAD, ...SECTIONS.map((section) => section(stored)))}\n`,
    'docs/performance.svg': chartOf(stored.requests),
    'README.md': readme.replace(README_TABLE, () => readmeTablesOf(stored)),
  };
}

function readmeTablesOf(stored: Stored): string {
  const { real, 'real-log': realLog, 'real-text': realText, requests, replicated, memory } = stored;
  const shown = (rows: readonly Row[]) => rows.filter(({ isInReadme }) => isInReadme);
  const origin = requests && [
    `Ratios to the better of ${peersText(requests)}, on Node.js ${requests.machine.node} and ${requests.machine.cores} cores shared with the client.`,
    'More throughput is better, and fewer misses, less CPU time and less latency.',
    ...requests.caveats,
  ];
  return paragraphs(
    origin?.join('\n') ?? '',
    realTable(ratioCell, real, realLog, realText),
    requestTable(requests, shown(ONE_NODE_ROWS), ONE_NODE_MODES, ratioCell),
    requestTable(
      replicated,
      shown(REPLICATED_ROWS),
      ['replicated'],
      ratioCell,
      'three nodes against Redis with two replicas',
    ),
    memoryTable(memory),
    '[All figures, and the method](docs/performance.md).\n',
  );
}
