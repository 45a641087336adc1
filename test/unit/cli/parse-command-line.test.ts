import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { COMMANDS } from '../../../src/cli/command-arguments.js';
import { type CommandLine, parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { type Explanation, explain } from '../../../src/cli/program.js';
import type { Config } from '../../../src/config/index.js';
import { REDIS_CONF_DIRECTIVES, REDIS_DEFAULTS } from '../config/redis-config.js';

const machine = { cores: 5, memoryBytes: 8 * 1024 ** 3, directory: '/data' };
const FILES: Readonly<Record<string, string>> = {
  'redis.conf': 'port 1\ntimeout 1\nhz 20\nsave 900 1\n',
  '-': 'port 9',
  'bad.conf': 'port 1\nprot 1\n',
  serve: 'port 8',
  '/secret': 'hunter2\n',
};

function readFile(path: string): string {
  const text = FILES[path];
  if (text === undefined) throw new Error(`ENOENT: no such file or directory, open '${path}'`);
  return text;
}

function parse(args: string[], environment: Record<string, string> = {}): CommandLine | Explanation {
  const line = parseCommandLine(args, environment, readFile, machine);
  return line.kind === 'explain' ? explain(line.args) : line;
}

function config(args: string[], environment: Record<string, string> = {}): Config {
  const line = parse(args, environment);
  if (line.kind !== 'serve') throw new Error(JSON.stringify(line));
  return line.config;
}

describe('serve', () => {
  it('is the default command', () => {
    expect(parse([])).toMatchObject({ kind: 'serve', config: { port: 6379 }, warnings: [] });
    expect(config(['serve', '--port', '7001']).port).toBe(7001);
    expect(config(['--port=7001']).port).toBe(7001);
  });

  it('reads a config file and returns its path', () => {
    expect(parse(['redis.conf'])).toMatchObject({ file: resolve('/data/redis.conf'), config: { port: 1 } });
    expect(parse(['serve', 'redis.conf', '--hz', '5'])).toMatchObject({
      file: resolve('/data/redis.conf'),
      config: { hz: 5 },
    });
    expect(config(['--port=7', 'redis.conf'])).toMatchObject({ port: 7, timeout: 1 });
    expect(parse([])).not.toHaveProperty('file');
  });

  it('reads standard input', () => {
    expect(config(['-']).port).toBe(9);
    expect(config(['-', '--port', '7']).port).toBe(7);
    expect(parse(['-'])).not.toHaveProperty('file');
  });

  it('reads a file named like a command if the command is given too', () => {
    expect(config(['serve']).port).toBe(6379);
    expect(config(['serve', 'serve']).port).toBe(8);
  });

  it('lets flags override the environment, and the environment the file', () => {
    const environment = { RINGSHARD_PORT: '2', RINGSHARD_TIMEOUT: '2', RINGSHARD_PASSWORD_FILE: '/secret' };
    expect(config(['redis.conf', '--port', '3'], environment)).toMatchObject({
      port: 3,
      timeout: 2,
      hz: 20,
      requirepass: 'hunter2',
    });
  });

  it('warns about options without effect', () => {
    expect(parse(['redis.conf'])).toMatchObject({ warnings: ['These options of Redis have no effect here: hz'] });
  });

  it('takes an option whose name begins with no', () => {
    expect(config(['--no-appendfsync-on-rewrite', 'yes']).noAppendfsyncOnRewrite).toBe(true);
  });

  it.each(REDIS_CONF_DIRECTIVES.filter((name) => name in REDIS_DEFAULTS))(
    'takes --%s with the default of Redis',
    (name) => {
      expect(parse([`--${name}`, REDIS_DEFAULTS[name] as string])).toMatchObject({ kind: 'serve' });
    },
  );
});

describe('redis-server command lines', () => {
  it.each<[string[], Partial<Config>]>([
    [
      ['redis.conf', '--save', '100', '100'],
      {
        save: [
          [900, 1],
          [100, 100],
        ],
      },
    ],
    [['redis.conf', '--save', ''], { save: [] }],
    [['redis.conf', '--save', '--loglevel', 'verbose'], { save: [], loglevel: 'verbose' }],
    [
      ['--maxmemory 700mb', '--maxmemory-policy volatile-lru'],
      { maxmemory: 734003200, maxmemoryPolicy: 'volatile-lru' },
    ],
    [['redis.conf', 'loglevel', 'verbose', "--maxmemory '700mb'"], { loglevel: 'verbose', maxmemory: 734003200 }],
    [
      ['--proc-title-template', '--my--title', '--loglevel', 'debug'],
      { procTitleTemplate: '--my--title', loglevel: 'debug' },
    ],
    [
      ['--shutdown-on-sigint', 'nosave', 'force', 'now', '--shutdown-on-sigterm', 'nosave force'],
      { shutdownOnSigint: ['nosave', 'now', 'force'], shutdownOnSigterm: ['nosave', 'force'] },
    ],
    [['--list-max-listpack-size', '-5'], { listMaxListpackSize: -5 }],
    [['--bind', '127.0.0.1', '-::1', '--protected-mode', 'no'], { bind: ['127.0.0.1', '-::1'], protectedMode: false }],
    [['--save', '60', '1000', '--appendonly', 'no'], { save: [[60, 1000]], appendonly: false }],
    // Command lines for the Redis and Valkey container images.
    [['redis-server', '--save', '', '--appendonly', 'no'], { save: [], appendonly: false }],
    [['valkey-server', 'redis.conf', '--port', '7'], { port: 7, timeout: 1 }],
  ])('%j', (args, values) => {
    expect(config(args)).toMatchObject(values);
  });

  it('expands --include in place, as Helm charts expect', () => {
    const include = ['--include', 'redis.conf'];
    expect(config(['--requirepass', 'pw', ...include])).toMatchObject({ port: 1, requirepass: 'pw', save: [[900, 1]] });
    expect(config(['--port', '7', ...include]).port).toBe(1);
    expect(config([...include, '--port', '7']).port).toBe(7);
    expect(config(['redis.conf', '--include', '-']).port).toBe(9);
    expect(parse(include)).not.toHaveProperty('file');
    expect(config(['--include', 'none/*.conf']).port).toBe(6379);
  });
});

describe('errors', () => {
  it.each<[string[], string]>([
    [['--port', 'abc'], "invalid value 'abc' for --port: expected an integer between 0 and 65535"],
    [['--port'], "'port': wrong number of arguments"],
    [['--port', '6380', '--loglevel'], "'loglevel': wrong number of arguments"],
    [['--port', '6379', '6380'], `'port "6379" "6380"': wrong number of arguments`],
    [['--port', '--loglevel', 'verbose'], `'port "--loglevel" "verbose"': wrong number of arguments`],
    [['--prot', '1'], "unknown option '--prot' (did you mean --port?)"],
    [['--maxmemmory=1gb'], "unknown option '--maxmemmory' (did you mean --maxmemory?)"],
    [['serve', '--xyzzy'], "unknown option '--xyzzy'"],
    [['--port', '1', '--'], "unknown option '--'"],
    [['-x'], "unknown option '-x'"],
    [['redis.conf', 'other.conf'], "too many arguments for 'serve'. Expected 1 argument but got 2."],
    [['gone.conf'], "can't open config file 'gone.conf': no such file or directory"],
    [['bad.conf'], "bad.conf:2: 'prot 1': unknown option (did you mean 'port'?)"],
    [['--include', 'gone.conf'], "can't open config file 'gone.conf': no such file or directory"],
    [['--include', 'a', 'b'], "'include a b': wrong number of arguments"],
    [['--requirepass', 'hunter', '2'], "'requirepass ... ...': wrong number of arguments"],
  ])('%j', (args, message) => {
    expect(parse(args)).toEqual({ kind: 'error', message: `ringshard: ${message}` });
  });

  it('reports unknown environment variables', () => {
    const message = 'ringshard: unknown environment variable RINGSHARD_PROT (did you mean RINGSHARD_PORT?)';
    expect(parse([], { RINGSHARD_PROT: '1' })).toEqual({ kind: 'error', message });
  });
});

describe('help and version', () => {
  const help = (...args: string[]) => {
    const line = parse(args, { RINGSHARD_NONSENSE: 'is not looked at' });
    return line.kind === 'help' ? line.text : JSON.stringify(line);
  };

  it.each([['--help'], ['-h'], ['help']])('%s shows the commands and examples', (arg) => {
    expect(help(arg)).toMatch(/^Usage: ringshard .*Commands:.*cache .*Examples:.*ringshard serve --help/s);
  });

  it.each([[['serve', '--help']], [['help', 'serve']], [['redis.conf', '--help']], [['serve', '--port', '1', '-h']]])(
    '%j shows the options of serve',
    (args) => {
      expect(help(...args)).toMatch(/^Usage: ringshard serve \[config-file\] \[options\]/);
    },
  );

  it('lists effective options with their defaults, and omits the others', () => {
    const text = help('serve', '--help').replace(/\s+/g, ' ');
    expect(text).toContain(
      '--port <port> TCP port to listen on; any: a free one; 0: a free one, or none if tls-port or unixsocket is set (default: 6379)',
    );
    expect(text).toContain('--proto-max-bulk-len <size> maximum size of a command argument (default: 512mb)');
    expect(text).toContain('--shards <n> worker threads, each of which owns a part of the keys (default: 1 below ');
    expect(text).toContain('(default: normal 1gb 256mb 60)');
    expect(text).toContain('(default: 50 99 99.9)');
    expect(text).not.toContain('appendfilename');
    expect(text).not.toContain('lua-time-limit');
    expect(text).not.toContain('undefined');
  });

  it.each([[['--version']], [['-v']], [['serve', '--version']]])('%j asks for the version', (args) => {
    expect(parse(args)).toEqual({ kind: 'version' });
  });

  it('lists every command', () => {
    for (const command of COMMANDS) expect(help('--help')).toMatch(new RegExp(`^ {2}${command} `, 'm'));
  });
});

describe('cache', () => {
  const JOIN = ['--node-id', 'a', '--join', '127.0.0.1:6379,127.0.0.1:6380,127.0.0.1:6381'];

  it('differs from serve only in its policy', () => {
    expect(config(['cache'])).toEqual({ ...config(['serve']), maxmemoryPolicy: 'allkeys-lru' });
    expect(config(['cache', 'redis.conf'])).toMatchObject({ port: 1, maxmemoryPolicy: 'allkeys-lru' });
  });

  it('has no disk and one copy with join, from any source', () => {
    const expected = { clusterStorage: 'memory', replicas: 1, maxmemoryPolicy: 'allkeys-lru' };
    expect(config(['cache', ...JOIN])).toMatchObject(expected);
    expect(config(['cache', '--node-id', 'a'], { RINGSHARD_JOIN: 'cache:6379' })).toMatchObject(expected);
    expect(config(['serve', ...JOIN])).toMatchObject({ clusterStorage: 'disk', maxmemoryPolicy: 'noeviction' });
  });

  it('gives way to any option', () => {
    const args = ['cache', ...JOIN, '--replicas', '3', '--cluster-storage', 'disk'];
    const environment = {
      RINGSHARD_MAXMEMORY_POLICY: 'noeviction',
      RINGSHARD_CLUSTER_CROSS_SLOT: 'refuse',
      RINGSHARD_CLUSTER_MISS_WHEN_DOWN: 'no',
    };
    expect(config(args, environment)).toEqual(config(['serve', ...args.slice(1)]));
  });

  it('names the default that an option conflicts with', () => {
    expect(JSON.stringify(parse(['cache', ...JOIN, '--appendonly', 'yes']))).toContain('add --cluster-storage disk');
  });

  it('is the command also beside a config file of that name, which `serve` reads', () => {
    expect(parseCommandLine(['serve', 'cache'], {}, () => 'port 7', machine)).toMatchObject({ config: { port: 7 } });
    expect(parseCommandLine(['cache'], {}, () => 'port 7', machine)).toMatchObject({
      config: { port: 6379, maxmemoryPolicy: 'allkeys-lru' },
    });
  });

  it.each(['--help', 'cache --help', 'help cache'])('%s fits a screen, and its examples are valid', (args) => {
    const { text } = parse(args.split(' ')) as { text: string };
    expect(text.split('\n').length).toBeLessThanOrEqual(30);
    const examples = [...text.matchAll(/^ {2}ringshard (cache( \S+)*)/gm)];
    expect(examples).not.toEqual([]);
    for (const [, words] of examples) expect(config(`${words}`.split(' ')).maxmemoryPolicy).toMatch(/^allkeys/);
  });
});

describe('warnings of surprises', () => {
  function warnings(args: string, environment: Record<string, string> = {}): readonly string[] {
    const files: Record<string, string> = { plain: 'port 1', saving: 'save 900 1', never: 'save ""', ...environment };
    const line = parseCommandLine(args.split(' '), environment, (path) => files[path] ?? readFile(path), machine);
    if (line.kind !== 'serve') throw new Error(JSON.stringify(line));
    return line.warnings;
  }

  it('names an eviction that maxmemory 0 turns off in Redis', () => {
    expect(warnings('--maxmemory 0 --maxmemory-policy volatile-lru')).toEqual([
      expect.stringMatching(/^--maxmemory 0 is not unlimited here: volatile-lru evicts keys beyond/),
    ]);
  });

  it.each([
    'cache',
    'cache never',
    'cache plain',
    'cache saving',
    'cache plain --save 60 1',
    'cache plain --appendonly yes',
    'cache plain --join a:1',
    'serve plain',
    '--maxmemory 0',
    '--maxmemory 1gb --maxmemory-policy allkeys-lru',
  ])('%s has none', (args) => {
    expect(warnings(args)).toEqual([]);
  });

  it.each<Record<string, string>>([
    { RINGSHARD_PASSWORD_FILE: 'file', file: 'hunter2  \n' },
    { RINGSHARD_PASSWORD_FILE: 'file', file: '\thunter2' },
    { RINGSHARD_PASSWORD: 'hunter2\n' },
    { RINGSHARD_CLUSTER_SECRET_FILE: 'file', file: 'hunter2-hunter2-hunter2 \r\n' },
  ])('names the white space around a secret, but not the secret: %j', (environment) => {
    const lines = warnings('serve', environment);
    expect(lines).toEqual([expect.stringMatching(/^RINGSHARD_\w+ gives a value that begins or ends with white space/)]);
    expect(lines.join()).not.toContain('hunter2');
  });

  it('keeps the white space of a secret, and says nothing of a line end or of inner spaces', () => {
    expect(parseCommandLine([], { RINGSHARD_PASSWORD_FILE: 'file' }, () => 'a \n', machine)).toMatchObject({
      config: { requirepass: 'a ' },
    });
    expect(warnings('serve', { RINGSHARD_PASSWORD_FILE: 'file', file: 'a b\r\n' })).toEqual([]);
  });
});
