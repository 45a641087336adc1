/** The servers under comparison: their commands, URL schemes and required programs. */
import { REDIS_PEERS, type RedisPeer } from '../../test/support/installed.js';
import type { Column } from '../support/comparison.js';
import { findPeers, type Peers, type Program } from '../support/peers.js';
import {
  etcdCommand,
  memcachedCommand,
  redisCommand,
  ringshardCommand,
  type ServerCommand,
} from '../support/servers.js';

/** Memory limit, above what any case needs. */
const LIMIT_MIB = 3072;

export interface Contestant {
  readonly name: string;
  readonly title: string;
  readonly command: ServerCommand;
  readonly scheme: 'redis' | 'memcached' | 'http';
  /** The program that must be installed; undefined for ringshard. */
  readonly needs?: Program;
}

function ringshard(name: string, title: string, shards: number): Contestant {
  const options = ['--shards', String(shards), '--maxmemory', `${LIMIT_MIB}mb`];
  return { name, title, scheme: 'redis', command: ringshardCommand(name, options) };
}

function redisPeer(peer: RedisPeer): Contestant {
  return { name: peer.name, title: peer.title, scheme: 'redis', command: redisCommand(peer), needs: peer.program };
}

export const MEMCACHED = 'memcached';
export const ETCD = 'etcd';

/** Default settings, except for the memory limits and the snapshots of Redis and Valkey, which are off. */
const ALL: readonly Contestant[] = [
  ...REDIS_PEERS.map(redisPeer),
  {
    name: MEMCACHED,
    title: 'memcached',
    scheme: 'memcached',
    command: memcachedCommand(LIMIT_MIB),
    needs: 'memcached',
  },
  {
    name: ETCD,
    title: 'etcd',
    scheme: 'http',
    command: etcdCommand(),
    needs: 'etcd',
  },
  ringshard('shards-1', 'ringshard, 1 shard', 1),
  ringshard('shards-4', 'ringshard, 4 shards', 4),
];

export const NAMES: readonly string[] = ALL.map(({ name }) => name);

export interface Installed {
  readonly contestants: readonly Contestant[];
  readonly peers: Peers;
}

/** Returns the named servers that are installed. */
export function findContestants(names: readonly string[]): Installed {
  const wanted = ALL.filter(({ name }) => names.includes(name));
  const peers = findPeers(wanted.flatMap(({ needs }) => needs ?? []));
  return {
    contestants: wanted.filter(({ needs }) => needs === undefined || peers.versions[needs] !== undefined),
    peers,
  };
}

export function columnOf({ name, title, needs }: Contestant): Column {
  if (needs !== undefined) return { name, title, role: 'peer' };
  return { name, title, short: title.replace('ringshard, ', ''), role: 'ours' };
}
