/** Writes a benchmark's report to the terminal, Markdown and JSON. */
import { writeFileSync } from 'node:fs';
import {
  BEST_PEER_NOTE,
  BOUNDED_NOTE,
  type Column,
  comparisonTables,
  RATIO_NOTE,
  REDIS_COLUMNS,
} from './comparison.js';
import { commitText, describeMachine, type Machine, machineLine } from './machine.js';
import type { Metric, Metrics } from './metrics.js';
import type { CommonOptions, Purpose } from './options.js';
import type { Peers } from './peers.js';
import { alignedTable, type HeadedTable, markdownTable } from './table.js';

export interface Report {
  /** How it was measured: rounds, connections, sizes. */
  readonly setup: string;
  readonly peers?: Peers;
  readonly metrics?: Metrics;
  /** The servers to compare. */
  readonly columns?: readonly Column[];
  readonly notes?: readonly string[];
  /** Notes on what went amiss in this run. They stay with its figures if those are published. */
  readonly caveats?: readonly string[];
  /** Additional tables, shown after the comparisons. */
  readonly tables?: readonly HeadedTable[];
  /** Additional top-level fields for `--json`. */
  readonly more?: object;
}

/** The `--json` output. */
export interface JsonReport<Options = CommonOptions> {
  readonly version: 1;
  readonly benchmark: string;
  readonly machine: Machine;
  readonly commit: string | undefined;
  readonly startedAt: string;
  readonly wallSeconds: number;
  readonly parameters: Options;
  readonly setup: string;
  /** Those of the report, and `--note`. They are among the notes too. */
  readonly caveats: readonly string[];
  readonly notes: readonly string[];
  readonly failures: readonly string[];
  readonly figures: readonly Metric[];
}

/** Prints the report of a benchmark, and writes the files that were asked for. */
export function publish({ name, about }: Purpose, report: Report, options: CommonOptions): void {
  const written = jsonReportOf(name, report, options);
  const { startedAt, commit, machine, wallSeconds, notes, failures, figures } = written;
  const head = [
    about,
    `${startedAt.slice(0, 10)}${commit === undefined ? '' : `, commit ${commit}`}; ${machineLine(machine)}`,
    `${report.setup}; ${wallSeconds} s in total`,
  ];
  const tables = [...comparisonTables(figures, report.columns ?? []), ...(report.tables ?? [])];
  const lines = [...notes, ...failures.map((failure) => `FAILED: ${failure}`)];
  const text = tables.map(({ heading, rows }) => `\n${heading}\n${alignedTable(rows)}\n`).join('');
  process.stdout.write(`\n${name}: ${[...head, ...lines].join('\n')}\n${text}`);
  const body = [
    ...head,
    ...tables.map(({ heading, rows }) => `### ${heading}\n\n${markdownTable(rows)}`),
    lines.map((line) => `- ${line.replace(/^\*/, '\\*')}`).join('\n'),
  ].join('\n\n');
  if (options.json !== undefined) {
    writeFileSync(options.json, `${JSON.stringify({ ...written, ...report.more }, undefined, 1)}\n`);
  }
  if (options.markdown !== undefined) writeFileSync(options.markdown, `${body}\n`);
  if (failures.length > 0) process.exitCode = 1;
}

function jsonReportOf(
  name: string,
  { setup, peers, metrics, columns = [], notes = [], caveats: own = [] }: Report,
  options: CommonOptions,
): JsonReport {
  const all = metrics?.all() ?? [];
  const caveats = options.note === undefined ? own : [...own, options.note];
  const has = (role: Column['role']) =>
    columns.some((column) => column.role === role && all.some(({ samples }) => samples[column.name] !== undefined));
  return {
    version: 1,
    benchmark: name,
    machine: describeMachine(peers?.versions),
    commit: commitText(),
    startedAt: new Date(performance.timeOrigin).toISOString(),
    wallSeconds: Math.round(performance.now() / 1000),
    parameters: options,
    setup,
    caveats,
    notes: [
      ...(peers?.absent ?? []),
      ...(has('ours') && has('peer') ? [RATIO_NOTE] : []),
      ...(all.some(({ samples }) => REDIS_COLUMNS.every(({ name }) => name in samples)) ? [BEST_PEER_NOTE] : []),
      ...(all.some(({ bounded }) => bounded.length > 0) ? [BOUNDED_NOTE] : []),
      ...notes,
      ...caveats,
      ...(options.smoke ? ['A smoke run: the results are meaningless.'] : []),
    ],
    failures: metrics?.failures ?? [],
    figures: all,
  };
}
