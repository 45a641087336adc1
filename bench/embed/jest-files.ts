/** The CPU time and peak memory of a Jest process that runs many small files, with a drop-in or with ioredis-mock. */
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { pathOf } from './test-file.js';

export const JEST_FILES = 100;

const testsWith = (client: string): string => `
  const redis = new (require('${client}'))();
  afterAll(() => redis.quit());
  test.each([1, 2, 3, 4, 5])('stores %i', async (n) => {
    await redis.set('key' + n, n, 'EX', 60);
    expect(await redis.incr('key' + n)).toBe(n + 1);
  });`;
const REPORT = `process.on('exit', () => require('node:fs').writeFileSync('usage.json', JSON.stringify(process.resourceUsage())));`;

/** It runs within the mock's project, so that both have the same ioredis. */
export async function jestRound(
  mockPath: string,
  client: string,
  setupFilesAfterEnv: readonly string[] = [],
): Promise<[cpuMs: number, peakBytes: number]> {
  const cwd = mkdtempSync(join(mockPath, '../../jest-'));
  try {
    for (const part of ['package.json', 'dist/lib'])
      cpSync(pathOf(`../../${part}`), join(cwd, 'node_modules/ringshard', part), { recursive: true });
    const jest = { setupFilesAfterEnv, transform: {}, cacheDirectory: join(cwd, 'cache') };
    writeFileSync(join(cwd, 'package.json'), JSON.stringify({ jest }));
    writeFileSync(join(cwd, 'report.js'), REPORT);
    for (let i = 0; i < JEST_FILES; i++) writeFileSync(join(cwd, `${i}.test.js`), testsWith(client));
    const args = ['--require', './report.js', pathOf('../../node_modules/jest/bin/jest.js'), '--runInBand'];
    await promisify(execFile)(process.execPath, args, { cwd });
    const usage: NodeJS.ResourceUsage = JSON.parse(readFileSync(join(cwd, 'usage.json'), 'utf8'));
    return [(usage.userCPUTime + usage.systemCPUTime) / 1000, usage.maxRSS * 1024];
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}
