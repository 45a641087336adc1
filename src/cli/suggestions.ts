/** "Did you mean" hints for unknown flags and commands, which may be typos or come from another program. */
import { ownValue } from '../base/own.js';
import { findOption, suggestion } from '../config/index.js';
import { nearest } from '../config/text/nearest.js';
import { COMMANDS } from './command-arguments.js';

/** Flags of redis-server, redis-cli, memcached and others, mapped to their equivalents here. */
const FOREIGN_FLAGS: Readonly<Record<string, string>> = {
  ...all('--port', '-p'),
  ...all('--bind', '-l', '--listen', '--host', '--hostname', '--address', '--ip', '--interface'),
  ...all(
    '--requirepass',
    '-a',
    '-S',
    '-Y',
    '--pass',
    '--password',
    '--passwd',
    '--auth',
    '--enable-sasl',
    '--auth-file',
  ),
  ...all('--maxmemory', '-m', '--memory', '--mem', '--memory-limit'),
  ...all('--maxmemory-policy noeviction', '-M', '--disable-evictions'),
  ...all('--maxmemory-policy', '--policy', '--eviction', '--eviction-policy'),
  ...all('--maxclients', '-c', '--conn-limit', '--connections', '--clients'),
  ...all('--shards', '-t', '--threads', '--workers', '--cores', '--cpus'),
  ...all('--databases', '-n', '--db', '--dbs'),
  ...all('--dir', '--data', '--datadir', '--data-dir', '--directory'),
  ...all('--appendonly yes', '--aof', '--persist', '--persistence'),
  ...all('--logfile', '--log'),
  ...all('--loglevel verbose', '-vv', '-vvv', '--verbose'),
  ...all('--loglevel warning', '-q', '--quiet', '--silent'),
  ...all('--daemonize', '-d', '--daemon'),
  ...all('--pidfile', '-P', '--pid'),
  ...all('--tcp-backlog', '-b', '--backlog'),
  ...all('--http-port', '--http'),
  ...all('--tls-port', '--tls', '--ssl'),
  ...all('--tls-cert-file', '--cert'),
  ...all('--tls-key-file', '--key'),
  ...all('--tls-ca-cert-file', '--cacert', '--ca'),
  ...all('--memcached-tls-port', '-Z', '--enable-ssl'),
  ...all('--memcached-udp-port', '-U', '--udp-port'),
  ...all('--memcached-item-size-max', '-I', '--max-item-size'),
  ...all('--memcached-flush-all no', '-F', '--disable-flush-all'),
  ...all('--version', '-V'),
  ...all('ringshard redis.conf', '-f', '--config', '--config-file', '--conf'),
  ...all('ringshard cluster', '--cluster'),
};

/** Other programs' command names, mapped to their equivalents here. */
const FOREIGN_COMMANDS: Readonly<Record<string, string>> = {
  ...all('serve', 'start', 'up', 'server', 'memcached'),
  ...all('load', 'bench', 'benchmark', 'redis-benchmark', 'memtier'),
  ...all('export', 'dump'),
  ...all('--version', 'version'),
};

function all(meant: string, ...typed: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(typed.map((word) => [word, meant]));
}

/** The hint for an unknown flag: ` (did you mean --port?)`, or ''. */
export function suggestFlag(flag: string): string {
  // memcached takes `-m64` too.
  const equivalent = ownValue(FOREIGN_FLAGS, flag) ?? ownValue(FOREIGN_FLAGS, flag.replace(/^(-[a-z])\d+$/i, '$1'));
  if (equivalent !== undefined) return question(equivalent);
  const name = flag.replace(/^-+/, '');
  if (findOption(name) !== undefined) return question(`--${name}`);
  return name.length === 1 ? '' : suggestion(name, (near) => `--${near}`);
}

/** The hint for a word that is neither a command nor a file: ` (did you mean ringshard serve?)`, or ''. */
export function suggestCommand(word: string): string {
  const meant = ownValue(FOREIGN_COMMANDS, word) ?? nearest(word, COMMANDS);
  return meant === undefined ? '' : question(`ringshard ${meant}`);
}

function question(meant: string): string {
  return ` (did you mean ${meant}?)`;
}
