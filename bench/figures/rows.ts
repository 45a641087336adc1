/** The headline figures: what is measured, and what the documents call it. */
import { ALONE, EVALSHA, GET, MULTI, PIPELINED, SET, SINGLE, type Workload } from '../scripts/workloads.js';
import { valueText } from '../support/requests.js';

/** How the servers keep their data. `cluster` is three nodes against a single peer that syncs every write. */
export type Mode = 'plain' | 'log' | 'cluster';

export interface Row {
  readonly title: string;
  readonly workload: Workload;
  /** The README shows it too. */
  readonly isInReadme: boolean;
}

const row = (title: string, name: string, workload: Omit<Workload, 'name'>, isInReadme = false): Row => ({
  title,
  workload: { ...workload, name },
  isInReadme,
});

/** Measured without and with a log. */
export const REQUEST_ROWS: readonly Row[] = [
  row('GET, one client', 'GET-c1', { ...GET, ...ALONE }),
  row('GET, 50 clients', 'GET-p1', { ...GET, ...SINGLE }, true),
  row('GET, 50 clients, pipeline 16', 'GET-p16', { ...GET, ...PIPELINED }, true),
  row('SET, one client', 'SET-c1', { ...SET, ...ALONE }, true),
  row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE }, true),
  row('SET, 50 clients, pipeline 16', 'SET-p16', { ...SET, ...PIPELINED }, true),
  row('EVALSHA, 50 clients', 'EVALSHA-p1', { ...EVALSHA, ...SINGLE }),
  row('EVALSHA, 50 clients, pipeline 16', 'EVALSHA-p16', { ...EVALSHA, ...PIPELINED }, true),
  row('MULTI, 50 clients, pipeline 16', 'MULTI-p16', MULTI),
];

export const LARGE_DATA = { keys: 1000, value: valueText(16 * 1024) };
const LARGE = { ...SINGLE, share: 1 / 20 };
const largeReply = `$${LARGE_DATA.value.length}\r\n${LARGE_DATA.value}\r\n`;

/** Measured without a log only: with one, they would measure the disk. */
export const LARGE_ROWS: readonly Row[] = [
  row('GET of 16 KiB, 50 clients', 'GET-16k', { ...GET, ...LARGE, reply: largeReply }, true),
  row('SET of 16 KiB, 50 clients', 'SET-16k', {
    ...SET,
    ...LARGE,
    commands: (key) => [['SET', key(), LARGE_DATA.value]],
  }),
];

export const CLUSTER_ROWS: readonly Row[] = [
  row('SET, 50 clients', 'SET-p1', { ...SET, ...SINGLE, share: 1 / 15 }),
  row('SET, 50 clients, pipeline 16', 'SET-p16', { ...SET, ...PIPELINED, share: 1 / 2 }),
];

/** The name under which a row is measured. Its metrics are this, a slash, and `per-second` or `cpu`. */
export const caseOf = (mode: Mode, { workload }: Row): string => `${mode}/${workload.name}`;

export const MEMORY_IDS = { empty: 'memory/empty', filled: 'memory/filled' };
