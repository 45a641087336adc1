/**
 * Turns committed entries into units, while the rest of the log waits.
 *
 *   LOG_WRITES               the writes of a dry run: `apply` in dry-runs/queue.ts
 *   LOG_UNITS                transactions, guards, scripts' results, and scripts below level 8 (units-entry.ts): committed-unit.ts
 *   LOG_BATCHES, LOG_TICK    only during recovery: replayed-batches.ts
 */

import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { releaseReferences } from '../../../acceptor/shards/reference.js';
import type { UnitsEntry, UnitsNext } from '../../../rings/messages/consensus.js';
import { ENTRY_KIND, LOG_UNITS, LOG_WRITES } from '../../../rings/messages/log-entry.js';
import {
  BODY,
  FAILED,
  FRAMES,
  FUNCTION,
  GUARD,
  REFUSED,
  RESULT,
  ROOM,
  SETTINGS,
  UNIT,
} from '../../../rings/messages/unit-records.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Code, ScriptHost, ScriptResult } from '../runner/run.js';
import { AGAIN, type Logged } from '../scheduler/unit.js';
import { SHUT_DOWN } from '../scripts/limits.js';
import type { ScriptRequest } from '../scripts/task.js';
import { viewsOf } from '../scripts/transaction-parts.js';
import type { Bodies } from './bodies.js';
import { answersAt, type CommittedPart, type CommittedScript, runParts, submitWork } from './committed-unit.js';
import type { DryRunQueue } from './dry-runs/queue.js';
import type { Guard, Guards } from './guards.js';
import { ScriptRoom } from './level-4/script-room.js';
import { LoneScripts } from './lone-scripts.js';
import { type Awaited, hasResults, NO_RESULTS, type Outcome, WATCH_CHANGED } from './outcome.js';
import type { Parts } from './parts.js';
import { replayOf } from './replayed-batches.js';
import { runOf } from './script-records.js';
import { OUTGROWN } from './source-checks.js';
import type { UnitProposer } from './unit-proposer.js';
import {
  fromJson,
  NAMED_BEFORE,
  NO_GUARD,
  readUnits,
  type ScriptRecord,
  type Settings,
  stringMaxIn,
} from './units-entry.js';

export class UnitApplier {
  readonly #server: Parts;
  readonly #bodies: Bodies;
  readonly #guards: Guards;
  readonly #proposer: UnitProposer;
  readonly #dryRuns: DryRunQueue;
  /** Unfinished units, plus 1 while entries are being read. */
  #unfinished = 0;
  #onFinished: (() => void) | undefined;
  /** The last SETTINGS record. Scripts of one user then share its parsed rules. */
  #json = '';
  #settings!: Settings;

  constructor(server: Parts, bodies: Bodies, guards: Guards, proposer: UnitProposer, dryRuns: DryRunQueue) {
    this.#server = server;
    this.#bodies = bodies;
    this.#guards = guards;
    this.#proposer = proposer;
    this.#dryRuns = dryRuns;
  }

  get isIdle(): boolean {
    return this.#unfinished === 0;
  }

  /**
   * Submits the entries' units in order, and calls `onFinished` when all have ended. The shards must have run all
   * earlier entries.
   */
  *apply({ entries, data }: UnitsNext, onFinished: () => void): Steps<void> {
    this.#onFinished = onFinished;
    this.#unfinished++;
    this.#server.acceptor.units.expectsMore = true;
    for (const entry of entries) yield* this.#applyEntry(entry, data.subarray(entry.start, entry.end));
    this.#server.acceptor.units.expectsMore = false;
    this.#finishOne();
  }

  #finishOne(): void {
    if (--this.#unfinished !== 0) return;
    const onFinished = this.#onFinished;
    // It refers to the entries, which may be huge.
    this.#onFinished = undefined;
    onFinished?.();
  }

  *#applyEntry(entry: UnitsEntry, data: Uint8Array): Steps<void> {
    const logged: Logged = { timeMs: Math.floor(entry.timeMs), sequence: 0, mark: entry };
    if (data[ENTRY_KIND] === LOG_WRITES) {
      this.#dryRuns.apply(data, logged, () => this.#begin(undefined));
      return yield;
    }
    if (data[ENTRY_KIND] !== LOG_UNITS) {
      const { ports, now } = this.#server;
      submitWork(this.#server, { logged }, replayOf(ports, data, now()), this.#begin(undefined));
      return yield;
    }
    yield* this.#applyUnits(entry, data, logged);
  }

