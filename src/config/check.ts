/** Validates constraints that span several options. */

import { humanBytes } from '../base/human-bytes.js';
import { majorityOf } from '../base/majority.js';
import { RUNTIME } from '../base/system/runtime.js';
import { ALL_REPLICAS, parseAddress } from '../rings/messages/peer-address.js';
import { ConfigError } from './error.js';
import type { Machine } from './machine/machine.js';
import { hasLog, isDiskless, memoryWhenFull, SHARD_MAX_BYTES, SHARD_MIN_BYTES } from './machine/shard-memory.js';
import { NO_DATABASE } from './options/leaderless.js';
import { type Config, type OptionName, propertyOf } from './options/table.js';
import { parsePeers, problemWithPeers } from './peers.js';
import { type Assignment, labelOf, lastOf, locationPrefix, readAssignment } from './sources/assignment.js';
import { formatMemory } from './text/memory-text.js';
import { UNMET_OPTIONS } from './unmet-options.js';

const DISK_CACHE_MIN_BYTES = 16 * 1024 ** 2;

/** Throws a `ConfigError` if individually valid values conflict. Returns warnings for the conflicts it tolerates. */
export function checkConstraints(
  config: Config,
  assignments: readonly Assignment[],
  { memoryBytes }: Machine,
): readonly string[] {
  checkRuntime(config, assignments);
  checkUsers(config, assignments);
  checkStorage(config, assignments);
  checkCluster(config, assignments);
  checkDiskCache(config, assignments);
  checkSockets(config, assignments);
  checkLeaderless(config, assignments);
  checkUpstash(config, assignments);
  checkUnmetOptions(config, assignments);
  const { maxmemory, shards } = config;
  const [least, most] = [shards * SHARD_MIN_BYTES, shards * SHARD_MAX_BYTES];
  const given = `${sourceLabel('maxmemory', assignments)} ${formatMemory(maxmemory)}`;
  const warnings = [idleDatabaseRules, overriddenAppendonly, unexpectedEviction].flatMap((check) =>
    check(config, assignments),
  );
  if (maxmemory < least) {
    const problem = `${given} is too little for ${count(shards)}: at least ${formatMemory(least)}${shards === 1 ? '' : ', or fewer shards'}`;
    // Only a warning in a file: CONFIG SET accepts such a value, as in Redis, and CONFIG REWRITE saves it.
    if (lastOf('maxmemory', assignments)?.origin.kind !== 'file') throw new ConfigError('INVALID_VALUE', problem);
    warnings.push(problem);
  }
  if (maxmemory > most) {
    throw new ConfigError(
      'INVALID_VALUE',
      `${given} is more than ${count(shards)} can hold: at most ${formatMemory(most)}, or more shards`,
    );
  }
  // The defaults are sized to the machine, so warn only about explicit values.
  const isChosen = ['maxmemory', 'shards', 'io-threads'].some(
    (name) => lastOf(name as OptionName, assignments) !== undefined,
  );
  const whole = memoryWhenFull(config, config.ioThreads);
  if (isChosen && whole > memoryBytes) {
    warnings.push(
      `maxmemory ${humanBytes(maxmemory)} with ${count(shards)}: the server takes about ${humanBytes(whole)} when it is full, ` +
        `and there are ${humanBytes(memoryBytes)} of memory: lower ${config.ioThreads > 1 ? 'io-threads, ' : ''}maxmemory or shards`,
    );
  }
  return warnings;
}

/** Only warnings, because CONFIG SET accepts these entries and CONFIG REWRITE saves them. */
function idleDatabaseRules(config: Config, assignments: readonly Assignment[]): string[] {
  return (['database-maxmemory', 'database-maxmemory-policy'] as const).flatMap((name) =>
    Object.keys(config[propertyOf(name)]).flatMap((number) => {
      const problem = `${sourceLabel(name, assignments)} has no effect on database ${number}`;
      if (Number(number) >= config.databases) return [`${problem}: the last database is ${config.databases - 1}`];
      return Number(number) === config.leaderlessDatabase ? [`${problem}: it is the leaderless database`] : [];
    }),
  );
}

/** In Redis, `maxmemory 0` turns eviction off. Under `noeviction`, clients learn of the limit by an error. */
function unexpectedEviction({ maxmemory, maxmemoryPolicy }: Config, assignments: readonly Assignment[]): string[] {
  const given = lastOf('maxmemory', assignments);
  if (given === undefined || readAssignment(given) !== 0 || maxmemoryPolicy === 'noeviction') return [];
  return [
    `${sourceLabel('maxmemory', assignments)} 0 is not unlimited here: ${maxmemoryPolicy} evicts keys beyond ` +
      `${humanBytes(maxmemory)}. Give maxmemory a size, or set maxmemory-policy noeviction to keep all keys`,
  ];
}

