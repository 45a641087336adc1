/**
 * The way of a client's unit into the log. A script that is not known to write is first tried as a read, which costs no
 * entry and can be killed. A transaction with watches waits for its guard (guards.ts). Next: proposer.ts.
 */

import { randomUUID } from 'node:crypto';
import { levelRefusal, UNITS_LEVEL } from '../../commands/levels.js';
import { type Command, commandByName } from '../../commands/table.js';
import { Failure } from '../../message/value.js';
import { NO_WRITES } from '../../script/flags.js';
import type { ScriptResult, ScriptRun } from '../../script/run.js';
import { type ScriptOutcome, type ScriptRequest, WANTS_WRITE } from '../atomic/script-task.js';
import { CLIENT_KILLED } from '../atomic/unit.js';
import type { Client } from '../clients/client.js';
import { encodeReply } from '../connection/resp.js';
import type { Replication } from '../replicated/replication.js';
import type { Watcher } from '../transaction/watches.js';
import type { AcceptorReply } from '../turn/acceptor-requests.js';
import { admitTransaction } from './admit.js';
import { ClientOrder, type Pipeline } from './client-order.js';
import { currentFunction } from './current-function.js';
import { describeWatches } from './guards.js';
import type { Proposer } from './proposer.js';
import type { LoggedTransaction, TransactionOutcome, TransactionPart } from './transaction.js';
import type { Outcome, PartResult, Parts } from './types.js';

const A_READ = commandByName('get') as Command;
/** After this many logged runs in a row without a write, a script is tried as a read again. */
const IDLE_RUNS_MAX = 4;
const WRITERS_MAX = 1024;
const KILLED = new Failure(CLIENT_KILLED);
const NOT_GUARDED = new Failure('CLUSTERDOWN the watched keys could not be checked in time: the write was not done');

export class Requests {
  readonly #server: Parts;
  readonly #proposer: Proposer;
  readonly #order = new ClientOrder();
  /** The scripts that have written lately, and the idle runs left to each. */
  readonly #writers = new Map<string, number>();
  /** Scripts are numbered as they arrive. Those up to `#confirmed` arrived before a read barrier that has passed. */
  #arrivals = 0;
  #confirmed = 0;

  constructor(server: Parts, proposer: Proposer) {
    this.#server = server;
    this.#proposer = proposer;
  }

  get isIdle(): boolean {
    return this.#order.isIdle;
  }

  script(request: ScriptRequest): void {
    const { run } = request;
    const arrival = ++this.#arrivals;
    const mayWrite = (run.flags & NO_WRITES) === 0 && run.conditions.writeRefusal === undefined;
    this.#order.add(request.client as Client, {
      isDirect: () => mayWrite && this.#writers.has(nameOf(run)),
      start: (pipeline, isDirect) =>
        isDirect ? this.#logScript(request, pipeline) : this.#try(request, arrival, pipeline),
    });
  }

  #try(request: ScriptRequest, arrival: number, pipeline: Pipeline): void {
    const { ladder, gate, replication } = this.#server;
    const { client, run, ask } = request;
    const done = (outcome: ScriptOutcome, micros: number): void => {
      if (outcome === WANTS_WRITE) {
        if (gate.level >= UNITS_LEVEL) this.#noteRun(run, true);
        this.#logScript(request, pipeline);
        return;
      }
      request.done(outcome, micros);
      pipeline.pass();
      pipeline.end();
    };
    const start = (): void => {
      const current = this.#refresh(run);
      if (gate.isLoading) done(new Failure(gate.refusal(A_READ) as string), 0);
      else if (current instanceof Failure) done(current, 0);
      else ladder.submit({ client, run: current, ask, isProbe: true, done });
    };
    const log = replication() as Replication;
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

  #refresh(run: ScriptRun): ScriptRun | Failure {
    if (run.functionName === undefined) return run;
    const program = currentFunction(this.#server.scripts, run.functionName, run.flags);
    if (program instanceof Failure) return program;
    return program.code === run.code ? run : { ...run, ...program };
  }

  #logScript(request: ScriptRequest, pipeline: Pipeline): void {
    const { run } = request;
    const settle = (outcome: Outcome, micros: number): void => {
      const result = (outcome instanceof Failure ? outcome : outcome?.[0]) as ScriptResult | Failure;
      this.#noteRun(run, !(result instanceof Failure) && result.hasWritten === true);
      request.done(result, micros);
      pipeline.end();
    };
    const refusal = request.client?.isKilled ? KILLED : this.#levelRefusal('a script that writes');
    if (refusal !== undefined) settle(refusal, 0);
    else this.#proposer.unit([{ run }], '', { client: request.client as Client, isMonitored: run.isMonitored, settle });
    pipeline.pass();
  }

  #noteRun(run: ScriptRun, hasWritten: boolean): void {
    const name = nameOf(run);
    const left = hasWritten ? IDLE_RUNS_MAX : (this.#writers.get(name) ?? 0) - 1;
    if (this.#writers.size >= WRITERS_MAX) this.#writers.clear();
    if (left > 0) this.#writers.set(name, left);
    else this.#writers.delete(name);
  }

  #levelRefusal(what: string): Failure | undefined {
    const { level } = this.#server.gate;
    return level < UNITS_LEVEL ? new Failure(levelRefusal(what, UNITS_LEVEL, level)) : undefined;
  }

  transact({ client, parts, watcher }: LoggedTransaction): Promise<TransactionOutcome> {
    const refusal = this.#levelRefusal('a transaction that writes');
    if (refusal !== undefined || watcher?.isWritten === true) return Promise.resolve(refusal ?? null);
    return new Promise((resolve) => {
      const start = async (pipeline: Pipeline): Promise<void> => {
        const log = this.#server.replication() as Replication;
        const admitting = admitTransaction(log.admission, this.#server.gate, parts);
        const admitted = admitting instanceof Promise ? await admitting : admitting;
        const settle = (outcome: Outcome): void => {
          if (typeof admitted === 'number') log.admission.release(admitted);
          if (outcome === null || outcome instanceof Failure) resolve(outcome);
          else resolve(outcome.map((result, i) => this.#replyOf(client, parts[i] as TransactionPart, result)));
          pipeline.end();
        };
        let guard: string | null | Failure = admitted instanceof Failure ? admitted : '';
        if (client.isKilled) guard = KILLED;
        if (guard === '' && watcher !== undefined) guard = await this.#guard(client, watcher);
        const isMonitored = parts.some((part) => 'run' in part && part.run.isMonitored);
        if (typeof guard === 'string') this.#proposer.unit(parts, guard, { client, isMonitored, settle });
        else settle(guard);
        pipeline.pass();
      };
      this.#order.add(client, { isDirect: () => true, start });
    });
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

  #replyOf(client: Client, part: TransactionPart, result: PartResult): AcceptorReply {
    if (!('run' in part)) return result as AcceptorReply;
    if (!(result instanceof Failure)) return [this.#server.scripts.finish(client, part.run, result as ScriptResult)];
    this.#server.stats.noteError(result.text);
    return [encodeReply(result, part.run.protocol)];
  }
}

function nameOf({ functionName, code }: ScriptRun): string {
  return functionName ?? code.sha;
}
