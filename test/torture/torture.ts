/**
 * Injects faults into a cluster of real processes while clients record histories. Each round starts the clients,
 * injects one to three faults in sequence, heals the cluster and checks everything. The seed determines the fault plan
 * but not the outcome, because processes and disks are real.
 */

import { LEADERLESS, servesLeaderless } from '../support/cluster/leaderless.js';
import { ClusterNode } from '../support/cluster/node.js';
import { QUICK_FAILOVER } from '../support/cluster/tick.js';
import { Queues } from '../support/cluster/workload/queues.js';
import { verify } from '../support/cluster/workload/verify.js';
import { Workload } from '../support/cluster/workload/workload.js';
import { Random } from '../support/random.js';
import { CHECKED_MAIN, type Options } from '../support/server-process.js';
import { SplitClients } from '../support/split-clients.js';
import { sleep } from '../support/wait.js';
import { AllKinds } from './all-kinds.js';
import { checkBackup } from './backup.js';
import { Ballast } from './ballast.js';
import { changingCluster } from './changing.js';
import { FailingScripts, noScripts, SCRIPT_LIMITS, type ScriptCounts } from './failing-scripts.js';
import { LeaderlessClients } from './leaderless.js';
import { checkLocks } from './locks.js';
import type { Network } from './network.js';
import { severalGroups } from './partitioned.js';
import { Pipelines } from './pipelines.js';
import { Readers } from './readers.js';
import { oneGroup, type Subject } from './subject.js';
import { type Waits, zonedCluster } from './zones.js';

export interface TortureOptions extends Network {
  readonly seed: number;
  readonly rounds: number;
  /** No new round starts after this time. */
  readonly forMs: number;
  /** In each group. */
  readonly nodes: number;
  /** More than one makes the cluster partitioned. */
  readonly groups?: number;
  /** Nodes join, are drained and are replaced all the time. The cluster is partitioned. */
  readonly hasChurn?: boolean;
  /** Six nodes in three zones, whose machines go silent. The longest wait of a healthy node's client is noted here. */
  readonly zones?: Waits | undefined;
  /** Further clients use a leaderless database. The cluster has one group. */
  readonly hasLeaderless?: boolean;
  /** Further clients send scripts that fail. The cluster has one group. */
  readonly hasScripts?: boolean;
  readonly clients: number;
  /** Maximum duration of a fault. */
  readonly faultMs: number;
  readonly say: (line: string) => void;
}

export interface TortureResult {
  rounds: number;
  faults: number;
  known: number;
  unknown: number;
  refused: number;
  undecided: number;
  /** Requests of mixed pipelines that took effect in their order. */
  pipelined: number;
  /** Split transactions and scripts, and the plain writes among them, that were serializable. */
  split: number;
  /** Reads at followers that had a read lease. */
  leased: number;
  /** Numbers of snapshots taken and loaded. */
  snapshots: number;
  loaded: number;
  /** Moves of bins that have completed, and that were rolled back. */
  moves: number;
  failedMoves: number;
  /** Nodes that have joined since the first round, and that were drained. */
  joins: number;
  drains: number;
  /** Dead nodes whose place a new one has taken. */
  replacements: number;
  /** Fencing tokens that clients got in the leaderless database. */
  tokens: number;
  readonly scripts: ScriptCounts;
}

const FAULTS_MAX = 3;
/** Probability of healing the cluster between two faults of a round. */
const HEAL_PROBABILITY = 0.5;
const REST_MS = 500;
const KEYS = 3;
const SPLIT_KEYS = 8;
const PAUSE_MS = 20;
const WRITE_TIMEOUT_MS = 1500;
/** Frequent snapshots, with the log compacted right up to each. */
const SHORT_LOGS = { 'auto-aof-rewrite-min-size': '1mb', 'log-keep-size': 0, 'cluster-compare-interval': 2 };

/** The server log's lines for diverged replicas and for crashes. Clients may notice neither, since faults hide them. */
export const ALARMS = /the data of two nodes differs|report this line as a bug/;

function subjectOf(options: TortureOptions, settings: Options, total: TortureResult): Promise<Subject> {
  const { nodes, groups = 1, zones, say } = options;
  if (zones !== undefined) return zonedCluster(settings, zones);
  if (options.hasChurn === true) return changingCluster(groups, nodes, settings, options, total);
  return groups > 1 ? severalGroups(groups, nodes, settings, options, say) : oneGroup(nodes, settings, options, say);
}

