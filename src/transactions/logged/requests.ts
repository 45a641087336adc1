/**
 * The way of a client's unit into the log. A script that is not known to write is first tried as a read, which costs no
 * entry. A script that writes gets a dry run (dry-runs/queue.ts), and so does a transaction with one. A transaction without
 * scripts is logged as it is (unit-proposer.ts); with watches, after its guard (guards.ts). Below level 8, scripts go that way too.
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
import { type ScriptOutcome, type ScriptRequest, WANTS_WRITE } from '../scripts/task.js';
import type { UpcomingKeys } from '../scripts/upcoming-keys.js';
import { admitTransaction, isPlain } from './admit.js';
import { ClientOrder, type Pipeline, type Way } from './client-order.js';
import { currentRun } from './current-function.js';
import type { DryRunQueue } from './dry-runs/queue.js';
import { describeWatches } from './guards.js';
import type { LoggedTransaction } from './transaction.js';
import type { Outcome, Parts } from './types.js';
import type { Proposer } from './unit-proposer.js';
import type { WritingScripts } from './writing-scripts.js';

const A_READ = commandByName('get') as Command;
const KILLED = new Failure(CLIENT_KILLED);
const NOT_GUARDED = new Failure('CLUSTERDOWN the watched keys could not be checked in time: the write was not done');

export class Requests {
  readonly #server: Parts;
  readonly #proposer: Proposer;
  readonly #dryRuns: DryRunQueue;
  readonly #writers: WritingScripts;
  readonly #order = new ClientOrder();
  /** Scripts are numbered as they arrive. Those up to `#confirmed` arrived before a read barrier that has passed. */
  #arrivals = 0;
  #confirmed = 0;

  constructor(server: Parts, proposer: Proposer, dryRuns: DryRunQueue) {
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

  /** Whether this node commits its entries at once, if the consensus thread is not in the way. */
  get commitsAlone(): boolean {
    return this.#writingWay === 'dry run' && this.#log.lane.end.tail !== undefined;
  }

  /** Like `ScriptExecutor.runBurst`, if `commitsAlone`. The clients must have nothing in flight. */
  burst(requests: readonly (ScriptRequest & { isProbe: boolean })[], keys: UpcomingKeys): BurstOutcome | undefined {
    for (const request of requests) request.isProbe = !this.#writers.has(request.run);
    return this.#dryRuns.runBurst(requests, keys);
  }

  script(request: ScriptRequest): void {
    const arrival = ++this.#arrivals;
    this.#order.add(request.client as Client, {
      way: () => (this.#writers.has(request.run) ? this.#writingWay : 'read'),
      start: (pipeline, way) =>
        way === 'read' ? this.#try(request, arrival, pipeline) : this.#logScript(request, pipeline),
    });
  }

  #try(request: ScriptRequest, arrival: number, pipeline: Pipeline): void {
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
    log.confirmed().then(pass, (error: Error) => done(new Failure(error.message), 0));
  }

  #logScript(request: ScriptRequest, pipeline: Pipeline): void {
    const { run } = request;
    const client = request.client as Client;
    const way = this.#writingWay;
    const settle = (outcome: Outcome, micros: number): void => {
      const result = (outcome instanceof Failure ? outcome : outcome?.[0]) as ScriptResult | Failure;
      this.#writers.note(run, !(result instanceof Failure) && result.hasWritten === true);
      request.done(result, micros);
      pipeline.end();
    };
    const refusal = client.isKilled ? KILLED : this.#levelRefusal('a script that writes');
    if (refusal !== undefined) settle(refusal, 0);
    else if (way === 'entry') this.#proposer.unit([{ run }], '', { client, isMonitored: run.isMonitored, settle });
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

  /** Resolves to a result for each part, or to null if a watched key has changed. */
  transact(transaction: LoggedTransaction): Promise<Outcome> {
    const { client, parts, watcher, inPlace } = transaction;
    const refusal = this.#levelRefusal('a transaction that writes');
    if (refusal !== undefined || watcher?.isWritten === true) return Promise.resolve(refusal ?? null);
    const script = parts.find((part) => 'run' in part)?.run;
    // Where an entry is committed at once, a transaction loses nothing by waiting for its turn with the scripts.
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
    const admitting = admitTransaction(admission, this.#server.gate, parts);
    const admitted = admitting instanceof Promise ? await admitting : admitting;
    const settle = (outcome: Outcome): void => {
      if (typeof admitted === 'number') admission.release(admitted);
      end(outcome);
    };
    let guard: string | null | Failure = admitted instanceof Failure ? admitted : '';
    if (client.isKilled) guard = KILLED;
    if (guard === '' && watcher !== undefined) guard = await this.#guard(client, watcher);
    const isMonitored = parts.some((part) => 'run' in part && part.run.isMonitored);
    if (typeof guard === 'string') this.#proposer.unit(parts, guard, { client, isMonitored, inPlace, settle });
    else settle(guard);
  }

  /** Resolves to the id of an open guard, or to the transaction's outcome. */
  async #guard(client: Client, watcher: Watcher): Promise<string | null | Failure> {
    const id = randomUUID();
    const guard = { id, ...(await this.#server.slices.run(describeWatches(watcher))) };
    const outcome = await new Promise<Outcome>((settle) => this.#proposer.guard(guard, { client, watcher, settle }));
    if (outcome instanceof Failure) return outcome.text.startsWith('UNKNOWNOUTCOME') ? NOT_GUARDED : outcome;
    if (outcome !== null) return id;
    // An empty transaction closes the guard.
    this.#proposer.unit([], id, { client, settle: () => {} });
    return null;
  }
}
