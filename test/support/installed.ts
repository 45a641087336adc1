/**
 * Finds the programs that tests and benchmarks compare ringshard with. docs/contribute/development.md says how to get
 * them.
 */
import { spawnSync } from 'node:child_process';
import { basename, resolve } from 'node:path';

/** Redis, or its fork Valkey. */
export interface RedisPeer {
  /** Its key in a benchmark's samples. */
  readonly name: 'redis' | 'valkey';
  readonly title: string;
  /** Its name on the PATH. */
  readonly program: 'redis-server' | 'valkey-server';
  /** The environment variable that names another executable. */
  readonly variable: string;
}

export const REDIS: RedisPeer = { name: 'redis', title: 'Redis', program: 'redis-server', variable: 'REDIS_SERVER' };
const VALKEY: RedisPeer = { name: 'valkey', title: 'Valkey', program: 'valkey-server', variable: 'VALKEY_SERVER' };
export const REDIS_PEERS: readonly RedisPeer[] = [REDIS, VALKEY];

/** The executable of a peer: a name on the PATH, or a path. That is absolute, because servers start in other folders. */
export function fileOf({ variable, program }: RedisPeer): string {
  const file = process.env[variable] || program;
  return file === basename(file) ? file : resolve(file);
}

/** Undefined if the executable does not run. */
function versionText(file: string): string | undefined {
  const { status, stdout } = spawnSync(file, ['--version'], { encoding: 'utf8', timeout: 60_000 });
  return status === 0 ? stdout : undefined;
}

/** A variable that names something else is an error, because the run would silently do without that peer. */
function peerVersionText(peer: RedisPeer): string | undefined {
  const text = versionText(fileOf(peer));
  // Valkey's packages also install it as redis-server. Valkey 7 calls itself "Server".
  const isRight = (peer === REDIS ? /^Redis server v=/ : /^(Valkey s|S)erver v=/).test(text ?? '');
  if (isRight) return text;
  if (!process.env[peer.variable]) return undefined;
  const problem = text === undefined ? 'does not run' : `is not ${peer.title}: ${text.split('\n')[0]}`;
  throw new Error(`${peer.variable} names ${fileOf(peer)}, which ${problem}`);
}

/** The version that a program prints, or undefined if it is not installed. */
export function versionOf(program: string): string | undefined {
  const peer = REDIS_PEERS.find((one) => one.program === program);
  const text = peer === undefined ? versionText(program) : peerVersionText(peer);
  return text === undefined ? undefined : (/\d+\.\d+\.\d+/.exec(text)?.[0] ?? 'of unknown version');
}

export function isInstalled(program: string): boolean {
  return versionOf(program) !== undefined;
}