/** On failure, prints the nodes' output and throws an error that includes the seed. */
export async function torture(options: TortureOptions): Promise<TortureResult> {
  const { seed, say } = options;
  const total: TortureResult = {
    rounds: 0,
    faults: 0,
    known: 0,
    unknown: 0,
    refused: 0,
    undecided: 0,
    pipelined: 0,
    split: 0,
    leased: 0,
    snapshots: 0,
    loaded: 0,
    moves: 0,
    failedMoves: 0,
    joins: 0,
    drains: 0,
    replacements: 0,
    tokens: 0,
    scripts: noScripts(),
  };
  const random = new Random(seed);
  const leaderless = options.hasLeaderless === true ? { 'leaderless-database': LEADERLESS } : {};
  const limits = options.hasScripts === true ? SCRIPT_LIMITS : {};
  const settings = {
    ...QUICK_FAILOVER,
    shards: 2,
    'cluster-write-timeout': WRITE_TIMEOUT_MS,
    ...SHORT_LOGS,
    ...leaderless,
    ...limits,
    'cluster-cross-slot': 'split',
  };
  ClusterNode.defaultMain = CHECKED_MAIN;
  const cluster = await subjectOf(options, settings, total);
  const kinds = new AllKinds(cluster);
  const ending = new AbortController();
  const until = Date.now() + options.forMs;
  try {
    await cluster.heal();
    if (options.hasLeaderless === true) await servesLeaderless(cluster.nodes);
    while (total.rounds < options.rounds && (total.rounds === 0 || Date.now() < until)) {
      await playRound(cluster, kinds, random, options, total, ending.signal);
    }
    await checkBackup(cluster, kinds, say);
    const output = cluster.outputs();
    const alarms = output.split('\n').filter((line) => ALARMS.test(line));
    if (alarms.length !== 0) throw new Error(`nodes have logged:\n${alarms.join('\n')}`);
    if (!output.includes('The engine has assertions')) throw new Error('the nodes have run without assertions');
    total.snapshots = output.split('a snapshot was taken').length - 1;
    total.loaded = output.split('data was loaded from a snapshot').length - 1;
    total.moves = output.split('bins were moved').length - 1;
    total.failedMoves = output.split('a move of bins has failed').length - 1;
    return total;
  } catch (error) {
    say(cluster.outputs());
    throw new Error(`seed ${seed}, round ${total.rounds}: ${(error as Error).message}`);
  } finally {
    ClusterNode.defaultMain = undefined;
    ending.abort();
    await cluster.end();
  }
}

const splitClients = ({ isPartitioned }: Subject): number => (isPartitioned ? 4 : 0);

async function playRound(
  cluster: Subject,
  kinds: AllKinds,
  random: Random,
  { seed, clients, faultMs, hasLeaderless, hasScripts, hasOneWayCut, say }: TortureOptions,
  total: TortureResult,
  ended: AbortSignal,
): Promise<void> {
  const round = total.rounds;
  const common = { seed: seed + 1000 * round, prefix: `${round}:`, clients, keys: KEYS, pauseMs: PAUSE_MS };
  const workload = new Workload(cluster, {
    ...common,
    nodes: cluster.everyNode ?? cluster.nodes,
    hasGroups: true,
    isTagged: cluster.isPartitioned,
    queues: await Queues.create(await cluster.leader(), cluster.isPartitioned ? `{${round}:}` : `${round}:`),
  });
  const leaderless = hasLeaderless ? new LeaderlessClients(cluster, { ...common, database: LEADERLESS }) : undefined;
  const scripts = hasScripts ? new FailingScripts(cluster, common, ended) : undefined;
  const pipelines = new Pipelines(cluster, common);
  const splits = new SplitClients(() => cluster.nodes, { ...common, keys: SPLIT_KEYS, clients: splitClients(cluster) });
  const readers = new Readers(cluster, common.prefix);
  const ballast = new Ballast(cluster);
  const endKinds = kinds.start();
  const endCompany = cluster.accompany(workload, new Random(seed + round));
  const endClients = (): Promise<unknown> =>
    Promise.all([
      workload.end(),
      pipelines.end(),
      splits.end(),
      readers.end(),
      ballast.end(),
      leaderless?.end(),
      scripts?.end(),
      endKinds(),
      endCompany(),
    ]);
  const done: string[] = [];
  try {
    if (hasOneWayCut) await cluster.heal(true);
    await sleep(random.below(REST_MS));
    for (let n = random.between(1, FAULTS_MAX); n > 0; n--) {
      const lasts = random.between(faultMs / 4, faultMs);
      const heals = random.chance(HEAL_PROBABILITY);
      done.push(await cluster.disturb(random));
      total.faults++;
      await sleep(lasts);
      if (heals || n === 1) await cluster.heal(n > 1);
    }
    await cluster.leader();
    await sleep(REST_MS);
  } catch (error) {
    // The clients of a node that is still suspended fail too, and their error would hide this one.
    await endClients().catch(() => {});
    throw new Error(`${done.join(', ')}: ${(error as Error).message}`);
  }
  await endClients();
  try {
    if (cluster.isPartitioned) await cluster.settle();
    await scripts?.verify(total.scripts);
    total.pipelined += await pipelines.verify();
    await splits.verify(await cluster.leader());
    total.split += splits.done;
    total.leased += await readers.verify();
    await checkLocks(cluster, `${round}:`);
    const { counts, keys, notes, undecided } = await verify(cluster, workload);
    await kinds.verify();
    const other = await leaderless?.verify();
    for (const name of ['known', 'unknown', 'refused'] as const)
      total[name] += counts[name] + (other?.counts[name] ?? 0);
    total.undecided += undecided.length + (other?.undecided.length ?? 0);
    total.tokens += other?.tokens ?? 0;
    total.rounds++;
    say(
      `round ${round}: ${done.join(', ')}: ${counts.known} operations, ${counts.unknown} of unknown outcome, ` +
        `${counts.refused} refused; ${notes} notes and ${keys} keys are on all nodes`,
    );
    if (other !== undefined) {
      const { known, unknown, refused } = other.counts;
      say(
        `  leaderless: ${known} operations, ${unknown} of unknown outcome, ${refused} refused; ${other.tokens} tokens`,
      );
    }
    for (const line of [...undecided, ...(other?.undecided ?? [])]) say(line);
  } catch (error) {
    throw new Error(`${done.join(', ')}: ${(error as Error).message}`);
  }
}
