/** The command line of every benchmark, without running one. */
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { type CommandLine, type CommonOptions, commandLine, matchesFilter } from '../../bench/support/options.js';
import { runBenchmark } from '../../bench/support/run.js';

const FOLDERS = readdirSync('bench').filter((name) => existsSync(`bench/${name}/options.ts`) && name !== 'support');
const NAMES = FOLDERS.map((folder) => `bench:${folder}`);

async function commandLineOf(name: string): Promise<CommandLine<CommonOptions>> {
  const module = await import(`../../bench/${name.slice('bench:'.length)}/options.ts`);
  return (module as { COMMAND_LINE: CommandLine<CommonOptions> }).COMMAND_LINE;
}

/** Returns the output and exit code for `args`, and asserts that no measurement starts. */
async function run(line: CommandLine<CommonOptions>, ...args: string[]) {
  let [stdout, stderr] = ['', ''];
  vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
    stdout += text;
    return true;
  });
  vi.spyOn(process.stderr, 'write').mockImplementation((text) => {
    stderr += text;
    return true;
  });
  const before = process.exitCode;
  const measure = vi.fn(async () => {});
  await runBenchmark(line, measure, args);
  const { exitCode } = process;
  process.exitCode = before;
  vi.restoreAllMocks();
  expect(measure).not.toHaveBeenCalled();
  return { stdout, stderr, exitCode };
}

afterEach(() => vi.restoreAllMocks());

describe('npm run bench', () => {
  const bench = (...args: string[]) =>
    spawnSync(process.execPath, ['--import', 'tsx', 'bench/main.ts', ...args], { encoding: 'utf8' });

  it('lists every benchmark', () => {
    const { stdout, status } = bench();
    expect([stdout.match(/(?<=^ {2})\w+/gm), status]).toEqual([FOLDERS, 0]);
  });

  it('has aliases whose arguments are valid', async () => {
    // Importing the file would run it, and a process for each alias is slow.
    const aliases = [...readFileSync('bench/main.ts', 'utf8').matchAll(/^ {2}\['\w+', '(\w+) (.+)'\],$/gm)];
    expect(aliases).toHaveLength(13);
    for (const [alias, name, args = ''] of aliases) {
      const line = await commandLineOf(`bench:${name}`);
      expect(() => line.read(args.split(' ')), alias).not.toThrow();
    }
  });

  it('passes the options on, and refuses an unknown name', () => {
    expect(bench('peers', '--html', 'page.html')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/^bench: 'peers' runs 'requests .*\nbench:requests: unknown option '--html'/),
    });
    expect(bench('support')).toMatchObject({ status: 2, stderr: expect.stringContaining("there is no 'support'") });
  });
});

describe.each(NAMES)('%s', (name) => {
  it('prints help with a valid example', async () => {
    const line = await commandLineOf(name);
    expect(line.name).toBe(name);
    const { stdout, stderr, exitCode } = await run(line, '--help');
    expect([stderr, exitCode]).toEqual(['', 0]);
    const invocation = `npm run bench -- ${name.slice('bench:'.length)}`;
    expect(stdout).toContain(`Usage: ${invocation} [options]\n\n`);
    expect(stdout).toMatch(/--smoke +a tiny run/);
    const [, example = ''] = new RegExp(`Example:\n  ${invocation} (.+)\n`).exec(stdout) ?? [];
    expect(() => line.read(example.split(' ')), example).not.toThrow();
  });

  it('rejects invalid arguments with a one-line error', async () => {
    const line = await commandLineOf(name);
    for (const args of [['--nonsense'], ['--ports', '9-1'], ['more']]) {
      const { stdout, stderr, exitCode } = await run(line, ...args);
      expect([stdout, exitCode], args.join(' ')).toEqual(['', 2]);
      expect(stderr).toMatch(new RegExp(`^${name}: [^\n]+; see --help\n$`));
    }
  });
});

describe('options of a benchmark', () => {
  const line = commandLine(
    { name: 'bench:test', about: 'Nothing.', example: '--rounds 1' },
    {
      rounds: { kind: 'whole', help: 'rounds', default: 5, smoke: 1 },
      requests: { kind: 'whole', help: 'requests' },
      seconds: { kind: 'number', help: 'length', default: 0.5 },
      how: { kind: 'choice', help: 'how', of: ['well', 'badly'], default: 'well' },
      servers: { kind: 'names', help: 'servers', of: ['redis', 'etcd'] },
      only: { kind: 'parts', help: 'parts', of: ['memory', 'mix'] },
      redis: { kind: 'unless', help: 'without redis' },
      checkAll: { kind: 'flag', help: 'all' },
    },
  );

  it('take explicit values over smoke defaults over normal defaults', () => {
    const usual = { rounds: 5, requests: undefined, seconds: 0.5, how: 'well', redis: true, checkAll: false };
    expect(line.read([])).toMatchObject({ ...usual, servers: ['redis', 'etcd'], only: [], smoke: false });
    expect(line.read(['--smoke'])).toMatchObject({ ...usual, rounds: 1, smoke: true });
    const given = [
      '--smoke',
      '--rounds',
      '3',
      '--no-redis',
      '--check-all',
      '--servers',
      'etcd',
      '--only',
      'mix/get,mem',
    ];
    expect(line.read(given)).toMatchObject({
      rounds: 3,
      redis: false,
      checkAll: true,
      servers: ['etcd'],
      only: ['mix/get', 'mem'],
    });
  });

  it.each([
    ['--rounds', '1.5', "--rounds must be a whole number above 0, not '1.5'"],
    ['--seconds', '0', "--seconds must be a number above 0, not '0'"],
    ['--how', 'fast', "--how: there is no 'fast'; choose from well, badly"],
    ['--servers', 'redis,mongodb', "--servers: there is no 'mongodb'; choose from redis, etcd"],
    ['--only', 'cpu', "--only: there is no 'cpu'; choose from memory, mix"],
  ])('are checked: %s %s', (option, value, message) => {
    expect(() => line.read([option, value])).toThrow(message);
  });

  it('select cases by substring', () => {
    expect(matchesFilter([], 'mix/get-100')).toBe(true);
    expect(matchesFilter(['get', 'open'], 'mix/get-100')).toBe(true);
    expect(matchesFilter(['set'], 'mix/get-100')).toBe(false);
    expect(matchesFilter(['get-64-p1'], 'throughput/get-64-p1')).toBe(true);
    expect(matchesFilter(['get-64-p1'], 'throughput/get-64-p16')).toBe(false);
  });
});
