/**
 * Checks that a group stays available when disks hang or are slow (src/consensus/raft/slow-disk.ts). No other fault is
 * at work.
 */
import { electionQuorum } from '../../src/consensus/raft/quorum.js';
import { TICK_MS } from './clock.js';
import type { Cluster } from './cluster.js';
import { must } from './failure.js';
import type { Host } from './host.js';
import { encodeCommand } from './machine.js';

/** Five seconds at the server's default tick. */
const REPLACED_TICKS = 100;
const WATCHED_TICKS = 300;
/** An election on slow disks may take this many syncs. */
const ELECTION_SYNCS = 40;

/** `converge` waits until all nodes agree. */
export function checkSickDisks(cluster: Cluster, converge: () => void): void {
  for (const trial of [leaderHangs, allHang, leaderIsSlow, allAreSlow, slowElection]) {
    // Lets a transfer or campaign end that the faults have begun.
    runUntil(cluster, REPLACED_TICKS);
    converge();
    trial(cluster, cluster.leader as Host);
    for (const { disk } of cluster.hosts) disk.heal();
  }
  converge();
}

function leaderHangs(cluster: Cluster, leader: Host): void {
  const { length } = cluster.voters;
  leader.disk.hang();
  if (electionQuorum(length, leader.node?.status.membership.writeQuorum) === length) {
    mustStay(cluster, 'no other can be elected');
    return;
  }
  write(leader);
  const isReplaced = () => cluster.leader !== leader && hasLeader(cluster);
  must(runUntil(cluster, REPLACED_TICKS, isReplaced), () => `${leader.id} is not replaced, though its disk hangs`);
  mustStay(cluster, "only a follower's disk hangs");
}

function allHang(cluster: Cluster): void {
  for (const { disk } of cluster.hosts) disk.hang();
  mustStay(cluster, 'all disks hang');
}

function leaderIsSlow(cluster: Cluster, leader: Host): void {
  leader.disk.leastMs = cluster.random.between(5, 35) * TICK_MS;
  mustStay(cluster, 'its disk is only slow');
}

function allAreSlow(cluster: Cluster): void {
  for (const { disk } of cluster.hosts) disk.leastMs = cluster.random.between(30, 140) * TICK_MS;
  mustStay(cluster, 'all disks are slow');
}

function slowElection(cluster: Cluster, leader: Host): void {
  const ticks = cluster.random.between(10, 60);
  for (const { disk } of cluster.hosts) disk.leastMs = ticks * TICK_MS;
  leader.crash();
  leader.start();
  const isElected = runUntil(cluster, ELECTION_SYNCS * ticks, () => hasLeader(cluster));
  must(isElected, () => `no leader is elected while a sync takes ${ticks} ticks`);
}

function hasLeader({ leader }: Cluster): boolean {
  return leader?.node?.hasCommittedInTerm === true;
}

function mustStay(cluster: Cluster, though: string): void {
  const leader = cluster.leader as Host;
  write(leader);
  const hasLeft = runUntil(cluster, WATCHED_TICKS, () => leader.node?.role !== 'leader');
  must(!hasLeft, () => `${leader.id} has lost the lead, though ${though}`);
}

function write(leader: Host): void {
  leader.run((node) => {
    const index = node.propose([encodeCommand({ key: 'disk', input: { op: 'set', value: `${node.lastIndex}` } })]);
    must(index > 0, () => `${leader.id} refuses a write`);
  });
}

/** Returns whether the condition has come true within `ticks`. */
function runUntil({ timeline }: Cluster, ticks: number, condition = (): boolean => false): boolean {
  for (const end = timeline.now + ticks * TICK_MS; timeline.now < end; timeline.step()) if (condition()) return true;
  return false;
}
