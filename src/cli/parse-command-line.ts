/** From `process.argv` and the environment to what the program is to do. Reads files only through `readFile`. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  type Assignment,
  assignmentsOf,
  type Config,
  ConfigError,
  exactEnvironment,
  findOption,
  type Machine,
  placeOf,
  type ReadFile,
  readConf,
  readEnvironment,
  readIncluded,
  resolveConfig,
  textOfBytes,
} from '../config/index.js';
import { machineWithData } from '../server/durability/stored-shards.js';
import { COMMANDS } from './command-arguments.js';
import { meantCommand, meantFlag } from './meant.js';
import { type GivenOption, splitServeArguments } from './serve-arguments.js';

/** Also what a container's command line begins with that was written for the images of Redis and Valkey. */
const SERVE: readonly unknown[] = ['serve', 'redis-server', 'valkey-server'];

export type CommandLine =
  | {
      readonly kind: 'serve';
      readonly config: Config;
      /** The config file's absolute path, if there is a file. */
      readonly file?: string;
      /** For the log. */
      readonly warnings: readonly string[];
    }
  | { readonly kind: 'error'; readonly message: string }
  /** Help, the version, or what is wrong with the command: `explain` (program.ts) knows. */
  | { readonly kind: 'explain'; readonly args: readonly string[] };

/** `args` are without Node and the script. An error's message is one line and says who speaks. */
export function parseCommandLine(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>> = exactEnvironment(process.env),
  readFile: ReadFile = readTextFile,
  machine: Machine = machineWithData(),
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
    const dir = dirOf(flags) ?? (environment.RINGSHARD_DIR || dirOf(inFile));
    const readInDir: ReadFile = (path) => readFile(dir === undefined ? path : placeOf({ dir }, path));
    const assignments = [...inFile, ...readEnvironment(environment, readInDir), ...flags];
    const hasFile = file !== undefined || request.options.some(isInclude);
    const resolved = resolveConfig(assignments, machine, {}, hasFile);
    const path = file === undefined || file === '-' ? {} : { file: resolve(machine.directory, file) };
    return { kind: 'serve', ...resolved, ...path };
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

/** commander, which can explain itself, is not loaded to serve: it takes a tenth of the start. */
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
  const hint = named || operands.length < 2 ? '' : meantCommand(operands[0] as string);
  if (hint !== '') throw new ConfigError('UNKNOWN_OPTION', `unknown command '${operands[0]}'${hint}`);
  // `serve` is named so that a config file of a command's name is a file, and left out so that --help is about all.
  const command = named || operands.length > 0 ? ['serve'] : [];
  return { args: [...command, ...operands, ...flags] };
}

function unknownFlag(flag: string): ConfigError {
  return new ConfigError('UNKNOWN_OPTION', `unknown option '${flag}'${meantFlag(flag)}`);
}

/** A mistyped command is taken for a file. */
function readConfOrHint(file: string, readFile: ReadFile): ReturnType<typeof readConf> {
  try {
    return readConf(file, readFile);
  } catch (error) {
    const isMissing = error instanceof ConfigError && (error.cause as NodeJS.ErrnoException)?.code === 'ENOENT';
    const hint = isMissing && /^[\w-]+$/.test(file) ? meantCommand(file) : '';
    throw hint === '' ? error : new ConfigError('CONFIG_FILE', `${(error as Error).message}${hint}`, { cause: error });
  }
}

/** Helm charts name their files by `--include`. What stands there counts as if it were written in that place, as in redis-server. */
function assignmentsOfFlags(options: readonly GivenOption[], readFile: ReadFile): readonly Assignment[] {
  const assignments: Assignment[] = [];
  for (const option of options) {
    const given = isInclude(option)
      ? assignmentsOf(readIncluded(option.words, dirOf(assignments), readFile))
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
  // `--port 7000 -a secret`: as in redis-server, all words up to the next `--` are the option's.
  const flag = words.slice(1).find((word) => /^-[a-z]/i.test(word));
  if (flag !== undefined && !option.type.parse(words).ok) throw unknownFlag(flag);
  return { option, name, words, origin: { kind: 'flag' } };
}

/** The directory that they name, before anything else has been looked at. */
function dirOf(assignments: readonly Assignment[]): string | undefined {
  return assignments.findLast(({ option }) => option.name === 'dir')?.words[0];
}
