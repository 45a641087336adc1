/** Turns arguments and environment into a server configuration or a help request. Reads config files via `readFile`. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type Assignment,
  assignmentsOf,
  type Config,
  ConfigError,
  exactEnvironment,
  findOption,
  lastOf,
  type Machine,
  type ReadFile,
  type Resolved,
  readConf,
  readEnvironment,
  readIncluded,
  resolveConfig,
  resolveOptionPath,
  textOfBytes,
  thisMachine,
} from '../config/index.js';
import { COMMANDS } from './command-arguments.js';
import { type GivenOption, splitServeArguments } from './serve-arguments.js';
import { suggestCommand, suggestFlag } from './suggestions.js';

/** The aliases keep command lines written for the Redis and Valkey container images working. */
const SERVE: readonly unknown[] = ['serve', 'cache', 'redis-server', 'valkey-server'];

/** The defaults of `ringshard cache`, and those that it adds with `join`. */
const CACHE: Partial<Config> = { maxmemoryPolicy: 'allkeys-lru', save: [] };
const CACHE_CLUSTER: Partial<Config> = {
  ...CACHE,
  clusterStorage: 'memory',
  replicas: 1,
  clusterCrossSlot: 'split',
};
export interface ServeLine extends Resolved {
  readonly kind: 'serve';
  /** The config file's absolute path, if there is a file. */
  readonly file?: string;
  /** The command's own defaults, if it has any. */
  readonly defaults?: Partial<Config>;
  /** What included files have set, and the secrets of the environment. CONFIG REWRITE copies neither. */
  readonly elsewhere: readonly Assignment[];
  /** Whether the command is `ringshard cache`. */
  readonly isCache: boolean;
}

export type CommandLine =
  | ServeLine
  | { readonly kind: 'error'; readonly message: string }
  /** Help, version or a usage error: pass `args` to `explain` (program.ts). */
  | { readonly kind: 'explain'; readonly args: readonly string[] };

/** `args` excludes Node and the script. An error message is one line, prefixed with `ringshard:`. */
export function parseCommandLine(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = exactEnvironment(process.env),
  readFile: ReadFile = readTextFile,
  machine: Machine = thisMachine(),
): CommandLine {
  try {
    const request = requestOf(args);
    if ('args' in request) return { kind: 'explain', args: request.args };
    const { file } = request;
    const inFile =
      file === undefined
        ? []
        : assignmentsOf(SERVE.includes(args[0]) ? readConf(file, readFile) : readConfOrHint(file, readFile));
    const flags = assignmentsOfFlags(request.options, readFile);
    const dir = lastWordOf('dir', flags) ?? (environment.RINGSHARD_DIR || lastWordOf('dir', inFile));
    const readInDir: ReadFile = (path) => readFile(dir === undefined ? path : resolveOptionPath({ dir }, path));
    const assignments = [...inFile, ...readEnvironment(environment, readInDir), ...flags];
    const hasFile = file !== undefined || request.options.some(isInclude);
    const isCache = args[0] === 'cache';
    const own = isCache ? { defaults: lastWordOf('join', assignments) ? CACHE_CLUSTER : CACHE } : {};
    const resolved = resolveConfig(assignments, machine, own.defaults, hasFile);
    const path = file === undefined || file === '-' ? {} : { file: resolve(machine.directory, file) };
    const elsewhere = assignments.filter(({ option, origin }) =>
      origin.kind === 'file' ? origin.path !== file : origin.kind === 'environment' && option.secret,
    );
    return { kind: 'serve', ...resolved, elsewhere, isCache, ...path, ...own };
  } catch (error) {
    if (error instanceof ConfigError) return { kind: 'error', message: `ringshard: ${error.message}` };
    throw error;
  }
}

/** `-` is standard input. */
function readTextFile(path: string): string {
  return textOfBytes(readFileSync(path === '-' ? 0 : path));
}

interface ServeRequest {
  readonly file: string | undefined;
  readonly options: readonly GivenOption[];
}

/** Parses without commander, because loading it would take a tenth of the startup time. */
function requestOf(args: readonly string[]): ServeRequest | { readonly args: readonly string[] } {
  const [first = '', ...rest] = args;
  const named = SERVE.includes(first);
  if (!named && COMMANDS.includes(first)) return { args };
  const { operands, flags, options } = splitServeArguments(named ? rest : args);
  const unknown = options.find((option) => findOption(option.name) === undefined && !isInclude(option));
  if (unknown !== undefined) throw unknownFlag(`--${unknown.name}`);
  const flag = operands.find((word) => /^-./.test(word));
  if (flag !== undefined) throw unknownFlag(flag);
  if (flags.length === 0 && operands.length <= 1) return { file: operands[0], options };
  const hint = named || operands.length < 2 ? '' : suggestCommand(operands[0] as string);
  if (hint !== '') throw new ConfigError('UNKNOWN_OPTION', `unknown command '${operands[0]}'${hint}`);
  // An explicit `serve` keeps a config file from being taken for a command. Without it, --help covers all commands.
  const command = named || operands.length > 0 ? [first === 'cache' ? first : 'serve'] : [];
  return { args: [...command, ...operands, ...flags] };
}

function unknownFlag(flag: string): ConfigError {
  return new ConfigError('UNKNOWN_OPTION', `unknown option '${flag}'${suggestFlag(flag)}`);
}

/** A missing config file may be a mistyped command, so add a hint to the error. */
function readConfOrHint(file: string, readFile: ReadFile): ReturnType<typeof readConf> {
  try {
    return readConf(file, readFile);
  } catch (error) {
    const isMissing = error instanceof ConfigError && (error.cause as NodeJS.ErrnoException)?.code === 'ENOENT';
    const hint = isMissing && /^[\w-]+$/.test(file) ? suggestCommand(file) : '';
    throw hint === '' ? error : new ConfigError('CONFIG_FILE', `${(error as Error).message}${hint}`, { cause: error });
  }
}

/** Expands `--include`, which Helm charts use, in place, as redis-server does. */
function assignmentsOfFlags(options: readonly GivenOption[], readFile: ReadFile): readonly Assignment[] {
  const assignments: Assignment[] = [];
  for (const option of options) {
    const given = isInclude(option)
      ? assignmentsOf(readIncluded(option.words, lastWordOf('dir', assignments), readFile))
      : [assignmentOf(option)];
    assignments.push(...given);
  }
  return assignments;
}

function isInclude({ name }: GivenOption): boolean {
  return name.toLowerCase() === 'include';
}

function assignmentOf({ name, words }: GivenOption): Assignment {
  const option = findOption(name);
  if (option === undefined) throw new Error(`--${name} is not in the table`);
  // Catches `--port 7000 -a secret`: as in redis-server, all words up to the next `--` belong to the option.
  const flag = words.slice(1).find((word) => /^-[a-z]/i.test(word));
  if (flag !== undefined && !option.type.parse(words).ok) throw unknownFlag(flag);
  return { option, name, words, origin: { kind: 'flag' } };
}

/** The last value assigned, unvalidated. `dir` and `join` are needed before the options are resolved. */
function lastWordOf(name: 'dir' | 'join', assignments: readonly Assignment[]): string | undefined {
  return lastOf(name, assignments)?.words[0];
}
