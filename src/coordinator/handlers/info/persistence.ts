/**
 * INFO persistence. As in Redis, the start time counts as the last save until the first real one. The server never
 * forks: the copy-on-write fields describe snapshots (engine/snapshot). The `aof_` fields describe the log.
 */

import type { Environment } from '../../../acceptor/environment.js';
import type { Lifecycle } from '../../../acceptor/lifecycle.js';
import type { Loading, PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { isDiskless } from '../../../config/index.js';
import type { ConsensusStatus } from '../../../rings/messages/consensus.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & Lifecycle & SchedulingParts & ClusterParts & PersistenceParts;

function fields({
  saves,
  loads,
  gate,
  cluster,
  replication,
  logControl,
  toWallClock,
  config,
}: Environment & SchedulingParts & ClusterParts & PersistenceParts): Fields {
  const log = replication();
  const snapshots = cluster.status?.snapshots;
  const { isWriting, problem, rewrites } = logControl();
  const { ms, keys, keysInAll, extraBytes } = saves.progress;
  return {
    loading: gate.isLoading && !gate.isTooSmall ? 1 : 0,
    async_loading: 0,
    current_cow_peak: extraBytes,
    current_cow_size: extraBytes,
    current_cow_size_age: 0,
    current_fork_perc: (keysInAll === 0 ? 0 : Math.min(100, (keys / keysInAll) * 100)).toFixed(2),
    current_save_keys_processed: keys,
    current_save_keys_total: keysInAll,
    rdb_changes_since_last_save: saves.unsaved,
    rdb_bgsave_in_progress: saves.isSaving ? 1 : 0,
    rdb_last_save_time: Math.floor(toWallClock(saves.lastSave) / 1000),
    rdb_last_bgsave_status: saves.isOk ? 'ok' : 'err',
    rdb_last_bgsave_time_sec: saves.lastMs === undefined ? -1 : Math.floor(saves.lastMs / 1000),
    rdb_current_bgsave_time_sec: Math.floor(ms / 1000),
    rdb_saves: saves.count,
    rdb_last_cow_size: saves.lastExtraBytes,
    rdb_last_load_keys_expired: loads.expired,
    rdb_last_load_keys_loaded: loads.keys,
    aof_enabled: log === undefined || isWriting || isDiskless(config.current) ? 0 : 1,
    aof_rewrite_in_progress: isWriting || snapshots?.isTaking === true ? 1 : 0,
    aof_rewrite_scheduled: 0,
    aof_last_rewrite_time_sec: Math.floor((snapshots?.lastMs ?? -1) / 1000),
    aof_current_rewrite_time_sec: Math.floor((snapshots?.runningMs ?? -1) / 1000),
    aof_last_bgrewrite_status: (snapshots?.error ?? problem) === '' ? 'ok' : 'err',
    aof_rewrites: rewrites + (snapshots?.taken ?? 0),
    aof_rewrites_consecutive_failures: snapshots?.failures ?? 0,
    aof_last_write_status: (cluster.status?.logError ?? '') === '' ? 'ok' : 'err',
    aof_last_cow_size: 0,
    module_fork_in_progress: 0,
    module_fork_last_cow_size: 0,
    ...logFields(cluster.status),
    ...loadingFields(loads),
  };
}

/** Fields that Redis shows only while loading a file. */
function loadingFields({ current }: Loading): Fields {
  if (current === undefined) return {};
  const { since, bytes, totalBytes, secondsLeft } = current;
  return {
    loading_start_time: Math.floor(since / 1000),
    loading_total_bytes: totalBytes,
    loading_rdb_used_mem: 0,
    loading_loaded_bytes: bytes,
    loading_loaded_perc: (totalBytes === 0 ? 0 : (bytes / totalBytes) * 100).toFixed(2),
    loading_eta_seconds: secondsLeft,
  };
}

/** Fields that Redis shows only when the append-only file is enabled. */
function logFields(status: ConsensusStatus | undefined): Fields {
  if (status === undefined) return {};
  return {
    aof_current_size: status.logBytes,
    aof_base_size: status.snapshots.bytes,
    aof_pending_rewrite: 0,
    aof_buffer_length: status.pendingBytes,
    aof_pending_bio_fsync: 0,
    aof_delayed_fsync: 0,
  };
}

export const PERSISTENCE: Section<Parts> = { names: ['persistence'], title: 'Persistence', isDefault: true, fields };
