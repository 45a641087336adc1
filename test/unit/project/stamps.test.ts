/** When the build makes an output again. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { update } from '../../../scripts/build/stamps.mjs';

let stamp: string;

beforeEach(() => {
  const folder = mkdtempSync(join(tmpdir(), 'ringshard-stamps-'));
  stamp = join(folder, 'engine');
  return () => rmSync(folder, { recursive: true });
});

async function isMade(sources: string, variant: string): Promise<boolean> {
  const make = vi.fn();
  await update(stamp, sources, variant, make);
  return make.mock.calls.length > 0;
}

it('replaces an engine by a better variant, and by a worse one only if its sources have changed', async () => {
  for (const variant of ['development', 'quick', 'full']) expect(await isMade('a', variant), variant).toBe(true);
  for (const variant of ['development', 'quick', 'full']) expect(await isMade('a', variant), variant).toBe(false);
  expect([await isMade('b', 'quick'), await isMade('b', 'full')]).toEqual([true, true]);
});

it('trusts no output after a failed step', async () => {
  await isMade('a', 'full');
  await expect(update(stamp, 'b', 'full', () => Promise.reject(new Error('syntax')))).rejects.toThrow('syntax');
  expect(await isMade('a', 'full')).toBe(true);
});
