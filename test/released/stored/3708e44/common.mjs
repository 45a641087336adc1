// For check.mjs: the nodes of each data directory.
export { cli, contentsOf, differences, Fatal, libraryOf, range, start, until, urlOf, withClient } from '../0173e17/common.mjs';
export { memcached } from '../0f55244/common.mjs';

const LOG = '--log-segment-size 1mb --log-keep-size 0 --cluster-write-timeout 30000';
/** Room for all keys in plain form, since no release promises which keys fit. */
const ROOM = '--maxmemory 256mb --maxmemory-policy allkeys-lru';
const single = (flags) => [{ dir: '.', port: 24980, memcached: 24981, flags }];
const nodes = (base, names) =>
  [...names].map((id, i) => ({
    dir: id,
    port: base + 3 * i,
    memcached: base + 3 * i + 1,
    flags: `--node-id ${id} --cluster-port ${base + 3 * i + 2} --shards ${[1, 2, 1][i]} --cluster-tick 150 ${LOG} ${ROOM} --cluster-secret not-a-secret-but-test-data`,
  }));

/**
 * The archive's directories. The node of a backup or export is the empty server that gets it, and a cluster's nodes restart without
 * --join and --replicas. The single caches were written with one shard and little memory.
 */
export const LAYOUTS = {
  log: single(`--appendonly yes --shards 2 ${ROOM} ${LOG}`),
  rdb: single('--shards 2'),
  disk: single(`--shards 1 --disk-cache 16mb ${ROOM}`),
  export: single('--shards 1'),
  cluster: nodes(24982, 'abc'),
  backup: single('--shards 1'),
  groups: nodes(24991, 'ab'),
  'backup-cache': single('--shards 2'),
};
