/** The commander definition of `ringshard`, used only for help, the version and usage errors. */
import { Command, CommanderError, Option } from 'commander';
import {
  defaultOf,
  formatMemory,
  type NamedOption,
  namesOf,
  OPTION_GROUPS,
  OPTION_LIST,
  thisMachine,
} from '../config/index.js';
import { commanderText } from './shared/commander-text.js';

/** Cached: detection reads cgroup files, and there are hundreds of options. */
const MACHINE = thisMachine();

/** What stands for an option's value in `--help` and the manual: `<seconds>`. */
export function placeholderOf({ type, unit }: NamedOption): string {
  return type.kind === 'integer' && unit !== undefined && unit !== 'n' ? `<${unit}>` : type.placeholder;
}

/** `TCP port to listen on (default: 6379)` */
function descriptionOf(option: NamedOption): string {
  return `${option.summary} (default: ${defaultText(option)})`;
}

export function defaultText(option: NamedOption): string {
  if (option.defaultText !== undefined) return option.defaultText;
  const value = defaultOf(option, MACHINE, { shards: 1, maxmemory: 0 });
  if (option.type.kind === 'memory') return formatMemory(value as number);
  // For a multi-line value, show only the first line.
  return (option.type.kind === 'output-limits' ? option.type.lines(value)[0] : option.type.format(value)) || 'none';
}

const HELP_COLUMNS = 110;
const CONFIG_FILE = "a file in redis.conf's syntax; - is standard input";

const TOOLS: Readonly<Record<string, string>> = {
  'run <command...>': 'Run a command with a server of its own, named by REDIS_URL.',
  'load <url>': 'Put a Redis, memcached or HTTP server under load and measure it.',
  'cluster <command>': 'Inspect a cluster and change its membership.',
  'import <source>': "Put the keys of Redis's dump.rdb, or of a running server, into a server.",
  'export <url> <file>': 'Write the keys of a running server to a dump.rdb.',
  'backup <url> <directory>': 'Save snapshots of a running server or cluster.',
  'restore <directory>': 'Put a backup into a running server or cluster.',
  'script <command>': 'Run a Lua script.',
  'log <command>': "Show a stopped server's log, or skip an entry that hangs its start.",
};

const EXAMPLES = `
Examples:
  ringshard cache --maxmemory 1gb         a cache on 127.0.0.1:6379
  ringshard serve --appendonly yes        a store that keeps its data in this directory
  ringshard run -- npm test               tests with a server of their own
  ringshard serve --help                  all options of the server`;

const CACHE_HELP = `
Defaults:
  --maxmemory-policy allkeys-lru          keep what was written or read lately
  --cluster-storage memory --replicas 1   with --join: no disk, and one copy of each key
  --cluster-cross-slot split              with --join: commands, transactions and scripts may use any keys

Examples:
  ringshard cache --maxmemory 1gb
  ringshard cache --maxmemory 1gb --port 7000 --maxmemory-policy allkeys-lfu
  ringshard cache --node-id a --port 7001 --join 127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003

It takes all options of the server. See: ringshard serve --help`;

export type Explanation =
  | { readonly kind: 'help'; readonly text: string }
  | { readonly kind: 'version' }
  | { readonly kind: 'error'; readonly message: string };

/** The help, version or error for arguments that run nothing. */
export function explain(args: readonly string[]): Explanation {
  const program = createProgram();
  let output = '';
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({ writeOut: (text) => (output += text), writeErr: () => {} });
  }
  try {
    program.parse(args, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'commander.version') return { kind: 'version' };
    if (error.exitCode === 0) return { kind: 'help', text: output };
    return { kind: 'error', message: `ringshard: ${commanderText(error)}` };
  }
  return { kind: 'help', text: program.helpInformation() };
}

function createProgram(): Command {
  const program = new Command('ringshard')
    .description('A Redis-compatible in-memory cache server. Without a command it serves.')
    .version('', '-v, --version', 'show the version')
    .helpOption('-h, --help', 'show this')
    .configureHelp({ helpWidth: HELP_COLUMNS });
  const serve = program.command('serve', { isDefault: true });
  addServe(serve);
  addCache(program.command('cache'));
  // These are declared only to be listed in the help; run.ts dispatches them.
  for (const [usage, description] of Object.entries(TOOLS)) program.command(usage).description(description);
  return program.helpCommand('help [command]', "Show a command's options.").addHelpText('after', EXAMPLES);
}

function addCache(cache: Command): void {
  cache
    .summary('Start a cache, which evicts keys when it is full.')
    .description('Start a cache. This is `serve` with other defaults, which any option overrides.')
    .usage('[config-file] [options]')
    .argument('[config-file]', CONFIG_FILE)
    .helpOption('-h, --help', 'show this')
    .allowExcessArguments(false)
    .addHelpText('after', CACHE_HELP)
    .action(() => {});
}

function addServe(serve: Command): void {
  serve
    .summary('Start a server, which refuses writes when it is full.')
    .description('Start the server. Flags override RINGSHARD_* variables, which override the config file.')
    .usage('[config-file] [options]')
    .argument('[config-file]', CONFIG_FILE)
    .helpOption('-h, --help', 'show this')
    .configureHelp({ helpWidth: HELP_COLUMNS })
    .allowExcessArguments(false);
  for (const option of optionFlags()) serve.addOption(option);
  serve.action(() => {});
}

/** A flag for every option and alias, in the order of the --help groups. */
function optionFlags(): Option[] {
  const shown = OPTION_GROUPS.flatMap((group) => OPTION_LIST.filter((option) => option.group === group));
  const hidden = OPTION_LIST.filter((option) => option.group === undefined);
  return [...shown, ...hidden].flatMap((option) =>
    namesOf(option).map((name, i) => {
      const flag = new Option(`--${name} ${placeholderOf(option)}`, descriptionOf(option));
      if (option.group !== undefined) flag.helpGroup(`${option.group}:`);
      return flag.hideHelp(option.group === undefined || i > 0);
    }),
  );
}
