/**
 * Builds a benchmark's argument parser and help (with commander) from a description, an option table and an example.
 */
import { Command, InvalidArgumentError, Option } from 'commander';
import { usePorts } from '../../test/support/free-port.js';

export const HELP_COLUMNS = 110;

/** An invalid command line, with a one-line message. */
export { InvalidArgumentError as UsageError } from 'commander';

interface Described {
  /** One line. Include the unit unless the placeholder gives it. */
  readonly help: string;
}

interface Valued<T> extends Described {
  /** The placeholder in the help, such as `<seconds>`. */
  readonly value?: string;
  readonly default?: T;
  /** The default with --smoke. */
  readonly smoke?: T;
}

type BenchOption =
  /** A boolean that defaults to false. */
  | (Described & { readonly kind: 'flag' })
  /** A boolean that defaults to true, cleared by `--no-<name>`. */
  | (Described & { readonly kind: 'unless' })
  /** A positive integer or number. */
  | (Valued<number> & { readonly kind: 'whole' | 'number' })
  | (Valued<string> & { readonly kind: 'text' })
  | (Valued<string> & { readonly kind: 'choice'; readonly of: readonly string[] })
  /** A subset of `of`. Defaults to all. */
  | (Described & { readonly kind: 'names'; readonly of: readonly string[] })
  /** Substrings of the names in `of`, or cases `<name>/...`. Defaults to empty; see `matchesFilter`. */
  | (Described & { readonly kind: 'parts'; readonly of: readonly string[] });

type OptionTable = Readonly<Record<string, BenchOption>>;

type ValueOf<O> = O extends { kind: 'flag' | 'unless' }
  ? boolean
  : O extends { kind: 'names' | 'parts' }
    ? readonly string[]
    : O extends { kind: 'choice'; of: readonly (infer Name)[] }
      ? Name
      : (O extends { kind: 'text' } ? string : number) | (O extends { default: unknown } ? never : undefined);

type ValuesOf<T> = { readonly [Name in keyof T]: ValueOf<T[Name]> };

/** Every benchmark has these. */
const COMMON = {
  smoke: { kind: 'flag', help: 'a tiny run to check that the benchmark works; its results are meaningless' },
  ports: { kind: 'text', value: '<from-to>', help: 'ports for servers (default: free ones in 12000-21999)' },
  json: { kind: 'text', value: '<file>', help: 'write all samples' },
  markdown: { kind: 'text', value: '<file>', help: 'write the tables' },
  note: { kind: 'text', value: '<text>', help: 'add a note to the report, for example about background load' },
} as const satisfies OptionTable;

export type CommonOptions = ValuesOf<typeof COMMON>;

export interface Purpose {
  /** The name in messages and reports: `bench:` and the benchmark's folder. */
  readonly name: string;
  /** Describes what is measured and the baselines. */
  readonly about: string;
}

export interface CommandLine<Options> extends Purpose {
  /** Throws a CommanderError on bad arguments, and one with exit code 0 after printing the help. */
  read(args: readonly string[]): Options;
}

export type OptionsOf<C> = C extends CommandLine<infer Options> ? Options : never;

export function commandLine<const T extends OptionTable>(
  { name, about, example }: Purpose & { /** Example arguments for the help. */ readonly example: string },
  own: T,
): CommandLine<ValuesOf<T> & CommonOptions> {
  const table: OptionTable = { ...own, ...COMMON };
  const invocation = `npm run ${name.replace(':', ' -- ')}`;
  const read = (args: readonly string[]) => {
    const command = new Command(invocation)
      .usage('[options]')
      .description(about)
      .addHelpText('after', `\nExample:\n  ${invocation} ${example}`)
      .configureHelp({ helpWidth: HELP_COLUMNS })
      .configureOutput({ writeErr: () => {} })
      .allowExcessArguments(false)
      .exitOverride();
    for (const [key, option] of Object.entries(table)) {
      command.addOption(new Option(flagsOf(key, option), helpOf(option)));
    }
    const given = command.parse([...args], { from: 'user' }).opts<Record<string, string | boolean | undefined>>();
    const smoke = given.smoke === true;
    if (typeof given.ports === 'string' && !usePorts(given.ports)) {
      throw new InvalidArgumentError(`--ports must be a range such as 21000-21999, not '${given.ports}'`);
    }
    const values = Object.entries(table).map(([key, option]) => [key, resolveValue(key, option, given[key], smoke)]);
    return Object.fromEntries(values) as ValuesOf<T> & CommonOptions;
  };
  return { name, about, read };
}

/** Whether any of `parts` selects a case; an empty list selects all. `p1` does not match `p16`. */
export function matchesFilter(parts: readonly string[], name: string): boolean {
  return parts.length === 0 || parts.some((part) => contains(name, part) || part.startsWith(`${name}/`));
}

function contains(name: string, part: string): boolean {
  const [, ...suffixes] = name.split(part);
  return suffixes.some((rest) => !/\d$/.test(part) || !/^\d/.test(rest));
}

/** Converts `failOvers` to `fail-overs`, the inverse of commander's mapping. */
function dashed(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

function flagsOf(key: string, option: BenchOption): string {
  const name = dashed(key);
  if (option.kind === 'flag') return `--${name}`;
  if (option.kind === 'unless') return `--no-${name}`;
  if (option.kind === 'names' || option.kind === 'parts') return `--${name} <names>`;
  return `--${name} ${option.value ?? (option.kind === 'choice' ? '<name>' : '<n>')}`;
}

function helpOf(option: BenchOption): string {
  const isList = option.kind === 'names' || option.kind === 'parts';
  const of = 'of' in option ? `: ${option.of.join(', ')}` : '';
  const defaultValue = isList ? 'all' : 'default' in option ? option.default : undefined;
  return `${option.help}${isList ? ', separated by commas' : ''}${of}${defaultValue === undefined ? '' : ` (default: ${defaultValue})`}`;
}

function resolveValue(key: string, option: BenchOption, given: string | boolean | undefined, smoke: boolean): unknown {
  if (option.kind === 'flag') return given === true;
  if (option.kind === 'unless') return given !== false;
  if (typeof given === 'string') return readValue(`--${dashed(key)}`, option, given);
  if (option.kind === 'names') return option.of;
  if (option.kind === 'parts') return [];
  return smoke ? (option.smoke ?? option.default) : option.default;
}

function readValue(flag: string, option: BenchOption, text: string): unknown {
  if (option.kind === 'whole' || option.kind === 'number') {
    const n = Number(text);
    if (n > 0 && (option.kind === 'whole' ? Number.isSafeInteger(n) : Number.isFinite(n))) return n;
    const kind = option.kind === 'whole' ? 'whole number' : 'number';
    throw new InvalidArgumentError(`${flag} must be a ${kind} above 0, not '${text}'`);
  }
  if (!('of' in option)) return text;
  const { kind, of } = option;
  const words = kind === 'choice' ? [text] : text.split(',');
  const isKnown = (word: string) =>
    kind === 'parts' ? of.some((name) => matchesFilter([word], name)) : of.includes(word);
  const unknown = words.find((word) => word === '' || !isKnown(word));
  if (unknown === undefined) return kind === 'choice' ? text : words;
  throw new InvalidArgumentError(`${flag}: there is no '${unknown}'; choose from ${of.join(', ')}`);
}
