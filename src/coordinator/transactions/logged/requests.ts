/**
 * Chooses the way of a client's unit through the log. client-order.ts keeps the units of one client in order.
 *
 *   'read'       A script that is not known to write runs on this node, without an entry. At its first write it is
 *                aborted, and takes the next way.
 *   'entry'      The unit is proposed as it is (unit-proposer.ts). The leader replaces its scripts by their results.
 *                With watches, a guard goes first (guards.ts).
 *   'dry run'    The unit runs here and is rolled back, and its write commands are logged (dry-runs/queue.ts). For
 *                a single node that commits on its acceptor.
 *
 * Next: scripts/executor.ts for a read, otherwise the file named above.
 * A committed entry comes back through logged-units.ts to unit-applier.ts, which settles the unit.
 */

import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Watcher } from '../../../acceptor/clients/watcher.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { debugAssert } from '../../../base/assert.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { errorForRead } from '../../../rings/messages/log-entry.js';
import { Failure } from '../../../rings/messages/value.js';
import { NO_WRITES } from '../runner/flags.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { CLIENT_KILLED } from '../scheduler/unit.js';
import type { BurstOutcome } from '../scripts/executor.js';
import { currentRun } from '../scripts/scripts.js';
import { type ScriptOutcome, type ScriptRequest, WANTS_WRITE } from '../scripts/task.js';
import type { UpcomingKeys } from '../scripts/upcoming-keys.js';
import { admitTransaction, isPlain } from './admit.js';
import { behindLongLocks } from './behind-long-locks.js';
import { ClientOrder, type Place, type Way } from './client-order.js';
import type { DryRunQueue } from './dry-runs/queue.js';
import { describeWatches } from './guards.js';
import { hasResults, type LoggedTransaction, type Outcome, type PartResult, WATCH_CHANGED } from './outcome.js';
import type { Parts } from './parts.js';
import { ScriptWeights } from './script-weights.js';
import type { UnitProposer } from './unit-proposer.js';
import { NO_GUARD } from './units-entry.js';
import { WakingScripts } from './waking-scripts.js';
import { mayWrite, type WritingScripts } from './writing-scripts.js';

const A_READ = commandByName('get') as Command;
const KILLED = new Failure(CLIENT_KILLED);
const NOT_GUARDED = new Failure('CLUSTERDOWN the watched keys could not be checked in time: the write was not done');

/** The outcome of a transaction that is not to be proposed. Undefined if nothing stops it. */
type Stop = Failure | typeof WATCH_CHANGED | undefined;

export class Requests {
  readonly #server: Parts;
  readonly #proposer: UnitProposer;
  readonly #dryRuns: DryRunQueue;
  readonly #writers: WritingScripts;
  readonly #order = new ClientOrder();
  readonly #weights = new ScriptWeights();
  readonly #wakers: WakingScripts;

  constructor(server: Parts, proposer: UnitProposer, dryRuns: DryRunQueue) {
    this.#server = server;
    this.#proposer = proposer;
    this.#dryRuns = dryRuns;
    this.#writers = dryRuns.writers;
    this.#wakers = new WakingScripts(server.blocking);
  }

  get isIdle(): boolean {
    return this.#order.isIdle;
  }

