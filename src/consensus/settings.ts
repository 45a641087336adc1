/** The consensus thread's settings and worker data. */
import type { MessagePort } from 'node:worker_threads';
import { RUNTIME } from '../base/system/runtime.js';
import type { ClientAddress } from '../rings/messages/client-address.js';
import type { NodeTls } from '../rings/messages/consensus.js';
import type { PeerSecrets } from '../rings/messages/peer-address.js';
import type { HashKey } from '../shards/wasm/engine.js';
import type { SnapshotSettings } from './compaction/parts.js';

export interface ConsensusSettings {
  readonly id: string;
  /** Peers and log files with another cluster name are refused. */
  readonly clusterName: string;
  /** `cluster-storage memory`: the directories are not used. */
  readonly isDiskless: boolean;
  /** The group has no other member, and is to get none. */
  readonly isSoleCopy: boolean;
  /** Directory of the log. */
  readonly directory: string;
  readonly segmentBytes: number;
  readonly cacheBytes: number;
  /** Limits the entries on their way to the log, to each peer and to the shards. */
  readonly bufferBytes: number;
  readonly snapshotDirectory: string;
  readonly snapshots: Omit<SnapshotSettings, 'id'>;
  /** A file saved without a log exists. A log without writes starts from it. */
  readonly hasSaved: boolean;
  /** The file of `hasSaved` is newer than the log. */
  readonly isSavedNewer: boolean;
  /**
   * Set when the log is switched on at run time and starts from the shards' data (log/successor.ts). The log takes over
   * their hash key and current time.
   */
  readonly successor: { readonly hashKey: HashKey; readonly timeMs: number } | undefined;
  readonly fsync: 'always' | 'everysec' | 'no';
  /** The initial cluster, including this node, with host:port addresses. Empty for a standalone node. */
  readonly peers: readonly { readonly id: string; readonly address: string }[];
  /** Undefined: peer connections use plain TCP. */
  readonly tls: NodeTls | undefined;
  readonly secrets: PeerSecrets;
  /** This node waits to be added to an existing cluster instead of bootstrapping one. */
  readonly join: boolean;
  /** This node is known to be a new group's only one, so it need not wait for peers that know it. */
  readonly isNew: boolean;
  /** The group whose peers it accepts until its log says which; '': any. */
  readonly group: string;
  /** The addresses in `peers` override those in the log. Otherwise they only fill its gaps. */
  readonly trustsPeers: boolean;
  /** The write quorum for a cluster that has not chosen one; 0: none. */
  readonly writeQuorum: number;
  /** This node's client address, as far as it is known before listening. */
  readonly clientAddress: ClientAddress;
  readonly tickMs: number;
  readonly writeTimeoutMs: number;
  readonly maxPendingBytes: number;
  readonly stalenessMs: number;
  readonly hasReadLeases: boolean;
  readonly shards: number;
  /** The acceptor runs committed batches on idle shards, so those need not be woken. */
  readonly acceptorRuns: boolean;
  readonly databases: number;
  /** The highest feature level that this node supports (commands/levels.ts). */
  readonly maxLevel: number;
  /** Undefined without `leaderless-database`. `directory` is for the registers' files, `maxBytes` for their memory. */
  readonly leaderless: { readonly database: number; readonly directory: string; readonly maxBytes: number } | undefined;
}

/** The thread's workerData. */
export interface ConsensusTask {
  readonly settings: ConsensusSettings;
  readonly module: WebAssembly.Module;
  /** Memories by number: the acceptor's, the shards', this thread's own. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly lane: SharedArrayBuffer;
}

export interface ConsensusData extends ConsensusTask {
  /** Carries the data of large proposals. It has no listener, so that a round can read it without waiting. */
  readonly largePort: MessagePort;
}

/**
 * Whether the acceptor may write the log itself (tail.ts). With `always`, it would have to wait for each sync. In Deno a
 * thread cannot use another's file descriptor.
 */
export function lendsTail({ peers, fsync, isDiskless, isSoleCopy }: ConsensusSettings): boolean {
  if (isDiskless) return isSoleCopy;
  return peers.length === 0 && fsync !== 'always' && RUNTIME !== 'Deno';
}
