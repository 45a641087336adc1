/** The Dockerfile and the Kubernetes example use options, ports and files that exist. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runCluster } from '../../../src/cli/cluster/main.js';
import { parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { HAS_POSIX_TOOLS } from '../../support/platform.js';

const ROOT = new URL('../../../', import.meta.url);
const MACHINE = { cores: 2, memoryBytes: 2 * 1024 ** 3, directory: '/data' };

const read = (path: string) => readFileSync(new URL(path, ROOT), 'utf8');
const all = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map((match) => match[1] as string);

const dockerfile = read('Dockerfile');
const image = Object.fromEntries(all(dockerfile, /(RINGSHARD_\w+="[^"]*)"/g).map((pair) => pair.split('="')));
const parse = (args: readonly string[], environment = {}) =>
  parseCommandLine(args, { ...image, ...environment }, () => '', MACHINE);

it("takes redis-server's flags in the image", () => {
  const line = parse(['redis-server', '--save', '', '--appendonly', 'yes']);
  expect(line).toMatchObject({ kind: 'serve', warnings: [], config: { appendonly: true, protectedMode: true } });
  expect(Object.keys(image)).toEqual(['RINGSHARD_BIND', 'RINGSHARD_HTTP_BIND']);
});

it('gives malloc the same options in the image, the unit file and the manual', () => {
  const optionsIn = (text: string) => all(text, /(MALLOC_\w+=\d+)/g);
  expect(optionsIn(dockerfile)).toHaveLength(3);
  for (const path of ['examples/systemd/ringshard.service', 'docs/operate/memory.md'])
    expect(optionsIn(read(path))).toEqual(optionsIn(dockerfile));
});

it("gives the image's build all its inputs", () => {
  const sent = all(read('.dockerignore'), /^!(.+)$/gm);
  const inputs = all(all(read('scripts/build/steps.mjs'), /const INPUTS = \[([^\]]+)/g).join(), /'(.+?)'/g);
  expect(inputs).toContain('src');
  expect(sent).toEqual(expect.arrayContaining(inputs));
  expect(sent.filter((path) => !existsSync(new URL(path, ROOT)))).toEqual([]);
});

it.runIf(HAS_POSIX_TOOLS).each([
  ['kubernetes/statefulset.yaml', [], { replicas: 3, clusterStorage: 'disk' }],
  [
    'kubernetes-cache/ringshard.yaml',
    ['cache'],
    { replicas: 1, clusterStorage: 'memory', maxmemoryPolicy: 'allkeys-lru' },
  ],
])('accepts the arguments in %s', (file, command, config) => {
  const manifest = read(`examples/${file}`);
  const args = all(manifest, /^ +- (--.+)$/gm).map((flag) =>
    flag.replace('$(POD_NAME)', 'ringshard-4').replace('$(POD_NAMESPACE)', 'cache'),
  );
  const variables = Object.fromEntries(
    all(manifest, /name: (RINGSHARD_\w+)/g).map((name) => [name, 'sixteen-characters']),
  );
  expect(parse([...command, ...args], variables)).toMatchObject({
    kind: 'serve',
    warnings: [],
    config: {
      clusterEnabled: true,
      ...config,
      nodeId: 'ringshard-4',
      clusterAnnounceHostname: 'ringshard-4.ringshard-nodes.cache.svc',
      requirepass: 'sixteen-characters',
      clusterSecret: 'sixteen-characters',
    },
  });
  expect(all(manifest, /--join=(.+)/g)[0]).toMatch(/-0\..*-1\..*-2\./);
  const [line = ''] = all(manifest, /command: \[sh, -c, 'exec (.+)', ringshard\]/g);
  const script = line.replace(['ringshard', ...command, ''].join(' '), '');
  const argumentsWith = (ZONE: string) =>
    execFileSync('sh', ['-c', `echo ${script}`, 'ringshard', '--next'], {
      env: { ZONE, MACHINE: 'machine' },
      encoding: 'utf8',
    });
  expect(['zone', ''].map(argumentsWith)).toEqual(
    ['zone', 'machine'].map((name) => `--availability-zone=${name} --next\n`),
  );
  expect(all(manifest, /containerPort: (\d+)/g).join(' ')).toBe(all(dockerfile, /^EXPOSE (.+)$/gm)[0]);
});

it('has the command that the preStop hook runs', async () => {
  const [command = ''] = all(read('examples/kubernetes/pre-stop.mjs'), /'ringshard', \['cluster', '(\w+)'/g);
  let help = '';
  const out = (text: string) => (help += text);
  await runCluster([command, '--help'], {}, { out, error: out });
  expect(help).toContain(`Usage: ringshard cluster ${command} [options] <node>`);
});