  get #log(): Replication {
    return this.#server.replication() as Replication;
  }

  /** The way of a unit with a script that writes. */
  get #writingWay(): Way {
    return this.commitsAlone ? 'dry run' : 'entry';
  }

  /**
   * Whether this is a single node whose acceptor can append to the log itself, and so commit an entry within a lock
   * round.
   */
  get commitsAlone(): boolean {
    return !this.#log.lane.isPipelined;
  }

  /** Like `ScriptExecutor.runBurst`, if `commitsAlone`. */
  burst(requests: readonly (ScriptRequest & { isProbe: boolean })[], keys: UpcomingKeys): BurstOutcome | undefined {
    for (const request of requests) {
      debugAssert(request.client?.connection.isInLog !== true, 'a burst overtakes no write of its clients');
      request.isProbe = !this.#writers.writesLately(request.run);
    }
    return this.#dryRuns.runBurst(requests, keys);
  }

  /** Runs a client's script, and calls `request.done` once its writes, if any, are committed and applied. */
  script(request: ScriptRequest): void {
    const { run } = request;
    const client = request.client as Client;
    const { connection } = client;
    const arrival = this.#log.lane.reads.arrivalOf(connection);
    // The answer of `mayRead` is kept, because a tick of the clock can change it before the script starts.
    let isReadable = false;
    this.#order.add(client, {
      way: () => {
        if (this.#writers.writesLately(run) || this.#log.lane.logsReads(connection)) return this.#writingWay;
        // A short read keeps its place behind its client's writes by going along with them.
        const goesAlong = this.#log.lane.takesReads(connection) && connection.isInLog;
        // A script that writes must not lose its place while it waits to be tried as a read.
        const isSuspect = this.commitsAlone ? mayWrite(run) : this.#writers.hasWritten(run);
        isReadable = !goesAlong && isSuspect && this.#log.mayRead(connection, arrival);
        if (isReadable || (!goesAlong && !isSuspect)) return 'read';
        // On a single node, only the queue of dry runs keeps the place of a script that waits.
        if (this.commitsAlone && this.#writers.hasWritten(run)) return this.#writingWay;
        const isLong = this.#weights.isHeavy(run) || this.#server.executor.needs.find(run)?.wasLong === true;
        return isLong ? 'read' : this.#writingWay;
      },
      start: (place, way) => {
        const read = (): void => this.#tryAsRead(request, arrival, place, false);
        if (way !== 'read')
          behindLongLocks(this.#server.dispatcher, way, () => this.#logScript(request, arrival, place));
        else if (connection.isInLog) this.#proposer.unit([], NO_GUARD, { client, settle: read });
        else this.#tryAsRead(request, arrival, place, isReadable);
      },
    });
  }

  /**
   * Calls `run` after the client's earlier requests have taken effect, and before its later units are answered. In the
   * log, an empty unit marks the place.
   */
  runInPlace(client: Client, run: () => void): void {
    const { acceptor, scripts } = this.#server;
    const { connection } = client;
    const forwarded = connection.forwarded.count === 0 ? undefined : acceptor.units.afterReplies(connection);
    this.#order.add(client, {
      way: () => 'entry',
      start: (place) => {
        const settle = (): void =>
          place.end(run, forwarded?.then(() => scripts.effects.performed) ?? scripts.effects.performed);
        if (connection.isInLog) {
          this.#proposer.unit([], NO_GUARD, { client, settle });
          this.#release(place, client, false);
        } else {
          place.release(false);
          settle();
        }
        place.pass('entry');
      },
    });
  }

  #release(place: Place, { connection }: Client, writes: boolean): void {
    if (this.#log.lane.mayGoOn(connection, writes) && this.#proposer.isInOrder) place.release();
  }

  /** Runs the script as a probe, once this node has all writes that were acknowledged before `arrival`. */
  #tryAsRead(request: ScriptRequest, arrival: number, place: Place, isReadable: boolean): void {
    const { dispatcher, executor, gate, scripts } = this.#server;
    const { client, run, ask } = request;
    const isNew = this.#writers.isNew(run);
    const hasWritten = this.#writers.hasWritten(run);
    const mayNeedLog = isNew || hasWritten;
    const done = (outcome: ScriptOutcome, micros: number): void => {
      if (outcome === WANTS_WRITE) {
        this.#writers.note(run, true);
        this.#logScript(request, arrival, place);
        return;
      }
      if (!(outcome instanceof Failure)) this.#weights.note(run, outcome, micros);
      if (isNew) this.#writers.note(run, false);
      place.pass('read');
      place.end(() => request.done(outcome, micros));
    };
    const start = (): void => {
      const current = currentRun(scripts, run);
      if (gate.isLoading) done(new Failure(gate.refusal(A_READ) as string), 0);
      else if (current instanceof Failure) done(current, 0);
      else executor.submit({ client, run: current, ask, isProbe: true, mayNeedLog, hasWritten, done });
    };
    const log = this.#log;
    const { connection } = client as Client;
    if (isReadable || log.mayRead(connection, arrival)) {
      start();
      return;
    }
    // Later requests wait for a script that may turn out to write. A script that has written gets here if it is heavy.
    if (mayNeedLog && !this.commitsAlone) dispatcher.order.enter(request);
    void log
      .readable(connection)
      .then(start, (error: Error) => done(new Failure(error.message), 0))
      .finally(() => dispatcher.order.leave(request));
  }

  #logScript(request: ScriptRequest, arrival: number, place: Place): void {
    const { run } = request;
    const client = request.client as Client;
    const way = this.#writingWay;
    let pops: Promise<unknown> | undefined;
    let isSettled = false;
    const waited = this.#log.lane.isPipelined ? this.#wakers.waitedKeys(run) : undefined;
    const settle = (outcome: Outcome, micros: number): void => {
      const isRead = (run.flags & NO_WRITES) !== 0;
      const result = (hasResults(outcome) ? outcome[0] : worded(outcome, isRead)) as ScriptResult | Failure;
      const ran = result instanceof Failure ? undefined : result;
      isSettled = true;
      if (waited !== undefined && ran !== undefined) this.#wakers.note(run, waited, ran);
      if (ran !== undefined) this.#weights.note(run, ran, ran.micros ?? micros);
      this.#writers.note(run, ran?.hasWritten === true);
      place.end(
        () => request.done(result, ran?.micros ?? micros),
        ran?.hasWoken === true ? this.#served(pops) : undefined,
      );
    };
    if (this.#log.lane.isPipelined) place.weigh(this.#weights.take(run));
    if (client.isKilled) settle(KILLED, 0);
    else if (way === 'entry')
      this.#proposer.unit([{ run }], NO_GUARD, { client, isMonitored: run.isMonitored, settle });
    else
      this.#dryRuns.add({
        client,
        parts: [{ run }],
        script: run,
        isTransaction: false,
        isLong: this.#isLong(run),
        settle,
      });
    if (!isSettled && waited !== undefined && this.#wakers.mayWake(run, waited, arrival)) {
      place.noteWaking();
      if (this.#proposer.isInOrder) pops = this.#server.blocking.popAhead(waited, run.database);
    } else if (way === 'entry') this.#release(place, client, this.#writers.writesLately(run));
    place.pass(way);
  }

  /** Resolves when the waiters that a script has just woken are served. */
  async #served(pops: Promise<unknown> | undefined): Promise<void> {
    // The shards' signals are passed on only after the unit's end, so they are not known yet.
    await Promise.all([pops, nextTurn()]);
    await this.#server.blocking.afterServing(undefined);
  }

  #isLong(run: ScriptRun | undefined): boolean {
    return run !== undefined && this.#server.executor.needs.find(run)?.takeLong() === true;
  }

  /**
   * Runs a transaction that may write, after the earlier units of its client. Resolves when it has been applied on this
   * node, or is known not to run. Never rejects. After a Failure that begins with UNKNOWNOUTCOME, it may still take
   * effect.
   */
  transact(transaction: LoggedTransaction): Promise<Outcome> {
    const { client, parts, watcher, inPlace, isRead = false } = transaction;
    if (watcher?.isWritten === true) return Promise.resolve(WATCH_CHANGED);
    const script = parts.find((part) => 'run' in part)?.run;
    // A single node commits a dry run's entry at once, so there a plain transaction loses nothing by queueing with the
    // scripts.
    const isQueued = (): boolean => script !== undefined || (this.commitsAlone && parts.every(isPlain));
    return new Promise((resolve) => {
      const start = (place: Place, way: Way): void => {
        const settle = (outcome: Outcome): void => place.end(() => resolve(worded(outcome, isRead)));
        if (way === 'entry') {
          void this.#proposeInOrder(transaction, place, settle);
          return;
        }
        this.#dryRuns.add({
          client,
          parts: [...parts],
          script,
          watcher,
          inPlace,
          isTransaction: inPlace !== undefined,
          isLong: this.#isLong(script),
          settle,
        });
        place.pass(way);
      };
      this.#order.add(client, {
        way: () => (isQueued() ? this.#writingWay : 'entry'),
        start: (place, way) => behindLongLocks(this.#server.dispatcher, way, () => start(place, way)),
      });
    });
  }

  /** On a single node, the transaction may have been framed behind units that wait for a dry run. */
  async #proposeInOrder(transaction: LoggedTransaction, place: Place, end: (outcome: Outcome) => void): Promise<void> {
    const { order } = this.#server.dispatcher;
    if (this.#dryRuns.isUnplaced) {
      order.enter(transaction);
      await this.#dryRuns.whenReadable();
    }
    void this.#propose(transaction, place, end);
    order.leave(transaction);
  }

  async #propose(
    { client, parts, watcher, inPlace, isRead, blocksClient }: LoggedTransaction,
    place: Place,
    end: (outcome: Outcome) => void,
  ): Promise<void> {
    const { admission } = this.#log;
    const { gate, acceptor } = this.#server;
    const admitting = admitTransaction(admission, gate, acceptor.records.database(client.connection), parts);
    const admitted = admitting instanceof Promise ? await admitting : admitting;
    const settle = (outcome: Outcome): void => {
      if (!(admitted instanceof Failure)) admission.release(admitted.bytes);
      if (hasResults(outcome)) this.#noteWeights(parts, outcome);
      end(outcome);
    };
    for (const part of parts)
      if ('run' in part && this.#log.lane.isPipelined) place.weigh(this.#weights.take(part.run));
    const guard = watcher === undefined ? NO_GUARD : randomUUID();
    let stop: Stop = admitted instanceof Failure ? admitted : undefined;
    if (client.isKilled) stop = KILLED;
    if (stop === undefined && watcher !== undefined) stop = await this.#openGuard(guard, client, watcher);
    const isMonitored = parts.some((part) => 'run' in part && part.run.isMonitored);
    const checked = admitted instanceof Failure ? parts : admitted.parts;
    if (stop === undefined) this.#proposer.unit(checked, guard, { client, isMonitored, inPlace, settle });
    else settle(stop);
    const mayWake = this.#server.blocking.hasWaiters && parts.some((part) => 'run' in part);
    if (blocksClient !== true && !mayWake) this.#release(place, client, isRead !== true);
    place.pass('entry');
  }

  #noteWeights(parts: LoggedTransaction['parts'], results: readonly PartResult[]): void {
    for (const [i, part] of parts.entries()) {
      const result = results[i] as ScriptResult | Failure;
      if ('run' in part && !(result instanceof Failure)) this.#weights.note(part.run, result, result.micros ?? 0);
    }
  }

  /** Logs a guard with this id for the watcher's keys (guards.ts), and resolves when it has been applied. */
  async #openGuard(id: string, client: Client, watcher: Watcher): Promise<Stop> {
    const guard = { id, ...(await this.#server.slices.run(describeWatches(watcher))) };
    const outcome = await new Promise<Outcome>((settle) => this.#proposer.guard(guard, { client, watcher, settle }));
    if (outcome instanceof Failure) return outcome.text.startsWith('UNKNOWNOUTCOME') ? NOT_GUARDED : outcome;
    if (outcome !== WATCH_CHANGED) return undefined;
    // An empty transaction closes the guard.
    this.#proposer.unit([], id, { client, settle: () => {} });
    return WATCH_CHANGED;
  }
}

/** The log's errors speak of a write, which is untrue of a unit that can only read. */
function worded(outcome: Outcome, isRead: boolean): Outcome {
  if (!isRead || !(outcome instanceof Failure)) return outcome;
  const text = errorForRead(outcome.text);
  return text === outcome.text ? outcome : new Failure(text);
}