/** Bun cannot begin TLS on a socket that it has already accepted. */
function checkRuntime(config: Config, assignments: readonly Assignment[]): void {
  if (RUNTIME !== 'Bun') return;
  const name = (['tls-port', 'http-tls-port', 'memcached-tls-port', 'tls-cluster'] as const).find(
    (one) => config[propertyOf(one)],
  );
  if (name === undefined) return;
  throw new ConfigError(
    'NOT_SUPPORTED',
    `${sourceLabel(name, assignments)}: serving TLS needs Node.js or Deno, and this is Bun`,
  );
}

function checkUsers({ user, aclfile }: Config, assignments: readonly Assignment[]): void {
  const names = user.map(([name]) => name);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) {
    throw new ConfigError(
      'INVALID_VALUE',
      `${sourceLabel('user', assignments)} ${twice}: Duplicate user found. A user can only be defined once in config files`,
    );
  }
  if (names.length === 0 || aclfile === '') return;
  throw new ConfigError(
    'INVALID_VALUE',
    `${sourceLabel('aclfile', assignments)} ${aclfile}: users are either in an ACL file or in the configuration, not in both`,
  );
}

/** `unixsocket` with `port 0` means no TCP, but a cluster's nodes reach each other through their client ports. */
function checkSockets({ unixsocket, port, tlsPort, clusterEnabled }: Config, assignments: readonly Assignment[]): void {
  if (unixsocket === '' || port !== 0 || tlsPort !== 0 || !clusterEnabled) return;
  throw new ConfigError(
    'INVALID_VALUE',
    `${sourceLabel('unixsocket', assignments)} ${unixsocket}: a node of a cluster needs a port or a tls-port as well`,
  );
}

/** Rejects settings that would leave a node isolated or waiting forever. */
function checkCluster(config: Config, assignments: readonly Assignment[]): void {
  const { clusterEnabled, clusterJoin, nodeId } = config;
  const peers = parsePeers(config.peers);
  const refuse = (name: OptionName, problem: string) => {
    throw new ConfigError('INVALID_VALUE', `${sourceLabel(name, assignments)} ${problem}`);
  };
  const stray = config.join.split(',').find((address) => address !== '' && parseAddress(address) === undefined);
  if (stray !== undefined) refuse('join', `${config.join}: '${stray}' is no address: host:port`);
  if (peers.length > 0 && config.join !== '') refuse('join', 'finds the peers itself: leave out peers');
  if (peers.length > 0 && config.replicas !== 0)
    refuse('replicas', "is for a new cluster; one with peers is partitioned by 'ringshard cluster spread'");
  if (!clusterEnabled && peers.length > 0) refuse('peers', 'needs cluster-enabled yes');
  if (!clusterEnabled && clusterJoin) refuse('cluster-join', 'needs cluster-enabled yes');
  const problem = peers.length === 0 ? undefined : problemWithPeers(peers, nodeId);
  if (problem !== undefined) refuse('peers', `${config.peers}: ${problem}`);
  if (clusterJoin && peers.length < 2) refuse('cluster-join', 'yes: peers names no node of the cluster to join');
  const { writeQuorum } = config;
  if (!clusterEnabled && writeQuorum > 0) refuse('write-quorum', 'needs cluster-enabled yes');
  // A single or joining node does not know how many voters there will be.
  const voters = peers.length > 1 && !clusterJoin ? peers.length : config.replicas;
  const most = majorityOf(voters);
  if (voters !== 0 && writeQuorum > most) {
    refuse('write-quorum', `${writeQuorum}: it is at most a majority, ${most} of ${voters} nodes`);
  }
}

/** Rejects what needs a disk, or could let a node without one serve an old value. */
function checkStorage(config: Config, assignments: readonly Assignment[]): void {
  if (!isDiskless(config)) return;
  const storage = `${sourceLabel('cluster-storage', assignments)} memory`;
  if (config.peers === '' && config.replicas === 0 && config.join === '')
    throw new ConfigError('INVALID_VALUE', `${storage} is for a cluster: it needs join, replicas or peers`);
  const conflicts: readonly [OptionName, boolean, string][] = [
    ['leaderless-database', config.leaderlessDatabase !== NO_DATABASE, 'its nodes must remember their promises'],
    ['appendonly', config.appendonly, 'the log is written to no file'],
    ['save', config.save.length !== 0, 'a saved file would never be loaded, since its values may be old'],
    ['write-quorum', config.writeQuorum !== 0, 'a write needs a majority'],
    ['cluster-join', config.clusterJoin, 'only a cluster with join can get further nodes'],
  ];
  const [name, , reason] = conflicts.find(([, isSet]) => isSet) ?? [];
  if (name === undefined) return;
  const isGiven = lastOf('cluster-storage', assignments) !== undefined;
  const hint = isGiven ? '' : ". That is the default of 'ringshard cache' with join; add --cluster-storage disk";
  const message = `${sourceLabel(name, assignments)} does not go with ${storage}: ${reason}${hint}`;
  throw new ConfigError('INVALID_VALUE', message);
}

