/** Options of Redis 8, Valkey and old Redis versions: accepted, without effect. */

import { anyWords } from '../../types/accepted.js';
import { accepted, type Option, onlyDefault } from '../option.js';

const NAMES = [
  ...['aof-load-corrupt-tail-max-size', 'array-slice-size', 'array-sparse-kmax', 'array-sparse-kmin'],
  ...['cluster-bus-port-protected-mode', 'cluster-compatibility-sample-ratio', 'cluster-slot-stats-enabled'],
  ...['cluster-slot-migration-handoff-max-lag-bytes', 'cluster-slot-migration-max-archived-tasks'],
  ...['cluster-slot-migration-sync-buffer-drain-timeout', 'cluster-slot-migration-write-pause-timeout'],
  ...['hash-max-template-entries', 'hash-min-template-entries', 'hash-rdb-load-max-template-entries'],
  ...['hash-rdb-load-min-template-entries', 'hash-rdb-load-template-disassembly-threshold'],
  ...['key-memory-histograms', 'lazyexpire-nested-arbitrary-keys', 'lookahead', 'prefetch-batch-max-size'],
  ...['repl-rdb-channel', 'replica-full-sync-buffer-limit', 'slowlog-entry-max-argc', 'slowlog-entry-max-string-len'],
  ...['vset-force-single-threaded-execution'],

  ...['active-defrag-cycle-us'],
  ...['cluster-blacklist-ttl', 'cluster-databases'],
  ...['cluster-manual-failover-timeout', 'cluster-slot-migration-log-max-len'],
  ...['debug-context', 'dual-channel-replication-enabled', 'enable-debug-assert', 'events-per-io-thread'],
  ...['extended-redis-compatibility', 'lua-enable-insecure-api'],
  ...['min-io-threads-avoid-copy-reply', 'min-string-size-avoid-copy-reply', 'mptcp', 'rdb-version-check'],
  ...['min-string-size-avoid-copy-reply-threaded', 'rdma-bind', 'rdma-completion-vector', 'rdma-rx-size'],
  ...['repl-mptcp', 'slot-migration-max-failover-repl-bytes', 'cluster-config-save-behavior'],

  ...['list-max-ziplist-entries', 'list-max-ziplist-value', 'lua-replicate-commands'],
] as const;

const ANNOUNCING = 'clients are told cluster-announce-ip, cluster-announce-port and cluster-announce-tls-port';
const DEDUPLICATION = 'set it for each stream with XCFGSET';

/** The options whose feature could be missed: the only value that each takes, and why it refuses others. */
const ONLY_DEFAULT = {
  'stream-idmp-duration': ['100', DEDUPLICATION],
  'stream-idmp-maxsize': ['100', DEDUPLICATION],
  'cluster-announce-client-ipv4': ['', ANNOUNCING],
  'cluster-announce-client-ipv6': ['', ANNOUNCING],
  'cluster-announce-client-port': ['0', ANNOUNCING],
  'cluster-announce-client-tls-port': ['0', ANNOUNCING],
  'import-mode': ['no', 'keys always expire'],
  'log-timestamp-format': ['legacy', 'for ISO 8601, use log-format json'],
  'rdma-port': ['0', 'RDMA is not supported'],
  unixsocketgroup: ['', "give the socket's directory that group, and the set-group-ID bit"],
  'tls-auto-reload-interval': ['0', 'send SIGHUP when the certificates have changed'],
  'gopher-enabled': ['no', 'Gopher is not supported'],
} as const;

/** Hidden from CONFIG, so that clients do not infer that the features exist. */
const HIDDEN = { fixed: true, hidden: true, unlisted: true };

export const OTHER_VERSIONS = Object.fromEntries([
  ...NAMES.map((name) => [name, accepted(anyWords(), '', HIDDEN)]),
  ...Object.entries(ONLY_DEFAULT).map(([name, [value, reason]]) => [
    name,
    onlyDefault(anyWords(), value, reason, HIDDEN),
  ]),
]) as Readonly<Record<(typeof NAMES)[number] | keyof typeof ONLY_DEFAULT, Option<string>>>;
