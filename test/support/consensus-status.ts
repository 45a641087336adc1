/** A sample ConsensusStatus for a node of a three-node cluster. */
import type { ConsensusStatus, PeerStatus } from '../../src/message/consensus.js';

export function statusOf(id: string, leader: string, change: Partial<ConsensusStatus> = {}): ConsensusStatus {
  const peers = ['a', 'b', 'c'].map(
    (name, i): PeerStatus => ({
      id: name,
      peerAddress: `10.0.0.${i + 1}:16379`,
      clientAddress: { host: `10.0.0.${i + 1}`, port: 6379, tlsPort: 6380, hostname: '' },
      isVoter: true,
      isConnected: true,
      maxLevel: 2,
      matchIndex: leader === id && name !== id ? 40 - i : 0,
      lagEntries: leader === id && name !== id ? i : 0,
      isNominee: false,
      image: undefined,
    }),
  );
  return {
    type: 'status',
    id,
    role: leader === id ? 'leader' : 'follower',
    term: 7,
    leader,
    level: 1,
    commitIndex: 40,
    appliedIndex: 40,
    lastIndex: 40,
    firstIndex: 1,
    logBytes: 4096,
    logSegments: 1,
    syncs: 5,
    lastSyncMs: 1.5,
    logError: '',
    missing: '',
    snapshots: {
      index: 0,
      bytes: 0,
      isTaking: false,
      isLoading: false,
      received: 0,
      sentBytes: 0,
      takenMs: 0,
      taken: 0,
      failures: 0,
      lastMs: -1,
      runningMs: -1,
      error: '',
      agreedIndex: 0,
      mismatches: 0,
      mismatch: '',
    },
    pendingEntries: 0,
    pendingBytes: 0,
    elections: 2,
    peers,
    ...change,
  };
}
