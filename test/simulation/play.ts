/** One run: clients and faults, then a fault-free period in which the cluster must converge. */
import { checkLinearizable } from '../support/linearizable/check.js';
import { register } from '../support/linearizable/models.js';
import { Clients } from './clients.js';
import { Cluster } from './cluster.js';
import { must, SimulationFailure } from './failure.js';
import type { Host } from './host.js';
import { Nemesis } from './nemesis.js';
import type { SimulationOptions } from './options.js';
import { type PaxosOutcome, PaxosRun } from './paxos/run.js';
import { checkSickDisks } from './sick-disks.js';

/** Limits in virtual milliseconds, for the fault period and for convergence. */
const FAULTS_MAX = 60_000;
const CONVERGENCE_MAX = 10_000;
/** Limit on the checker's search. A key usually takes a few thousand states, but millions once in a thousand runs. */
const CHECK_MAX = 300_000;

export interface Outcome extends Partial<PaxosOutcome> {
  /** Operations whose outcome is known. */
  readonly operations: number;
  readonly unknown: number;
  /** 1 if the linearizability checker hit its limit. */
  readonly undecided: number;
  readonly entries: number;
  /** Milliseconds. */
  readonly virtualTime: number;
  /** Snapshots installed, chunks sent, and chunks resent. */
  readonly installs: number;
  readonly pieces: number;
  readonly repeats: number;
  readonly leasedReads: number;
  /** Disks that were lost. */
  readonly losses: number;
  /** Distinct contents that the engine went through. */
  readonly engineStates: number;
}

/** Throws a SimulationFailure if a property is violated. */
export function play(options: SimulationOptions): Outcome {
  const cluster = new Cluster(options);
  const { timeline } = cluster;
  const paxos = options.paxos ? new PaxosRun(cluster, options) : undefined;
  try {
    const clients = new Clients(cluster, options.operations);
    const nemesis = new Nemesis(cluster, options.plan);
    while (!clients.isDone && timeline.now < FAULTS_MAX) timeline.step();
    nemesis.stop();
    paxos?.stop();
    converge(cluster);
    if (options.plan === 'jams' && paxos === undefined) checkSickDisks(cluster, () => converge(cluster));
    const { outcome, explanation } = checkLinearizable(register, clients.settle(cluster.checks.appliedAt), CHECK_MAX);
    must(outcome !== 'violation', () => explanation);
    const known = clients.history.filter(({ output }) => output !== undefined).length;
    const { lastCommitted } = cluster.checks;
    return {
      ...paxos?.finish(),
      operations: known,
      unknown: clients.history.length - known,
      undecided: outcome === 'undecided' ? 1 : 0,
      entries: lastCommitted,
      virtualTime: timeline.now,
      installs: sum(cluster, ({ installs }) => installs),
      pieces: sum(cluster, ({ pieces }) => pieces),
      repeats: sum(cluster, ({ repeats }) => repeats),
      leasedReads: sum(cluster, ({ leasedReads }) => leasedReads),
      losses: cluster.losses,
      engineStates: new Set(cluster.engineContents.values()).size,
    };
  } catch (error) {
    throw new SimulationFailure(options, timeline.now, (error as Error).message, [
      ...describe(cluster),
      ...(paxos?.describe() ?? []),
    ]);
  }
}

function sum({ hosts }: Cluster, of: (counts: Host['counts']) => number): number {
  return hosts.reduce((total, { counts }) => total + of(counts), 0);
}

/** Checks that a leader emerges, all voters reach the same state, and no committed entry is missing. */
function converge(cluster: Cluster): void {
  const { timeline, checks } = cluster;
  const end = timeline.now + CONVERGENCE_MAX;
  let agreed = false;
  while (!agreed && timeline.now < end) {
    timeline.step();
    agreed = isAgreed(cluster);
  }
  must(agreed, () => 'no convergence: the nodes do not agree though nothing goes wrong any more');
  const applied = cluster.leader?.machine.applied ?? 0;
  must(applied >= checks.lastCommitted, () => `entry ${checks.lastCommitted} was committed, the leader has ${applied}`);
}

function isAgreed(cluster: Cluster): boolean {
  const { leader, voters } = cluster;
  const status = leader?.node?.status;
  if (leader === undefined || status === undefined) return false;
  const { commit, lastIndex, membership } = status;
  if (commit !== lastIndex || (membership.outgoing.length > 0 && membership.autoLeave)) return false;
  // Nominees must get promoted, unless a joint configuration is waiting for a manual leave.
  if (membership.nominees !== undefined && membership.outgoing.length === 0) return false;
  if (!voters.every(({ machine }) => machine.applied === commit)) return false;
  const state = leader.machine.registers();
  must(
    voters.every(({ machine }) => machine.registers() === state),
    () => 'the nodes have applied the same entries and have different states',
  );
  return true;
}

function describe({ hosts }: Cluster): string[] {
  return hosts.map(({ id, node, disk }) => {
    if (node === undefined) return `  ${id} is down; its log ends at ${disk.stored.lastIndex}`;
    const { role, term, commit, lastIndex, applied, membership } = node.status;
    const { voters, outgoing, learners, writeQuorum = 0, outgoingQuorum = 0 } = membership;
    const log = `log to ${lastIndex}, committed ${commit}, applied ${applied}`;
    const members = `voters ${voters} (${outgoing}), write quorum ${writeQuorum} (${outgoingQuorum})`;
    return `  ${id} ${role} in term ${term}: ${log}; ${members}, learners ${learners}`;
  });
}
