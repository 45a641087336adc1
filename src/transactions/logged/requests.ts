/**
 * Chooses the way of a client's unit through the log. client-order.ts keeps the units of one client in order.
 *
 *   'read'       A script that is not known to write runs on this node, without an entry. At its first write it is
 *                aborted, and takes the next way.
 *   'dry run'    The unit runs here and is rolled back, and its write commands are logged (dry-runs/queue.ts). For
 *                scripts, for transactions with scripts, and on a single node for plain transactions too.
 *   'entry'      The unit is logged as it is, and every node runs it (unit-proposer.ts). For other transactions, and
 *                below feature level 8 for scripts too. With watches, a guard goes first (guards.ts).
 *
 * Next: scripts/executor.ts for a read, otherwise the file named above.
 * A committed entry comes back through logged-units.ts to unit-applier.ts, which settles the unit.
 */

import { randomUUID } from 'node:crypto';
import type { Client } from '../../clients/client.js';
import type { Watcher } from '../../clients/watcher.js';
import { levelRefusal, UNITS_LEVEL, WRITES_LEVEL } from '../../commands/levels.js';
import { type Command, commandByName } from '../../commands/table.js';
import { Failure } from '../../message/value.js';
import type { Replication } from '../../replication/replication.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { CLIENT_KILLED } from '../scheduler/unit.js';
import type { BurstOutcome } from '../scripts/executor.js';
import { currentRun } from '../scripts/scripts.js';
import { type ScriptOutcome, type ScriptRequest, WANTS_WRITE } from '../scripts/task.js';
import type { UpcomingKeys } from '../scripts/upcoming-keys.js';
import { admitTransaction, isPlain } from './admit.js';
import { ClientOrder, type Pipeline, type Way } from './client-order.js';
import type { DryRunQueue } from './dry-runs/queue.js';
import { describeWatches } from './guards.js';
import { hasResults, type LoggedTransaction, type Outcome, WATCH_CHANGED } from './outcome.js';
import type { Parts } from './parts.js';
import type { UnitProposer } from './unit-proposer.js';
import { NO_GUARD } from './units-entry.js';
import type { WritingScripts } from './writing-scripts.js';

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
  /** Scripts are numbered as they arrive. Those up to `#confirmed` arrived before a read barrier that has passed. */
  #arrivals = 0;
  #confirmed = 0;

  constructor(server: Parts, proposer: UnitProposer, dryRuns: DryRunQueue) {
    this.#server = server;
    this.#proposer = proposer;
    this.#dryRuns = dryRuns;
    this.#writers = dryRuns.writers;
  }

  get isIdle(): boolean {
    return this.#order.isIdle;
  }

  get #log(): Replication {
    return this.#server.replication() as Replication;
  }

  /** The way of a unit with a script that writes. */
  get #writingWay(): Way {
    return this.#server.gate.level >= WRITES_LEVEL ? 'dry run' : 'entry';
  }

  /**
   * Whether this is a single node whose acceptor can append to the log itself, and so commit an entry within a lock
   * round.
   */
  get commitsAlone(): boolean {
    return this.#writingWay === 'dry run' && this.#log.lane.end.tail !== undefined;
  }

  /** Like `ScriptExecutor.runBurst`, if `commitsAlone`. The clients must have nothing in flight. */
  burst(requests: readonly (ScriptRequest & { isProbe: boolean })[], keys: UpcomingKeys): BurstOutcome | undefined {
    for (const request of requests) request.isProbe = !this.#writers.has(request.run);
    return this.#dryRuns.runBurst(requests, keys);
  }

  /** Runs a client's script, and calls `request.done` once its writes, if any, are committed and applied. */
  script(request: ScriptRequest): void {
    const arrival = ++this.#arrivals;
    this.#order.add(request.client as Client, {
      way: () => (this.#writers.has(request.run) ? this.#writingWay : 'read'),
      start: (pipeline, way) =>
        way === 'read' ? this.#tryAsRead(request, arrival, pipeline) : this.#logScript(request, pipeline),
    });
  }

  /** Runs the script as a probe, once this node has all writes that were acknowledged before `arrival`. */
  #tryAsRead(request: ScriptRequest, arrival: number, pipeline: Pipeline): void {
    const { executor, gate, scripts } = this.#server;
    const { client, run, ask } = request;
    const done = (outcome: ScriptOutcome, micros: number): void => {
      if (outcome === WANTS_WRITE) {
        if (gate.level >= UNITS_LEVEL) this.#writers.note(run, true);
        this.#logScript(request, pipeline);
        return;
      }
      request.done(outcome, micros);
      pipeline.pass('read');
      pipeline.end();
    };
    const start = (): void => {
      const current = currentRun(scripts, run);
      if (gate.isLoading) done(new Failure(gate.refusal(A_READ) as string), 0);
      else if (current instanceof Failure) done(current, 0);
      else executor.submit({ client, run: current, ask, isProbe: true, done });
    };
    const log = this.#log;
    if (arrival <= this.#confirmed || log.lane.mayRead((client as Client).connection)) {
      start();
      return;
    }
    const covered = this.#arrivals;
    const pass = (): void => {
      this.#confirmed = Math.max(this.#confirmed, covered);
      start();
    };
    log.readable().then(pass, (error: Error) => done(new Failure(error.message), 0));
  }

  #logScript(request: ScriptRequest, pipeline: Pipeline): void {
    const { run } = request;
    const client = request.client as Client;
    const way = this.#writingWay;
    const settle = (outcome: Outcome, micros: number): void => {
      const result = (hasResults(outcome) ? outcome[0] : outcome) as ScriptResult | Failure;
      this.#writers.note(run, !(result instanceof Failure) && result.hasWritten === true);
      request.done(result, micros);
      pipeline.end();
    };
    const refusal = client.isKilled ? KILLED : this.#levelRefusal('a script that writes');
    if (refusal !== undefined) settle(refusal, 0);
    else if (way === 'entry')
      this.#proposer.unit([{ run }], NO_GUARD, { client, isMonitored: run.isMonitored, settle });
    else this.#dryRuns.add({ client, parts: [{ run }], script: run, isLong: this.#isLong(run), settle });
    pipeline.pass(way);
  }

  #isLong(run: ScriptRun | undefined): boolean {
    return run !== undefined && this.#server.executor.needs.find(run)?.takeLong() === true;
  }

  #levelRefusal(what: string): Failure | undefined {
    const { level } = this.#server.gate;
    return level < UNITS_LEVEL ? new Failure(levelRefusal(what, UNITS_LEVEL, level)) : undefined;
  }

  /**
   * Runs a transaction that may write, after the earlier units of its client. Resolves when it has been applied on this
   * node, or is known not to run. Never rejects. After a Failure that begins with UNKNOWNOUTCOME, it may still take
   * effect.
   */
  transact(transaction: LoggedTransaction): Promise<Outcome> {
    const { client, parts, watcher, inPlace } = transaction;
    const refusal = this.#levelRefusal('a transaction that writes');
    if (refusal !== undefined || watcher?.isWritten === true) return Promise.resolve(refusal ?? WATCH_CHANGED);
    const script = parts.find((part) => 'run' in part)?.run;
    // A single node commits a dry run's entry at once, so there a plain transaction loses nothing by queueing with the
    // scripts.
    const isQueued = (): boolean => script !== undefined || (this.commitsAlone && parts.every(isPlain));
    return new Promise((resolve) => {
      const start = (pipeline: Pipeline, way: Way): void => {
        const settle = (outcome: Outcome): void => {
          resolve(outcome);
          pipeline.end();
        };
        if (way === 'entry') {
          void this.#propose(transaction, settle).then(() => pipeline.pass(way));
          return;
        }
        this.#dryRuns.add({
          client,
          parts: [...parts],
          script,
          watcher,
          inPlace,
          isLong: this.#isLong(script),
          settle,
        });
        pipeline.pass(way);
      };
      this.#order.add(client, { way: () => (isQueued() ? this.#writingWay : 'entry'), start });
    });
  }

  /** Resolves when the transaction is on its way to the log, or has been settled. */
  async #propose(
    { client, parts, watcher, inPlace }: LoggedTransaction,
    end: (outcome: Outcome) => void,
  ): Promise<void> {
    const { admission } = this.#log;
    const { gate, acceptor } = this.#server;
    const admitting = admitTransaction(admission, gate, acceptor.records.database(client.connection), parts);
    const admitted = admitting instanceof Promise ? await admitting : admitting;
    const settle = (outcome: Outcome): void => {
      if (typeof admitted === 'number') admission.release(admitted);
      end(outcome);
    };
    const guard = watcher === undefined ? NO_GUARD : randomUUID();
    let stop: Stop = admitted instanceof Failure ? admitted : undefined;
    if (client.isKilled) stop = KILLED;
    if (stop === undefined && watcher !== undefined) stop = await this.#openGuard(guard, client, watcher);
    const isMonitored = parts.some((part) => 'run' in part && part.run.isMonitored);
    if (stop === undefined) this.#proposer.unit(parts, guard, { client, isMonitored, inPlace, settle });
    else settle(stop);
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
