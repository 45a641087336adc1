/**
 * Reads options from environment variables, such as `RINGSHARD_MAXMEMORY_POLICY=allkeys-lru`. A `_FILE` suffix reads
 * the value from a file: `RINGSHARD_REQUIREPASS_FILE=/run/secrets/x`. `RINGSHARD_PASSWORD` is an alias of
 * `RINGSHARD_REQUIREPASS`. An empty variable counts as unset.
 */

import { ConfigError, systemErrorText } from '../error.js';
import { type NamedOption, namesOf, OPTION_LIST } from '../options/table.js';
import { nearest } from '../text/nearest.js';
import { secretText } from '../text/text-file.js';
import type { Assignment } from './assignment.js';
import type { ReadFile } from './redis-conf.js';

const PREFIX = 'RINGSHARD_';
const FILE = '_FILE';
/** Variables for clients, tests and the load generator. The server ignores them. */
const CLIENT_VARIABLES = /^RINGSHARD_((URL|KEEP|REPLACE)$|LOAD_)/;

/**
 * Variables that Kubernetes puts into every container of a namespace that has a service called `ringshard` or
 * `ringshard-...`; `RINGSHARD_PORT=tcp://10.0.0.7:6379` is one of them.
 */
const SERVICE_LINK = /_SERVICE_(HOST|PORT)(_|$)|_PORT_\d+_(TCP|UDP|SCTP)(_|$)/;
const SERVICE_ADDRESS = /^(tcp|udp|sctp):\/\//;

const BY_VARIABLE: ReadonlyMap<string, NamedOption> = new Map([
  ...OPTION_LIST.flatMap((option) => namesOf(option).map((name) => [variableOf(name), option] as const)),
  ...OPTION_LIST.filter((option) => option.name === 'requirepass').map(
    (option) => [`${PREFIX}PASSWORD`, option] as const,
  ),
]);

/** The variable that sets an option. */
export function variableOf(name: string): string {
  return PREFIX + name.replaceAll('-', '_').toUpperCase();
}

/** Returns the environment's assignments. Throws on an unknown `RINGSHARD_` variable. */
export function readEnvironment(
  environment: Readonly<Record<string, string | undefined>>,
  readFile: ReadFile,
): readonly Assignment[] {
  const assignments: Assignment[] = [];
  for (const [variable, value = ''] of Object.entries(environment)) {
    if (!variable.startsWith(PREFIX) || CLIENT_VARIABLES.test(variable)) continue;
    if (SERVICE_LINK.test(variable) || SERVICE_ADDRESS.test(value)) continue;
    const option = BY_VARIABLE.get(variable) ?? BY_VARIABLE.get(withoutFile(variable));
    if (option === undefined) throw unknownVariable(variable);
    if (value === '') continue;
    const word = BY_VARIABLE.has(variable) ? value : readSecret(variable, value, readFile);
    assignments.push({ option, name: option.name, words: [word], origin: { kind: 'environment', variable } });
  }
  assertOnce(assignments);
  return assignments;
}

function withoutFile(variable: string): string {
  return variable.endsWith(FILE) ? variable.slice(0, -FILE.length) : variable;
}

function readSecret(variable: string, path: string, readFile: ReadFile): string {
  let value: string;
  try {
    value = secretText(readFile(path));
  } catch (error) {
    const reason = systemErrorText(error);
    throw new ConfigError('CONFIG_FILE', `can't open '${path}' of ${variable}: ${reason}`, { cause: error });
  }
  // An empty secret is a provisioning mistake, and would leave the server without a password.
  if (value === '') throw new ConfigError('CONFIG_FILE', `'${path}' of ${variable} is empty`);
  return value;
}

function unknownVariable(variable: string): ConfigError {
  const isFile = variable.endsWith(FILE);
  const near = nearest(
    withoutFile(variable).slice(PREFIX.length),
    [...BY_VARIABLE.keys()].map((name) => name.slice(PREFIX.length)),
  );
  const hint = near === undefined ? '' : ` (did you mean ${PREFIX}${near}${isFile ? FILE : ''}?)`;
  return new ConfigError('UNKNOWN_OPTION', `unknown environment variable ${variable}${hint}`);
}

/** Rejects two variables for the same option: the environment has no reliable order to pick a winner by. */
function assertOnce(assignments: readonly Assignment[]): void {
  const variables = new Map<string, string>();
  for (const { option, origin } of assignments) {
    if (origin.kind !== 'environment') continue;
    const other = variables.get(option.name);
    if (other !== undefined) {
      throw new ConfigError('INVALID_VALUE', `${other} and ${origin.variable} are the same option: give one of them`);
    }
    variables.set(option.name, origin.variable);
  }
}