function checkDiskCache(config: Config, assignments: readonly Assignment[]): void {
  const problem = problemWithDiskCache(config);
  if (problem !== undefined)
    throw new ConfigError('INVALID_VALUE', `${sourceLabel('disk-cache', assignments)} ${problem}`);
}

/** Why the other options rule out `disk-cache`, as the rest of a sentence that begins with its name. */
export function problemWithDiskCache(config: Config): string | undefined {
  if (config.diskCache === 0) return undefined;
  if (config.diskCache < DISK_CACHE_MIN_BYTES)
    return `${formatMemory(config.diskCache)} is too little: at least ${formatMemory(DISK_CACHE_MIN_BYTES)}`;
  if (hasLog(config) && !isDiskless(config))
    return 'does not go with a log on disk: a log promises to keep every key, and a failing disk cache loses some';
  if (isDiskless(config) && config.replicas !== 1)
    return 'needs a cluster with replicas 1: several copies would differ once one has failed to read a value';
  if (config.maxmemoryPolicy === 'noeviction' && !config.debugDiskCacheAll)
    return "does not go with maxmemory-policy noeviction: the file takes what would be evicted, and may lose it. Use 'ringshard cache', or a policy such as allkeys-lru";
  return undefined;
}

function overriddenAppendonly(config: Config, assignments: readonly Assignment[]): string[] {
  if (!config.clusterEnabled || isDiskless(config) || config.appendonly || !lastOf('appendonly', assignments))
    return [];
  return [
    `${sourceLabel('appendonly', assignments)} no has no effect on a cluster, which writes its log and snapshots to ` +
      `${config.dir}. For a cluster without files, start all nodes with cluster-storage memory`,
  ];
}

function checkLeaderless(config: Config, assignments: readonly Assignment[]): void {
  const { leaderlessDatabase: database, leaderlessDirname, databases } = config;
  if (database === NO_DATABASE) return;
  const refuse = (problem: string) => {
    throw new ConfigError(
      'INVALID_VALUE',
      `${sourceLabel('leaderless-database', assignments)} ${database}: ${problem}`,
    );
  };
  if (database === 0) refuse('every connection begins in database 0, so choose another');
  if (database >= databases) refuse(`the last database is ${databases - 1}`);
  if ((config.replicas !== 0 || config.join !== '') && config.replicas !== ALL_REPLICAS)
    refuse('every node must have all its keys, so the cluster needs replicas all');
  if (leaderlessDirname === config.appenddirname || leaderlessDirname === config.snapshotDirname)
    refuse('leaderless-dirname must differ from appenddirname and snapshot-dirname');
}

function checkUpstash(config: Config, assignments: readonly Assignment[]): void {
  const { upstashPort, upstashToken, upstashReadonlyToken } = config;
  if (upstashPort === 0 || upstashToken !== upstashReadonlyToken) return;
  throw new ConfigError(
    'INVALID_VALUE',
    upstashToken === ''
      ? `${sourceLabel('upstash-port', assignments)} ${upstashPort}: needs an upstash-token`
      : `${sourceLabel('upstash-readonly-token', assignments)} must differ from upstash-token`,
  );
}

function checkUnmetOptions(config: Config, assignments: readonly Assignment[]): void {
  const refuse = (name: OptionName, reason: string): never => {
    const words = lastOf(name, assignments)?.words.join(' ');
    throw new ConfigError('NOT_SUPPORTED', `${sourceLabel(name, assignments)} ${words}: ${reason}`);
  };
  for (const { name, unmet } of UNMET_OPTIONS) {
    const reason = unmet(config);
    if (reason !== false) refuse(name, reason);
  }
  // A script with this flag would wait for ever. The files of packages have the line too, for a supervisor to override.
  if (config.daemonize && lastOf('daemonize', assignments)?.origin.kind === 'flag')
    refuse('daemonize', "the server stays in the foreground: start it with &, and then run 'ringshard cluster wait'");
}

/** Names an option in a message the way it was last set: as a flag, a variable or a line of a file. */
function sourceLabel(name: OptionName, assignments: readonly Assignment[]): string {
  const last = lastOf(name, assignments);
  return last === undefined ? name : locationPrefix(last.origin) + labelOf(last.name, last.origin);
}

function count(shards: number): string {
  return shards === 1 ? '1 shard' : `${shards} shards`;
}