  *#applyUnits(entry: UnitsEntry, data: Uint8Array, logged: Logged): Steps<void> {
    const ask = answersAt(entry);
    const awaited = (number: number) => (entry.isOwn ? this.#proposer.take(number) : undefined);
    let parts: CommittedPart[] = [];
    let room = new ScriptRoom(Number.POSITIVE_INFINITY);
    this.#bodies.age();
    const records = yield* readUnits(data);
    const views = viewsOf(data);
    const lone = new LoneScripts(this.#server, logged, () => this.#begin(undefined));
    logged.mark = { ...entry, stringMax: stringMaxIn(records) };
    let refusal: Failure | undefined;
    for (const record of records) {
      switch (record[0]) {
        case BODY:
          this.#bodies.add({ sha: record[1], source: record[2] });
          break;
        case SETTINGS:
          this.#adopt(record[1]);
          break;
        case ROOM:
          room = new ScriptRoom(record[1]);
          break;
        case FRAMES:
          parts.push({ database: record[1], protocol: record[2], frames: record[3] });
          break;
        case RESULT:
          if (record[1] !== NAMED_BEFORE) this.#remember(record[1]);
          parts.push({ result: record, entry: views, isAwaited: entry.isOwn });
          break;
        case FAILED:
          parts.push(new Failure(record[1]));
          break;
        case REFUSED:
          refusal = new Failure(record[1]);
          break;
        case UNIT: {
          const own = refused(awaited(record[1]), refusal);
          if (!lone.take(parts, record[2], own)) this.#submitUnit(parts, record[2], logged, own);
          refusal = undefined;
          parts = [];
          break;
        }
        case GUARD: {
          const [, number, id, deadline, keys] = record;
          lone.submit();
          this.#submitGuard({ id, since: logged.timeMs, deadline: Number(deadline), keys }, logged, awaited(number));
          break;
        }
        default:
          parts.push(this.#taskOf(record, logged, ask, room));
      }
      // Collecting lone scripts takes too little time for a step each, unless they bring sources.
      if (!lone.isCollecting || parts.length > 1 || record[0] === BODY) yield;
    }
    lone.submit();
  }

  /** EVALSHA then works on every node, and after a restart. */
  #remember(sha: string): Code | undefined {
    const { cache } = this.#server.scripts;
    const code = this.#bodies.find(sha);
    if (code !== undefined && cache.find(sha) === undefined) cache.remember(code.source);
    return code;
  }

  #adopt(json: string): void {
    if (json !== this.#json) this.#settings = fromJson(json);
    this.#json = json;
  }

  #taskOf(record: ScriptRecord, logged: Logged, ask: ScriptHost['ask'], room: ScriptRoom): CommittedScript | Failure {
    const { user, conditions, limits } = this.#settings;
    const source = record[0] === FUNCTION ? undefined : this.#remember(record[5]);
    const run = runOf(this.#server.scripts, record, { user, conditions: room.limit(conditions) }, source);
    return run instanceof Failure ? run : { client: undefined, run, logged, limits, ask, room };
  }

  #submitUnit(parts: CommittedPart[], guard: string, logged: Logged, awaited?: Awaited): void {
    const server = this.#server;
    const client = awaited?.client.connection.closed === false ? awaited.client : undefined;
    const done = this.#begin(awaited);
    const all = awaited?.isMonitored === true ? parts.map(monitored) : parts;
    const [only] = all;
    const isAlone = all.length === 1 && guard === NO_GUARD && awaited?.inPlace === undefined;
    if (isAlone && only !== undefined && 'run' in only) {
      const { run, limits, ask, room } = only;
      const charge: ScriptRequest['done'] = (result, micros) =>
        done([room.charge(result as ScriptResult | Failure)], micros);
      server.executor.submit({ client, run, logged, limits, ask, done: charge });
      return;
    }
    submitWork(
      server,
      { client, logged },
      (execution) => runParts(server, execution, all, this.#guards, guard, client, awaited?.inPlace),
      done,
    );
  }

  #submitGuard(guard: Guard, logged: Logged, awaited: Awaited | undefined): void {
    submitWork(this.#server, { logged }, () => this.#openGuard(guard, logged, awaited), this.#begin(awaited));
  }

  *#openGuard(guard: Guard, { timeMs }: Logged, awaited: Awaited | undefined): Steps<Outcome | typeof AGAIN> {
    if (!(yield* this.#guards.open(guard, timeMs))) return AGAIN;
    // Only the client's node knows what has happened to the keys between WATCH and this entry.
    if (awaited?.watcher === undefined) return NO_RESULTS;
    return (yield* this.#server.watches.areUnchanged(awaited.watcher, timeMs)) ? NO_RESULTS : WATCH_CHANGED;
  }

  /** Counts a unit as unfinished. Returns the function that ends it, and answers its client if that is on this node. */
  #begin(awaited: Awaited | undefined): (outcome: Outcome, micros: number) => void {
    this.#unfinished++;
    return (outcome, micros) => {
      const results = hasResults(outcome) ? outcome : NO_RESULTS;
      // This node is stopping, and lacks the unit's writes. Its log must not advance, or a snapshot would lose them.
      if ((outcome instanceof Failure && outcome !== OUTGROWN) || results.includes(SHUT_DOWN))
        this.#onFinished = undefined;
      if (awaited !== undefined) awaited.settle(outcome, micros);
      else for (const result of results) if (Array.isArray(result)) releaseReferences(result);
      this.#finishOne();
    };
  }
}

/** A unit that the leader has refused runs without parts, which closes its guard, and its client gets the error. */
function refused(awaited: Awaited | undefined, refusal: Failure | undefined): Awaited | undefined {
  if (awaited === undefined || refusal === undefined) return awaited;
  return { client: awaited.client, settle: (outcome) => awaited.settle(hasResults(outcome) ? refusal : outcome, 0) };
}

function monitored(part: CommittedPart): CommittedPart {
  return 'run' in part ? { ...part, run: { ...part.run, isMonitored: true } } : part;
}
