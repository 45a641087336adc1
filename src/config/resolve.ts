/** Merges the assignments from all sources with the defaults into the server's `Config`. */

import { checkConstraints } from './check.js';
import { ConfigError } from './error.js';
import { type Machine, thisMachine } from './machine/machine.js';
import type { Sizes } from './machine/shard-memory.js';
import { defaultOf } from './options/option.js';
import { savePointsWithFile } from './options/snapshots.js';
import {
  type Config,
  findOption,
  type NamedOption,
  OPTION_LIST,
  type OptionName,
  type PropertyOf,
  propertyOf,
  type ValueOf,
} from './options/table.js';
import { type Assignment, labelOf, locationPrefix, readAssignment } from './sources/assignment.js';

export interface Resolved {
  readonly config: Config;
  /** The options that a source has set, or the command's own defaults. */
  readonly chosen: ReadonlySet<OptionName>;
  /** One line each, for the server log. */
  readonly warnings: readonly string[];
}

/** Options passed by a program: camelCase names, with typed values or strings in redis.conf syntax. */
export type ConfigOptions = { readonly [N in OptionName as PropertyOf<N>]?: ValueOf<N> | string };

/**
 * Resolves every option. Assignments are in ascending precedence (file, environment, flags). The last one wins, except
 * for options whose lines accumulate. `hasFile`: a config file was given, even if it is empty.
 */
export function resolveConfig(
  assignments: readonly Assignment[],
  machine: Machine = thisMachine(),
  defaults: Partial<Config> = {},
  hasFile = assignments.some(({ origin }) => origin.kind === 'file'),
): Resolved {
  const chosen = new Set(assignments.map(({ option }) => option.name));
  for (const { name } of OPTION_LIST) if (propertyOf(name) in defaults) chosen.add(name);
  const settle = (name: OptionName, sizes: Sizes) => {
    const option = findOption(name) as NamedOption;
    const initial = defaultOf(option, machine, sizes);
    const value = valueGiven(option, assignments, defaults[propertyOf(name)] ?? initial);
    return value === option.auto ? (option.automatic?.(machine, sizes) ?? initial) : value;
  };
  const unsized = { shards: 0, maxmemory: 0 };
  const isPartitioned = settle('replicas', unsized) !== 0 || settle('join', unsized) !== '';
  const clusterEnabled = isPartitioned || (settle('cluster-enabled', unsized) as boolean);
  const diskCache = settle('disk-cache', unsized) as number;
  const modes = { ...unsized, clusterEnabled, diskCache, appendonly: settle('appendonly', unsized) as boolean };
  // The default of each of these two depends on the other's explicit value.
  const shards = settle('shards', { ...modes, maxmemory: settle('maxmemory', modes) as number }) as number;
  const sizes = { ...modes, shards, maxmemory: settle('maxmemory', { ...modes, shards }) as number };
  const settled = Object.fromEntries(OPTION_LIST.map(({ name }) => [propertyOf(name), settle(name, sizes)])) as Config;
  // The settings of modules are not in the table, and are read only to refuse some values.
  for (const { option } of assignments) if (!OPTION_LIST.includes(option)) valueGiven(option, assignments, '');
  const values = { ...settled, clusterEnabled };
  const config =
    hasFile && !chosen.has('save') ? { ...values, save: savePointsWithFile(values.clusterEnabled) } : values;
  const warnings = checkConstraints(config, assignments, machine);
  return { config, chosen, warnings: [...warnings, ...notesOn(config, assignments), ...warningsFor(assignments)] };
}

/**
 * `resolveConfig` for an options object. `defaults` override the table's defaults. They are not parsed, because the
 * first parse would add some milliseconds to an embedded server's startup.
 */
export function configOf(
  options: ConfigOptions,
  machine: Machine = thisMachine(),
  defaults: Partial<Config> = {},
): Resolved {
  const assignments: Assignment[] = [];
  for (const [property, value] of Object.entries(options)) {
    if (value === undefined) continue;
    const name = property.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    const option = findOption(name);
    if (option === undefined) throw new ConfigError('UNKNOWN_OPTION', `unknown option '${property}'`);
    assignments.push({ option, name, words: [textOf(option, value)], origin: { kind: 'program' } });
  }
  return resolveConfig(assignments, machine, defaults);
}

/** Formats a value so that it is parsed and validated like any other. JavaScript callers may pass any type. */
function textOf(option: NamedOption, value: unknown): string {
  if (typeof value === 'string') return value;
  try {
    return String(option.type.format(value));
  } catch (error) {
    const message = `invalid value for ${option.name}: expected ${option.type.expects}`;
    throw new ConfigError('INVALID_VALUE', message, { cause: error });
  }
}

function valueGiven(option: NamedOption, assignments: readonly Assignment[], initial: unknown): unknown {
  let value = initial;
  let last: Assignment | undefined;
  for (const assignment of assignments) {
    if (assignment.option.name !== option.name) continue;
    value = option.type.combine(value, readAssignment(assignment), last !== undefined);
    last = assignment;
  }
  // Only the final value has to be supported, not the overridden ones.
  if (last !== undefined) refuse(last, value);
  return value;
}

function refuse({ option, name, origin }: Assignment, value: unknown): void {
  const reason = option.refuse?.(value, 'start');
  if (reason === undefined) return;
  const text = `${labelOf(name, origin)} ${option.secret ? '...' : option.type.format(value)}: ${reason}`;
  throw new ConfigError('NOT_SUPPORTED', locationPrefix(origin) + text);
}

/** Warnings about individual values: the options' own notes, and padded secrets. */
function notesOn(config: Config, assignments: readonly Assignment[]): readonly string[] {
  const last = new Map(assignments.map((assignment) => [assignment.option.name, assignment]));
  return [...last.values()].flatMap((assignment) => {
    const { option } = assignment;
    const value = config[propertyOf(option.name)];
    if (value === undefined) return [];
    const shown = option.secret ? '...' : option.type.format(value);
    const note = option.note?.(value);
    const lines = note === undefined ? [] : [`${option.name} ${shown}: ${note}`];
    return [...lines, ...notesOnPadding(assignment)];
  });
}

/**
 * White space around a secret is invisible in a file or a variable, and clients that lack it cannot log in. It is not
 * stripped, because clients that read the same source have it too.
 */
function notesOnPadding({ option, words: [word = ''], origin }: Assignment): string[] {
  if (!option.secret || option.type.manyWords || origin.kind !== 'environment') return [];
  if (!/^[ \t\r\n]|[ \t\r\n]$/.test(word)) return [];
  return [
    `${origin.variable} gives a value that begins or ends with white space, which counts as a part of ${option.name}: ` +
      'remove it, unless all who use this secret have it too',
  ];
}

/** Lists all options without effect on one line, so that they do not drown out other warnings. */
function warningsFor(assignments: readonly Assignment[]): readonly string[] {
  const names = new Set(assignments.filter(({ option }) => option.status === 'accepted').map(({ name }) => name));
  return names.size === 0 ? [] : [`These options of Redis have no effect here: ${[...names].join(', ')}`];
}
