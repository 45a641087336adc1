/** Builds the status report on which INFO, CLUSTER, the dashboard and the readiness check are based. */
import type { ConsensusStatus } from '../rings/messages/consensus.js';
import type { Driver } from './driver.js';
import type { Duties } from './group/duties.js';
import type { Log } from './log/log.js';
import { electionQuorum, writeQuorum } from './raft/quorum.js';
import type { RaftStatus } from './raft/status.js';
import type { ConsensusSettings } from './settings.js';
import type { Transport } from './transport.js';

export function statusOf(
  settings: ConsensusSettings,
  raft: RaftStatus,
  log: Log,
  driver: Driver,
  transport: Transport,
  { isRemoved, unconfirmed }: Duties,
  missing: string,
): ConsensusStatus {
  const { voters, learners, learnersNext, nominees = [], writeQuorum: chosen = 0 } = raft.membership;
  const { applier, health, snapshots, own, leadership, readLease } = driver.parts;
  const voterRole = raft.role === 'follower' ? 'follower' : 'candidate';
  const role = raft.role === 'leader' ? 'leader' : learners.includes(settings.id) ? 'learner' : voterRole;
  return {
    type: 'status',
    id: settings.id,
    role,
    term: raft.term,
    leader: raft.leader,
    level: applier.level,
    quorum: { chosen, write: writeQuorum(voters.length, chosen), election: electionQuorum(voters.length, chosen) },
    commitIndex: raft.commit,
    appliedIndex: applier.index,
    lastIndex: raft.lastIndex,
    firstIndex: raft.firstIndex,
    logBytes: log.sizeBytes,
    logSegments: log.segmentCount,
    syncs: driver.syncs,
    lastSyncMs: driver.lastSyncMs,
    logError: log.failure?.message ?? '',
    trouble: health.trouble,
    isDown: health.isDown,
    missing,
    isRemoved,
    snapshots: snapshots.status(),
    pendingEntries: own.pending.count,
    pendingBytes: own.pending.bytes,
    elections: leadership.elections,
    hasReadLease: readLease.isHeld,
    // `learnersNext` has the voters that are being demoted, which are still members.
    peers: [...voters, ...learners, ...learnersNext].map((id) => {
      const peer = raft.peers.find((one) => one.id === id);
      return {
        id,
        peerAddress: transport.peerAddress(id),
        clientAddress: transport.clientAddress(id),
        isVoter: voters.includes(id),
        isConnected: id === settings.id || transport.isConnected(id),
        mayBeBlank: unconfirmed.has(id),
        maxLevel: id === settings.id ? settings.maxLevel : transport.maxLevelOf(id),
        matchIndex: peer?.match ?? 0,
        lagEntries: peer?.lag ?? 0,
        isNominee: nominees.includes(id),
        image: peer?.state === 'snapshot' ? snapshots.sentTo(id) : undefined,
      };
    }),
  };
}
