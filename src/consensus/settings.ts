/** What the consensus thread is given when it starts. */
import type { ClientAddress } from '../message/client-address.js';
import type { NodeTls } from '../message/consensus.js';
import type { HashKey } from '../wasm/engine.js';
import type { SnapshotSettings } from './compaction/parts.js';

export interface ConsensusSettings {
  readonly id: string;
  /** Nodes of another name are not let in; also what the log belongs to. */
  readonly clusterName: string;
  /** Directory of the log. */
  readonly directory: string;
  readonly segmentBytes: number;
  readonly cacheBytes: number;
  /** Directory of snapshots of the state. */
  readonly snapshotDirectory: string;
  readonly snapshots: Omit<SnapshotSettings, 'id'>;
  /** There is a file that this node has saved without a log: one that nobody has written to yet begins with it. */
  readonly hasSaved: boolean;
  /** It was written after the log. */
  readonly isSavedNewer: boolean;
  /**
   * The server runs without a log, and this one is to begin with what the shards have (log/successor.ts): they go on hashing keys
   * with that key, and it is as late as that.
   */
  readonly successor: { readonly hashKey: HashKey; readonly timeMs: number } | undefined;
  readonly fsync: 'always' | 'everysec' | 'no';
  /** Nodes that begin the cluster, this one among them: id and host:port. Empty: a node on its own. */
  readonly peers: readonly { readonly id: string; readonly address: string }[];
  /** Undefined: nodes talk to each other without TLS. */
  readonly tls: NodeTls | undefined;
  /** The cluster is there already and this node is to be added to it: it does not begin one. */
  readonly join: boolean;
  /** Where clients find this node, as far as that is known before it listens. */
  readonly clientAddress: ClientAddress;
  readonly tickMs: number;
  readonly writeTimeoutMs: number;
  readonly maxPendingBytes: number;
  readonly stalenessMs: number;
  readonly shards: number;
  /** Idle shards need not be woken for what the log brings: the acceptor runs it. */
  readonly acceptorRuns: boolean;
  readonly databases: number;
  /** How many commands shards know: entries name them by their numbers, which never change (commands/numbers.ts). */
  readonly commands: number;
}

/** What crosses to the thread as it starts. */
export interface ConsensusTask {
  readonly settings: ConsensusSettings;
  readonly module: WebAssembly.Module;
  /** Memories by number: the acceptor's, the shards', this thread's own. */
  readonly memories: readonly WebAssembly.Memory[];
  readonly lane: SharedArrayBuffer;
}
