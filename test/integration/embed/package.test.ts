/** The output of `npm pack`, installed in another project. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix, resolve } from 'node:path';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { OPTION_LIST } from '../../../src/config/index.js';
import { usePackedProject } from '../../support/packed-project.js';

const project = usePackedProject();
const { folder, installed, run, write } = project;
const read = (path: string) => readFileSync(join(installed, path), 'utf8');
const tool = (name: string, ...args: string[]) => run(resolve('node_modules/.bin', name), ...args);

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
    expect(
      project.packed.files.map(({ path }) => path).filter((path) => /^(src|test|bench)|\.map$/.test(path)),
    ).toEqual([]);
    // Each test job of a user downloads and unpacks this. The budgets are a quarter above the size of 0.5.0.
    expect(project.packed.files.length).toBeLessThan(500);
    expect(project.packed.size).toBeLessThan(3_500_000);
  });

  it('includes the licences of bundled code', () => {
    const text = readFileSync(join(installed, 'dist/lib/third-party-licences.txt'), 'utf8');
    for (const name of ['piscina', 'hono', 'zod', 'ws', 'commander', 'uplot']) {
      expect(text).toMatch(new RegExp(`^${name} \\d.*\\(MIT\\)\\n\\n[^-]*Copyright`, 'm'));
    }
  });

  it('names AssemblyScript, whose library is in the engines', () => {
    expect(read('dist/lib/third-party-licences.txt')).toMatch(/^assemblyscript \d.*\(Apache-2\.0\)$/m);
  });

  it('has an SBOM with the packages, versions and licences of those notices', () => {
    const { metadata, components, dependencies, ...rest } = JSON.parse(read('dist/lib/sbom.cdx.json'));
    // Nothing that differs between two builds, such as a serial number or a time.
    expect(rest).toEqual({ bomFormat: 'CycloneDX', specVersion: '1.6', version: 1 });
    const { version } = JSON.parse(read('package.json'));
    expect(metadata).toEqual({ component: expect.objectContaining({ purl: `pkg:npm/ringshard@${version}` }) });
    const notices = [...read('dist/lib/third-party-licences.txt').matchAll(/^-{80}\n(\S+) (\S+) \((.+)\)$/gm)];
    const expected = notices.map(([, name = '', version, expression]) => {
      const purl = `pkg:npm/${name.replace(/^@/, '%40')}@${version}`;
      return { type: 'library', 'bom-ref': purl, name, version, licenses: [{ expression }], purl };
    });
    expect(components).toEqual(expected);
    expect(dependencies).toEqual([{ ref: metadata.component['bom-ref'], dependsOn: expected.map(({ purl }) => purl) }]);
  });

  it('passes publint', () => {
    expect(tool('publint', 'run', project.packed.filename, '--strict')).toContain('All good!');
  });

  it('passes Are the Types Wrong', () => {
    // These wait for the server at their top level, which only an ES module can do. Their types are declared for `require`
    // too, on purpose: TypeScript takes a test file without "type": "module" for CommonJS, and its runner does not.
    const onlyEsm = ['./vitest', './bun'];
    const check = (...args: string[]) => tool('attw', project.packed.filename, '--no-definitely-typed', ...args);
    // The tool fails on any problem. It has a mark for each entry with `require`, with `import` and in a bundler.
    const marks = check('--profile', 'node16', '--exclude-entrypoints', ...onlyEsm).match(/(?<!\(ignored\) )🟢/g);
    expect(marks).toHaveLength(3 * (Object.keys(JSON.parse(read('package.json')).exports).length - onlyEsm.length));
    const output = check('--profile', 'esm-only', '--ignore-rules', 'false-cjs', '--entrypoints', ...onlyEsm);
    expect(output.match(/🟢 \(ESM\)/g)?.length).toBeGreaterThanOrEqual(onlyEsm.length);
  });

  it('has every file that its pages link to, and every example that they name', () => {
    const pages = project.packed.files.map(({ path }) => path).filter((path) => path.endsWith('.md'));
    const wanted = pages.flatMap((page) => [
      ...[...read(page).matchAll(/\]\(([\w./-]+)[#)]/g)].map(([, path]) =>
        posix.join(posix.dirname(page), path as string),
      ),
      ...(read(page).match(/\bexamples\/[\w./-]*\w/g) ?? []),
    ]);
    expect(wanted.length).toBeGreaterThan(300);
    expect(wanted.filter((path) => !existsSync(join(installed, path)))).toEqual([]);
  });

  it.each(['ioredis', 'redis'])('names the package that the drop-in for %s lacks', (name) => {
    expect(() => run(process.execPath, '-e', `require('ringshard/${name}')`)).toThrow(`: npm install ${name}@latest\n`);
  });

  it('has nothing that npm takes for an install script', () => {
    const { scripts } = JSON.parse(read('package.json'));
    expect(Object.keys(scripts).filter((name) => /^((pre|post)?install|prepare)$/.test(name))).toEqual([]);
  });

  it('has what its chat example imports', () => {
    project.link('redis');
    expect(() => run(process.execPath, join(installed, 'examples/chat/chat.mjs'))).toThrow('usage: ');
  });

  it('is in the table of releases, and in the example for Kubernetes', () => {
    const { version } = JSON.parse(read('package.json'));
    expect(read('docs/operate/upgrades.md')).toContain(`\n| ${version}, this version |`);
    for (const folder of ['kubernetes', 'kubernetes-cache'])
      expect(read(`examples/${folder}/kustomization.yaml`)).toContain(`newTag: ${version}\n`);
  });

  it('describes each option in its types', () => {
    const types = read('dist/lib/types/config/resolve.d.ts');
    expect(types.match(/\*\/\n {4}readonly "\w+"\?: /g)).toHaveLength(OPTION_LIST.length);
    expect(types).toMatch(/\. In milliseconds\. .* \*\/\n +readonly "clusterWriteTimeout"/);
    expect(types).toMatch(/Default: 1\. \*\/\n +readonly "shards"/);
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
    project.link('@types/node', 'undici-types', 'typescript');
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
    run(process.execPath, 'node_modules/typescript/bin/tsc', ...options, ...lib, name);
  });
});
