/** Projects a server's rate on more cores from its CPU time per request, and draws that. */
import { ioThreadsForCores } from '../../dist/config/machine/cores.js';

export const CORES = [1, 2, 4, 6, 8, 12, 16] as const;

/** CPU microseconds per request. */
export interface Costs {
  readonly title: string;
  /** Without I/O threads. */
  readonly alone: number;
  /** With them: on the main thread, and on all others. */
  readonly main: number;
  readonly io: number;
}

export const MODEL = [
  "Model: the rate is the lesser of 1 / the main thread's time and I/O threads / their time, per request.",
  "Both servers get the I/O threads of ringshard's io-threads auto; the clients are on other machines.",
  "Valkey's threads spin, so its time without them is split instead: the kernel's share moves to I/O threads.",
];

/** Requests per second. */
export function projectedRate({ alone, main, io }: Costs, cores: number): number {
  const threads = ioThreadsForCores({ cores, memoryBytes: 0, directory: '' });
  return 1e6 / (threads === 0 ? alone : Math.max(main, io / threads));
}

const [WIDTH, LEFT, RIGHT, TOP, BOTTOM] = [720, 70, 610, 50, 300];
const COLOURS = ['#1f6feb', '#b35900'];
const STEP = 50_000;

/** `method` has the lines of text below the chart. */
export function projectionChart(servers: readonly Costs[], method: readonly string[]): string {
  const highest = Math.max(...servers.map((costs) => projectedRate(costs, Math.max(...CORES))));
  const steps = Math.ceil(highest / STEP);
  const x = (cores: number): number => Math.round(LEFT + ((RIGHT - LEFT) * cores) / Math.max(...CORES));
  const y = (rate: number): number => Math.round(BOTTOM - ((BOTTOM - TOP) * rate) / (steps * STEP));
  const text = (left: number, top: number, words: string, more = ''): string =>
    `<text x="${left}" y="${top}"${more}>${words}</text>`;
  const title = 'A projection, not a measurement: GETs a second by cores, 50 clients, no pipeline';
  const grid = Array.from({ length: steps + 1 }, (_, i) => [
    `<path d="M${LEFT} ${y(i * STEP)}H${RIGHT}" stroke="#ddd"/>`,
    text(LEFT - 8, y(i * STEP) + 4, `${(i * STEP) / 1000} k`, ' text-anchor="end"'),
  ]);
  const lines = servers.map((costs, i) => {
    const points = CORES.map((cores) => `${x(cores)},${y(projectedRate(costs, cores))}`).join(' ');
    return [
      `<polyline points="${points}" fill="none" stroke="${COLOURS[i]}" stroke-width="2" stroke-dasharray="6 3"/>`,
      text(RIGHT + 12, TOP + 4 + 18 * i, costs.title, ` fill="${COLOURS[i]}" font-weight="bold"`),
    ];
  });
  const height = BOTTOM + 60 + 17 * method.length;
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="12">`,
    `<title>${title}</title><rect width="100%" height="100%" fill="#fff"/>`,
    text(16, 26, title, ' font-size="14" font-weight="bold"'),
    ...grid.flat(),
    ...CORES.map((cores) => text(x(cores), BOTTOM + 18, String(cores), ' text-anchor="middle"')),
    text(RIGHT + 20, BOTTOM + 18, 'cores'),
    ...lines.flat(),
    ...method.map((line, i) => text(16, BOTTOM + 52 + 17 * i, line, ' fill="#555"')),
    '</svg>',
  ].join('\n')}\n`;
}
