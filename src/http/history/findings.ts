/** The rules behind the dashboard's answer to "is it well?". docs/reference/monitoring.md lists them. */
import { evictsAnywhere } from '../../config/index.js';
import { memoryByDatabase } from '../../coordinator/handlers/info/databases.js';
import type { InfoParts } from '../../coordinator/handlers/info/index.js';
import { fullDatabasesOf } from '../../coordinator/partition/plan/full-databases.js';
import { statusOf } from '../health.js';
import type { Finding } from './incidents.js';
import { errorsBetween, increase, type Reading } from './reading.js';
import type { Point } from './series.js';

/** The share of `maxmemory` or `maxclients` from which on there is a warning. */
const NEARLY_FULL = 0.9;
/** Errors are worth a warning from this rate per second and this share of the commands on. */
const MANY_ERRORS = 10;
const ERROR_SHARE = 0.05;
const STALL_MICROS = 1e6;
const START_MS = 10_000;

const bad = (title: string, detail: string): Finding => ({ level: 'bad', title, detail });
const warning = (title: string, detail: string): Finding => ({ level: 'warning', title, detail });
const lingering = (finding: Finding): Finding => ({ ...finding, lingers: true });

const STARTING: Finding = { level: 'note', title: 'Starting', detail: 'It loads its data or waits for other nodes.' };

/** By the status of /readyz. */
const NOT_READY: Readonly<Record<string, Finding>> = {
  stopping: warning('Shutting down', 'The server finishes its requests and ends.'),
  loading: warning('Loading data', 'Most commands are refused until the data is loaded.'),
  'too small': warning('Too small for its data', 'It serves no data. The server log says what it needs.'),
  joining: warning('Joining the cluster', 'This node has no place in a group yet.'),
  'catching up': warning('Catching up', 'This node becomes a voter once it has the whole log.'),
  'cut off': bad('Cut off from the leader', 'Requests wait or fail. Check the network, in both directions.'),
  'disk hangs': bad('The disk does not answer', 'Requests wait or fail until the log is written again.'),
  'log stalled': bad(
    'The log does not advance',
    "Requests wait or fail. Check the network and the other nodes' disks.",
  ),
  'left the cluster': warning('Left the cluster', 'This node has no keys any more and can be stopped.'),
};

/** What is wrong at this moment. */
export function findStates(server: InfoParts, point: Point): Finding[] {
  const absences = [...findAbsences(server)];
  // Every start has some of these, and should not be remembered as an incident.
  const isStarting = absences.length !== 0 && server.elapsed() - server.since < START_MS;
  return [...(isStarting ? [STARTING] : absences), ...findFaults(server, point), ...findFullDatabases(server)];
}

function* findAbsences(server: InfoParts): Generator<Finding> {
  const { cluster } = server;
  const status = statusOf(server);
  if (status in NOT_READY) yield NOT_READY[status] as Finding;
  if (status === 'no leader') {
    const why = cluster.status?.missing || 'no election has succeeded yet';
    const which = cluster.status?.paxos === undefined ? 'Requests' : 'Requests outside the leaderless database';
    yield bad('No leader', `${which} wait or fail: ${why}. If it lasts, check the other nodes and the network.`);
  }
  yield* findUnreachable(server);
  yield* findInPaxos(server);
}

function* findInPaxos({ cluster, config }: InfoParts): Generator<Finding> {
  const paxos = cluster.status?.paxos;
  if (paxos === undefined) return;
  const { problem, epoch, acceptors, memoryBytes } = paxos;
  const reached = cluster.topology()?.nodes.filter(({ name, isConnected }) => isConnected && acceptors.includes(name));
  const title = 'The leaderless database is not served';
  if (problem !== '') yield (epoch === 0 ? warning : bad)(title, `Paxos reports: ${problem}.`);
  else if ((reached?.length ?? 0) * 2 <= acceptors.length) yield bad(title, 'Bring back most of its acceptors.');
  if (memoryBytes >= config.current.leaderlessMaxmemory * NEARLY_FULL) {
    yield warning('The leaderless database is nearly full', 'Raise leaderless-maxmemory or delete keys.');
  }
}

