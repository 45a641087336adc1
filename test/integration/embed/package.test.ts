/** The output of `npm pack`, installed in another project. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'ringshard-package-'));
const installed = join(folder, 'node_modules', 'ringshard');
const LIMIT_MS = 60_000;
let packed: { filename: string; size: number; files: { path: string }[] };

function run(command: string, ...args: string[]): string {
  return execFileSync(command, args, { cwd: folder, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

function write(name: string, text: string): void {
  writeFileSync(join(folder, name), text);
}

/** Unpacks the package as npm would install it. */
function install(): void {
  mkdirSync(installed, { recursive: true });
  const output = execFileSync('npm', ['pack', '--ignore-scripts', '--json', '--pack-destination', folder], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const text = output.slice(output.search(/[[{]/));
  packed = (Object.values(JSON.parse(text)) as (typeof packed)[])[0] as typeof packed;
  run('tar', '-xzf', packed.filename, '-C', installed, '--strip-components=1');
}

beforeAll(install, LIMIT_MS);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const PROGRAM = `
  const server = await createServer({ port: 0 });
  const client = server.client();
  await client.set('greeting', 'hello');
  console.log(await client.get('greeting'));
  await server.close();
`;
const IMPORTED = `import { createServer } from 'ringshard';\n${PROGRAM}`;
const REQUIRED = `const { createServer } = require('ringshard');\n(async () => {${PROGRAM}})();`;

describe('the package', () => {
  it('contains only runtime files and has no dependencies', () => {
    const { dependencies, optionalDependencies, scripts } = JSON.parse(
      readFileSync(join(installed, 'package.json'), 'utf8'),
    );
    expect([dependencies, optionalDependencies, scripts.install, scripts.postinstall]).toEqual(
      Array(4).fill(undefined),
    );
    expect(packed.files.map(({ path }) => path).filter((path) => /^(src|test|bench)|\.map$/.test(path))).toEqual([]);
    expect(packed.files.length).toBeLessThan(220);
    expect(packed.size).toBeLessThan(2_100_000);
  });

  it('includes the licences of bundled code', () => {
    const text = readFileSync(join(installed, 'dist/lib/third-party-licences.txt'), 'utf8');
    for (const name of ['piscina', 'hono', 'zod', 'ws', 'commander', 'uplot']) {
      expect(text).toMatch(new RegExp(`^${name} \\d.*\\(MIT\\)\\n\\n[^-]*Copyright`, 'm'));
    }
  });

  it('has a command line', () => {
    expect(run(process.execPath, join(installed, 'dist/main.js'), '--version')).toMatch(/^ringshard \d/);
  });

  it('can be imported, and exits cleanly', () => {
    write('program.mjs', IMPORTED);
    expect(run(process.execPath, 'program.mjs')).toBe('hello\n');
  });

  it('can be required, even by CommonJS-only loaders', () => {
    write('program.cjs', REQUIRED);
    expect(run(process.execPath, 'program.cjs')).toBe('hello\n');
    const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
    expect(
      () => new Function('require', 'module', readFileSync(join(installed, exports['.'].default), 'utf8')),
    ).not.toThrow();
  });

  it('works under fake timers', () => {
    const stopped =
      "for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']) globalThis[name] = () => {};";
    write(
      'stopped.cjs',
      `const { createServer } = require('ringshard');
      ${stopped}
      Date.now = () => { throw new Error('this clock belongs to the test'); };
      (async () => {${PROGRAM}})();`,
    );
    expect(run(process.execPath, 'stopped.cjs')).toBe('hello\n');
  });

  it.each(['esm', 'cjs'] as const)('can be bundled into an application (%s)', async (format) => {
    write(
      'whole.mjs',
      format === 'esm' ? IMPORTED : `import { createServer } from 'ringshard';\n(async () => {${PROGRAM}})();`,
    );
    const outfile = join(folder, 'elsewhere', `program.${format === 'esm' ? 'mjs' : 'cjs'}`);
    await build({ entryPoints: [join(folder, 'whole.mjs')], outfile, format, bundle: true, platform: 'node' });
    const moved = `${installed}-moved`;
    execFileSync('mv', [installed, moved]);
    try {
      expect(existsSync(installed)).toBe(false);
      expect(run(process.execPath, outfile)).toBe('hello\n');
    } finally {
      execFileSync('mv', [moved, installed]);
    }
  });

  it('serves its pages from within an application', async () => {
    write(
      'pages.mjs',
      `import { createServer } from 'ringshard';
      const server = await createServer({ port: 0, httpPort: 'any', httpChat: true });
      for (const path of ['/', '/chat', '/docs']) {
        const page = await (await fetch(new URL(path, server.httpUrl))).text();
        console.log(/<title>(.*)<.title>.*<style>.+<.style>.*<script>.+<.script>/s.exec(page)?.[1]);
      }
      await server.close();`,
    );
    const outfile = join(folder, 'elsewhere', 'pages.mjs');
    await build({ entryPoints: [join(folder, 'pages.mjs')], outfile, format: 'esm', bundle: true, platform: 'node' });
    expect(run(process.execPath, outfile)).toBe('ringshard\nringshard chat\nringshard: HTTP API\n');
  });

  it.each([
    ['program.mts', 'nodenext'],
    ['program.cts', 'node16'],
    ['program.ts', 'bundler'],
  ])('has types for %s (%s)', (name, resolution) => {
    mkdirSync(join(folder, 'node_modules/@types'), { recursive: true });
    for (const types of ['@types/node', 'undici-types']) {
      const place = join(folder, 'node_modules', types);
      if (!existsSync(place)) symlinkSync(join(ROOT, 'node_modules', types), place, 'dir');
    }
    write(
      name,
      `
      import { createServer, ReplyError, type Client, type EmbeddedServer, type Reply } from 'ringshard';
      export async function main(): Promise<void> {
        await using server: EmbeddedServer = await createServer({ port: 0, maxmemory: '64mb', maxmemoryPolicy: 'allkeys-lru' });
        await using client: Client = server.client({ database: 1 });
        const value: string | null = await client.get('a');
        const reply: Reply = await client.call('GET', 'a');
        server.clock.advance('1h');
        // @ts-expect-error: no such policy
        const wrong = createServer({ maxmemoryPolicy: 7 });
        // @ts-expect-error: no such option
        const unknown = createServer({ shard: 7 });
        console.log(value, reply, wrong, unknown, ReplyError);
      }
    `,
    );
    const module = resolution === 'bundler' ? 'esnext' : resolution;
    const options = [
      '--strict',
      '--noEmit',
      '--module',
      module,
      '--moduleResolution',
      resolution,
      '--target',
      'es2022',
    ];
    const lib = ['--lib', 'es2023,esnext.disposable', '--types', 'node'];
    run(process.execPath, join(ROOT, 'node_modules/typescript/bin/tsc'), ...options, ...lib, name);
  });
});
