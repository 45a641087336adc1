/** Options of Redis 8, Valkey and old Redis versions: accepted with any value, without effect. */

import { anyWords } from '../../types/accepted.js';
import { accepted, type Option } from '../option.js';

const NAMES = [
  ...['aof-load-corrupt-tail-max-size', 'array-slice-size', 'array-sparse-kmax', 'array-sparse-kmin'],
  ...['cluster-bus-port-protected-mode', 'cluster-compatibility-sample-ratio', 'cluster-slot-stats-enabled'],
  ...['cluster-slot-migration-handoff-max-lag-bytes', 'cluster-slot-migration-max-archived-tasks'],
  ...['cluster-slot-migration-sync-buffer-drain-timeout', 'cluster-slot-migration-write-pause-timeout'],
  ...['hash-max-template-entries', 'hash-min-template-entries', 'hash-rdb-load-max-template-entries'],
  ...['hash-rdb-load-min-template-entries', 'hash-rdb-load-template-disassembly-threshold'],
  ...['key-memory-histograms', 'lazyexpire-nested-arbitrary-keys', 'lookahead', 'prefetch-batch-max-size'],
  ...['repl-rdb-channel', 'replica-full-sync-buffer-limit', 'slowlog-entry-max-argc', 'slowlog-entry-max-string-len'],
  ...['stream-idmp-duration', 'stream-idmp-maxsize', 'vset-force-single-threaded-execution'],

  ...['active-defrag-cycle-us', 'cluster-announce-client-ipv4', 'cluster-announce-client-ipv6'],
  ...['cluster-announce-client-port', 'cluster-announce-client-tls-port', 'cluster-blacklist-ttl', 'cluster-databases'],
  ...['cluster-manual-failover-timeout', 'cluster-slot-migration-log-max-len'],
  ...['debug-context', 'dual-channel-replication-enabled', 'enable-debug-assert', 'events-per-io-thread'],
  ...['extended-redis-compatibility', 'import-mode', 'log-timestamp-format', 'lua-enable-insecure-api'],
  ...['min-io-threads-avoid-copy-reply', 'min-string-size-avoid-copy-reply', 'mptcp', 'rdb-version-check'],
  ...['min-string-size-avoid-copy-reply-threaded', 'rdma-bind', 'rdma-completion-vector', 'rdma-port', 'rdma-rx-size'],
  ...['repl-mptcp', 'slot-migration-max-failover-repl-bytes', 'unixsocketgroup', 'cluster-config-save-behavior'],
  ...['tls-auto-reload-interval'],

  ...['gopher-enabled', 'list-max-ziplist-entries', 'list-max-ziplist-value', 'lua-replicate-commands'],
] as const;

/** Hidden from CONFIG, so that clients do not infer that the features exist. */
export const OTHER_VERSIONS = Object.fromEntries(
  NAMES.map((name) => [name, accepted(anyWords(), '', { fixed: true, hidden: true, unlisted: true })]),
) as Readonly<Record<(typeof NAMES)[number], Option<string>>>;
