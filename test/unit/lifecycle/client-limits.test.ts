/** How open files are divided among clients. */
import { expect, it } from 'vitest';
import { limitIn } from '../../../src/base/files/open-files.js';
import { checkOpenFiles } from '../../../src/cli/load/run/run.js';
import { divide } from '../../../src/lifecycle/client-limits.js';

it('reads the soft limit', () => {
  const text = (soft: string) =>
    `Limit   Soft Limit  Hard Limit  Units\nMax processes   5  6  processes\nMax open files   ${soft}   4096   files\n`;
  expect(limitIn(text('1024'))).toBe(1024);
  expect(limitIn(text('unlimited'))).toBeUndefined();
});

it.each([
  ['enough for all', { available: 11_000, maxclients: 10_000, http: 1000 }, { maxclients: 10_000, http: 1000 }],
  ['a quarter for HTTP', { available: 800, maxclients: 10_000, http: 1000 }, { maxclients: 600, http: 200 }],
  ['what HTTP does not want', { available: 800, maxclients: 10_000, http: 10 }, { maxclients: 790, http: 10 }],
  ['no HTTP', { available: 800, maxclients: 10_000, http: 0 }, { maxclients: 800, http: 0 }],
  ['hardly any', { available: -5, maxclients: 10_000, http: 1000 }, { maxclients: 1, http: 1 }],
])('%s', (_, wanted, got) => {
  expect(divide(wanted)).toEqual(got);
});

it('the load generator rejects a plan that exceeds the open-file limit', () => {
  const plan = { connections: 20_000, threads: 2 } as Parameters<typeof checkOpenFiles>[0];
  expect(() => checkOpenFiles(plan, 1024)).toThrow(/^20000 connections need \d+ open files, and there can be 1024/);
  expect(() => checkOpenFiles(plan, 30_000)).not.toThrow();
});
