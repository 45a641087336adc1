/** Options for the Raft log and for clustering. */

import { ALL_REPLICAS, REPLICAS_MAX } from '../../rings/messages/peer-address.js';
import { LOWEST_LEVEL } from '../commands/levels.js';
import { logBufferBytes } from '../machine/buffers.js';
import { INT_MAX, integer, memory, orAll } from '../types/number.js';
import { boolean, fileName, oneOf, text } from '../types/text.js';
import { effective } from './option.js';

const MIB = 1024 ** 2;

export const DURABILITY = {
  dir: effective(text(undefined, 'a path', '<path>'), {
    default: (machine) => machine.directory,
    defaultText: 'the working directory',
    summary: 'data directory; changing it does not move a log that is in use',
    protected: true,
    live: true,
  }),
  appendonly: effective(boolean(), {
    default: false,
    summary: 'log all writes to disk, and replay the log at startup',
    live: true,
  }),
  appenddirname: effective(fileName("appenddirname can't be a path, just a dirname"), {
    default: 'appendonlydir',
    summary: 'directory of the log, in `dir`',
  }),
  appendfsync: effective(oneOf('auto', 'always', 'everysec', 'no'), {
    default: 'auto',
    summary: 'when the log is synced to disk; auto: always with peers, replicas or join, otherwise everysec',
  }),
  'log-segment-size': effective(memory(MIB, 1024 * MIB), {
    default: 64 * MIB,
    summary: 'size to which log segment files grow',
  }),
  'log-cache-size': effective(memory(MIB, 4096 * MIB), {
    default: (_, { maxmemory }): number => logBufferBytes(maxmemory),
    defaultText: 'maxmemory / 16, from 4mb to 64mb',
    summary: 'memory for caching recent log entries for lagging peers',
  }),
  'snapshot-dirname': effective(fileName("snapshot-dirname can't be a path, just a dirname"), {
    default: 'snapshotdir',
    summary: 'directory of the snapshots that compact the log, in `dir`',
  }),
  'auto-aof-rewrite-percentage': effective(integer(0, INT_MAX), {
    default: 100,
    summary: "compact the log when it has grown by this percentage of the last snapshot's size; 0: never",
    unit: 'percent',
    live: true,
  }),
  'auto-aof-rewrite-min-size': effective(memory(0), {
    default: 64 * MIB,
    summary: 'minimum log growth since the last snapshot before automatic compaction',
    live: true,
  }),
  'log-replay-time': effective(integer(0, INT_MAX), {
    default: 3000,
    summary: 'compact the log when applying it has taken this long, and twice as long as a snapshot; 0: no limit',
    unit: 'milliseconds',
    live: true,
  }),
  'log-keep-size': effective(memory(0), {
    default: 64 * MIB,
    summary: 'amount of log kept after compaction, for lagging nodes',
  }),
};

