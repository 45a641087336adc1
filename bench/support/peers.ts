/** Detects which baseline programs ("peers") are installed. */
import { REDIS_PEERS, type RedisPeer, versionOf } from '../../test/support/installed.js';
import { printProgress } from './run.js';

/** How to get each program. */
const HINTS = {
  'redis-server': 'see docs/contribute/development.md#peers',
  'valkey-server': 'see docs/contribute/development.md#peers',
  'redis-benchmark': 'see docs/contribute/development.md#peers',
  memcached: 'apt-get install memcached',
  etcd: 'apt-get install etcd-server',
} as const;

export type Program = keyof typeof HINTS;

export const REDIS_AND_VALKEY: readonly Program[] = REDIS_PEERS.map(({ program }) => program);

export interface Peers {
  /** By program. */
  readonly versions: Readonly<Partial<Record<Program, string>>>;
  /** Redis and Valkey, as far as they are wanted and installed. */
  readonly redisPeers: readonly RedisPeer[];
  /** One message per missing program, already printed to stderr. */
  readonly absent: readonly string[];
}

export function findPeers(programs: readonly Program[]): Peers {
  const found = programs.map((program) => ({ program, version: versionOf(program) }));
  const absent = found
    .filter(({ version }) => version === undefined)
    .map(({ program }) => `${missing(program)}: skipping it`);
  for (const line of absent) printProgress(`${line}\n`);
  const versions = Object.fromEntries(found.flatMap(({ program, version }) => (version ? [[program, version]] : [])));
  return { versions, redisPeers: REDIS_PEERS.filter(({ program }) => program in versions), absent };
}

/** Returns the version of a required program. Throws if it is not installed. */
export function needProgram(program: Program): string {
  const version = versionOf(program);
  if (version === undefined) throw new Error(missing(program));
  return version;
}

function missing(program: Program): string {
  return `${program} is not installed (${HINTS[program]})`;
}
