/** Something that runs beside Raft on a simulated machine, and suffers the same faults. */
import type { NodeId } from '../../src/consensus/raft/entry.js';
import type { RaftNode } from '../../src/consensus/raft/node.js';

export interface CompanionPacket {
  readonly type: 'companion';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly bytes: Uint8Array;
}

export interface Companion {
  start(): void;
  crash(): void;
  /** Follows a crash: the disk is wiped. */
  lose(): void;
  take(packet: CompanionPacket): void;
  /** Follows every event on the machine. */
  work(raft: RaftNode): void;
}