function* findFaults(server: InfoParts, { figures }: Point): Generator<Finding> {
  const { config, gate, saves, pause, cluster } = server;
  const { maxmemory, maxclients } = config.current;
  if (gate.isBroken) {
    yield bad('The log cannot be written', `Writes are refused. Check the disk: ${cluster.status?.logError}`);
  } else if (gate.isDiskFull) {
    yield bad(
      'The disk is too small for more data',
      'Writes that add data are refused. Delete keys or free disk space.',
    );
  } else if (!saves.isOk) {
    const advice = 'The server log says why. Check the disk, then run BGSAVE.';
    const isRefusing = gate.writeRefusal !== undefined;
    yield isRefusing ? bad('Saving failed, writes are refused', advice) : warning('Saving failed', advice);
  }
  const kept = memoryByDatabase(server).filter(({ policy }) => policy === 'noeviction');
  const keptBytes = evictsAnywhere(config.current) ? kept.reduce((sum, { used }) => sum + used, 0) : figures.used;
  if ((keptBytes ?? 0) >= maxmemory * NEARLY_FULL) {
    yield warning('Memory is nearly full', 'At the limit writes are refused. Raise maxmemory or delete keys.');
  }
  for (const { database } of kept.filter(({ used, limit }) => limit !== 0 && used >= limit * NEARLY_FULL)) {
    const advice = 'At its limit writes are refused. Raise database-maxmemory or delete keys.';
    yield warning(`Database ${database} is nearly full`, advice);
  }
  if ((figures.clients ?? 0) >= maxclients * NEARLY_FULL) {
    yield warning('Nearly too many clients', 'Raise maxclients, or find the source with CLIENT LIST.');
  }
  if (pause.mode !== undefined && !gate.isLoading) {
    const title = pause.mode === 'all' ? 'Clients are paused' : 'Writes are paused';
    yield warning(title, 'Requests wait until the pause ends. CLIENT PAUSE and some maintenance cause one.');
  }
  const { mismatch = '', error = '' } = cluster.status?.snapshots ?? {};
  if (mismatch !== '') yield bad('Replicas differ', `${mismatch}. See the server log.`);
  if (error !== '') yield warning('The log cannot be compacted', `It keeps growing. Check the disk: ${error}`);
}

function findFullDatabases({ groups }: InfoParts): Finding[] {
  const view = groups.view();
  return (view === undefined ? [] : fullDatabasesOf(view)).map(({ database, group, remedy }) =>
    warning(
      `Database ${database} fills its group`,
      `Group ${group} runs out of memory while others have room: ${remedy}.`,
    ),
  );
}

function* findUnreachable({ cluster, groups }: InfoParts): Generator<Finding> {
  const { groups: all = [], group: home } = groups.document() ?? {};
  for (const { id, isUp, reach, bins } of all) {
    // Without a leader this node hears of no group, so it cannot tell.
    if (isUp || reach === 'unknown' || id === home || cluster.status?.leader === '') continue;
    const title = `Group ${id} does not answer`;
    yield bins.length === 0
      ? warning(title, 'It has no keys. Check its nodes.')
      : bad(title, 'Requests for its keys fail. Bring back most of its nodes.');
  }
  const others = all.filter(({ id, isUp }) => isUp && id !== home).flatMap(({ nodes }) => nodes);
  // A new guest is no replica yet, and takes a moment to start.
  const own = (cluster.topology()?.nodes ?? []).filter(({ isGuest, isVoter }) => isVoter || !isGuest);
  const replicas = [...own, ...others.filter(({ isGuest, role }) => role !== 'learner' || !isGuest)];
  const silent = replicas.filter(({ isConnected }) => !isConnected);
  for (const name of new Set(silent.map((node) => node.name))) {
    yield warning(`Node ${name} is unreachable`, 'There is one replica fewer. Check its process and the network.');
  }
  const stalled = all.flatMap(({ isUp, nodes }) => (isUp ? nodes : [])).filter(({ isStalled }) => isStalled);
  for (const name of new Set(stalled.map((node) => node.name))) {
    yield warning(`Node ${name} stores nothing`, 'There is one replica fewer. Check its disk and its server log.');
  }
}

/** What went wrong between two readings. */
export function* findEvents(before: Reading, now: Reading, { figures }: Point): Generator<Finding> {
  const { errors = 0, commands = 0, late = 0 } = figures;
  const codes = errorsBetween(before, now).map(([code]) => code);
  if (codes.includes('OOM')) {
    const advice = 'Raise maxmemory, delete keys, or choose a maxmemory-policy that evicts.';
    yield lingering(bad('Writes are refused for lack of memory', advice));
  }
  if (errors >= MANY_ERRORS && errors >= commands * ERROR_SHARE && codes[0] !== 'OOM') {
    yield lingering(warning('Many commands fail', `Most errors are ${codes[0]}. INFO errorstats counts them all.`));
  }
  if (increase(before.totals.rejected, now.totals.rejected) > 0) {
    const causes = 'The cause is maxclients, protected-mode or the limit of open files.';
    yield lingering(warning('Connections are turned away', causes));
  }
  if (now.emptied > before.emptied) {
    yield lingering(bad('A shard crashed and lost its keys', 'The server log has the cause.'));
  } else if (now.restarts > before.restarts) {
    yield lingering(warning('A shard crashed and was restarted', 'It kept its keys. The server log has the cause.'));
  }
  if (late >= STALL_MICROS) {
    const advice = 'Look at the slow log, and at the CPU and swap of the machine.';
    yield lingering(warning('The server stood still for a second or more', advice));
  }
}

/** A change of leader. An election can be over between two readings, so "No leader" may miss it. */
export function findElection({ leader: old }: Reading, { leader }: Reading): Finding[] {
  if (old === undefined || leader === undefined || leader.term === old.term) return [];
  return [{ level: 'note', title: `Node ${leader.name} became the leader`, detail: `Term ${leader.term}.` }];
}
