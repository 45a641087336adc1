/** When an embedded server starts threads, and what they inherit from the host program. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createServer } from '../../../dist/library/embed/create-server.js';
import { BUN } from '../../support/runtimes.js';
import { IS_THOROUGH } from '../../support/seed.js';

/** Bun takes long to start 62 servers. */
const HANGING_MS = 300_000;

const fixture = (name: string) => fileURLToPath(new URL(`../../fixtures/${name}`, import.meta.url));

function newDirectory(): string {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-threads-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

async function run([program, ...args]: readonly string[], cwd?: string, NODE_OPTIONS = ''): Promise<string> {
  const options = { cwd, env: { ...process.env, NODE_OPTIONS }, timeout: HANGING_MS };
  return (await promisify(execFile)(program as string, args, options)).stdout;
}

it('lightly used servers start no thread', async () => {
  expect(await run([process.execPath, fixture('many-servers.mjs')])).toBe('done\n');
});

it.runIf(IS_THOROUGH && BUN.isInstalled)('Bun has room for many servers', { timeout: HANGING_MS }, async () => {
  expect(await run([...BUN.command, fixture('many-servers.mjs')])).toBe('done\n');
});

it('busy shards move to threads, and lose nothing', async () => {
  let threads = 0;
  const count = () => threads++;
  process.on('worker', count);
  onTestFinished(() => void process.off('worker', count));
  const server = await createServer({ shards: 2 });
  onTestFinished(() => server.close());
  const client = server.client();
  await client.call('SETBIT', 'bits', 2 ** 28, 1);
  for (let round = 1, roundsOnThreads = 0; roundsOnThreads < 5; round++) {
    const replies = await Promise.all([client.call('SETBIT', 'bits', round, 1), client.call('BITCOUNT', 'bits')]);
    expect(replies).toEqual([0, round + 1]);
    if (threads !== 0) roundsOnThreads++;
  }
  expect(threads).toBe(2);
});

it('a shard without a thread saves, and follows a log that is turned on', async () => {
  const dir = newDirectory();
  const long = 'long '.repeat(200_000);
  const server = await createServer({ dir });
  onTestFinished(() => server.close());
  const client = server.client();
  await client.set('before', 'value');
  expect(await client.call('SAVE')).toBe('OK');
  await client.call('CONFIG', 'SET', 'appendonly', 'yes');
  await expect.poll(() => client.call('INFO', 'persistence')).toMatch(/aof_enabled:1\r\naof_rewrite_in_progress:0/);
  await client.set('after', long);
  await server.close();
  const next = await createServer({ dir, appendonly: true });
  onTestFinished(() => next.close());
  expect(await next.client().call('MGET', 'before', 'after')).toEqual(['value', long]);
});

describe("threads run none of the host's preloads", () => {
  /** Each preload appends its name to a file. */
  function withPreloads(...names: string[]) {
    const dir = newDirectory();
    for (const name of names)
      writeFileSync(join(dir, name), `process.getBuiltinModule('node:fs').appendFileSync('runs', '${name}\\n');`);
    const takeRuns = () => {
      const runs = readFileSync(join(dir, 'runs'), 'utf8').trim().split('\n');
      rmSync(join(dir, 'runs'));
      return runs.sort();
    };
    return { dir, takeRuns };
  }

  it('on Node.js', async () => {
    const { dir, takeRuns } = withPreloads('a.cjs', 'b.mjs', 'c.mjs', 'd e.cjs', 'f.mjs');
    const flags = ['--no-warnings', '-r', './a.cjs', '--import=./b.mjs', '--loader', './c.mjs', '--expose-gc'];
    const variable = '--disable-warning DEP0040 --require "./d e.cjs" --import ./f.mjs --max-old-space-size=500';
    // Node.js itself runs some of them twice, because a loader has a thread.
    writeFileSync(join(dir, 'empty.mjs'), '');
    await run([process.execPath, ...flags, 'empty.mjs'], dir, variable);
    const alone = takeRuns();
    expect(await run([process.execPath, ...flags, fixture('server-with-threads.mjs')], dir, variable)).toBe('OK\n');
    expect(takeRuns()).toEqual(alone);
  });

  it.skipIf(!BUN.isInstalled)('on Bun', async () => {
    const { dir, takeRuns } = withPreloads('a.mjs', 'b.mjs');
    writeFileSync(join(dir, 'bunfig.toml'), 'preload = ["./a.mjs"]');
    expect(await run([...BUN.command, '--preload', './b.mjs', fixture('server-with-threads.mjs')], dir)).toBe('OK\n');
    expect(takeRuns()).toEqual(['a.mjs', 'b.mjs']);
  });
});