export const CONSENSUS = {
  'cluster-enabled': effective(boolean(), {
    default: false,
    summary: 'run as a node of a cluster; replicas and join imply it',
  }),
  'cluster-storage': effective(oneOf('disk', 'memory'), {
    default: 'disk',
    summary:
      'memory: the cluster writes no file, and heals by itself; it may forget keys, but never serves an old value',
  }),
  replicas: effective(orAll(ALL_REPLICAS, integer(0, REPLICAS_MAX)), {
    default: 0,
    defaultText: 'none; 3 with join',
    summary: 'found a partitioned cluster in which this many nodes have each key; all: it stays one group',
  }),
  join: effective(text(/^$|^[^,\s]+:\d+(,[^,\s]+:\d+)*$/, 'host:port,host:port,...', '<list>'), {
    default: '',
    defaultText: 'none',
    summary: 'join the cluster of the nodes at these client ports; the first of them founds it if there is none',
    live: true,
  }),
  'replace-after': effective(integer(0, INT_MAX), {
    default: 300,
    summary: 'time after which a partitioned cluster replaces a silent node; 0: never',
    unit: 'seconds',
    live: true,
  }),
  'cluster-port': effective(integer(0, 65535), {
    default: 0,
    summary: 'peer port of a node that starts with replicas or join; 0: the client port + 10000',
    unit: 'port',
  }),
  'cluster-name': effective(text(/^[\w.-]{1,40}$/, '1 to 40 letters, digits, dots and dashes', '<name>'), {
    default: 'ringshard',
    summary:
      'name of the cluster, and of its master for Sentinel clients; nodes with a different cluster name are rejected',
  }),
  'node-id': effective(text(/^[A-Za-z0-9._-]{0,40}$/, '1 to 40 letters, digits, dots and dashes', '<id>'), {
    default: '',
    defaultText: 'with replicas or join: host name and port',
    summary: "this node's name in the cluster",
  }),
  peers: effective(text(/^$|^[^=,]+=[^=,]+(,[^=,]+=[^=,]+)*$/, 'id=host:port,id=host:port,...', '<list>'), {
    default: '',
    defaultText: 'none',
    summary: 'all nodes of the cluster, including this one, as id=host:port of their peer listeners',
  }),
  'cluster-join': effective(boolean(), {
    default: false,
    summary: 'join an existing cluster: wait until this node is added to it',
  }),
  'write-quorum': effective(integer(0, 255), {
    default: 0,
    summary: 'voters that must have a write, at most a majority, unless the cluster has chosen already; 0: a majority',
  }),
  'max-feature-level': effective(integer(0, 255), {
    default: 0,
    summary:
      'highest feature level that this node accepts, to keep a way back during an upgrade; at least 10, or 0: no limit',
    refuse: (level) =>
      level === 0 || level >= LOWEST_LEVEL
        ? undefined
        : `this release needs level ${LOWEST_LEVEL}: remove the option on release 0.5.0, and wait for that level`,
  }),
  'cluster-tick': effective(integer(5, 10_000), {
    default: 50,
    summary: 'Raft tick, the same on all nodes: a heartbeat every 2 ticks, an election after 10 to 20 without one',
    unit: 'milliseconds',
  }),
  'cluster-write-timeout': effective(integer(10, INT_MAX), {
    default: 5000,
    summary: 'time after which an unconfirmed write or read returns an error',
    unit: 'milliseconds',
  }),
  'cluster-allow-reads-when-down': effective(boolean(), {
    default: false,
    summary: 'a node that is down answers reads from its own data, however old that is',
    live: true,
  }),
  'cluster-pending-max': effective(memory(MIB, 4096 * MIB), {
    default: (_, { maxmemory }): number => logBufferBytes(maxmemory),
    defaultText: 'maxmemory / 16, from 4mb to 64mb',
    summary: "limit on this node's unconfirmed writes; above it, no more writes are read from clients",
  }),
  'cluster-read-leases': effective(boolean(), {
    default: true,
    summary: 'let followers answer reads without asking the leader; writes then wait briefly when one of them fails',
  }),
  'replica-max-staleness': effective(integer(0, INT_MAX), {
    default: 1000,
    summary: 'maximum staleness of follower reads after READONLY',
    unit: 'milliseconds',
  }),
  'snapshot-send-rate': effective(memory(64 * 1024), {
    default: 16 * MIB,
    summary:
      'bytes per second of snapshot and log sent to nodes that are far behind; raised if the log grows too fast or is idle',
  }),
  'cluster-balance': effective(boolean(), {
    default: true,
    summary: 'give each node of a partitioned cluster its share of the groups, and even out their load',
    live: true,
  }),
  'move-rate': effective(memory(64 * 1024), {
    default: 64 * MIB,
    summary: 'bytes per second at which a group copies keys to another; a key counts as at least 512 bytes',
    live: true,
  }),
  'cluster-compare-interval': effective(integer(0, INT_MAX), {
    default: 3600,
    summary: 'interval between data consistency checks across nodes; 0: never',
    unit: 'seconds',
  }),
  'cluster-redirect': effective(oneOf('auto', 'always', 'never'), {
    default: 'auto',
    summary:
      'followers redirect to the leader (MOVED) instead of forwarding; auto: only clients that asked for the topology',
    live: true,
  }),
};
