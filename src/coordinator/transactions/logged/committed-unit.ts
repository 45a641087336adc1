/** Runs a committed transaction or script on all shards. Nothing of this node may influence what it does to the data. */

import type { Client } from '../../../acceptor/clients/client.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { runWork, settled, type Work } from '../../../acceptor/scheduling/work.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import { ShardSet } from '../../../base/shard-set.js';
import { notDeterministic } from '../../../config/commands/deterministic.js';
import type { Mark } from '../../../rings/messages/commit.js';
import { Failure } from '../../../rings/messages/value.js';
import type { MemoryViews } from '../../../shards/wasm/copy.js';
import type { ScriptHost, ScriptResult } from '../runner/run.js';
import { awaitsFrames, awaitsKeys } from '../scheduler/disk-waits.js';
import { ExecReplies } from '../scheduler/exec-replies.js';
import type { Execution } from '../scheduler/execution.js';
import { AGAIN, DONE, type Logged, type Progress, type Unit } from '../scheduler/unit.js';
import type { ScriptTask } from '../scripts/task.js';
import {
  discardingSink,
  type FramesPart,
  offsetIn,
  type TransactionPart,
  viewsOf,
} from '../scripts/transaction-parts.js';
import { replay, avoidsHolds as segmentsAvoidHolds } from './dry-runs/replay.js';
import type { Guards } from './guards.js';
import type { ScriptRoom } from './level-4/script-room.js';
import { type InPlace, NO_RESULTS, type Outcome, type PartResult, WATCH_CHANGED } from './outcome.js';
import type { Parts } from './parts.js';
import { resultOf } from './script-records.js';
import { checkSources, OUTGROWN } from './source-checks.js';
import { NO_GUARD, type ResultRecord } from './units-entry.js';

export type CommittedScript = ScriptTask & { readonly room: ScriptRoom };
/** A script that the leader has run. `isAwaited`: its client is on this node. */
export interface RecordedScript {
  readonly result: ResultRecord;
  readonly entry: MemoryViews;
  readonly isAwaited: boolean;
}
/** A Failure stands for a script that cannot be found, or that the leader has aborted. */
export type CommittedPart = FramesPart | CommittedScript | RecordedScript | Failure;

/** Stands for a result that no client of this node reads. */
const UNREAD: ScriptResult = { reply: '', failure: undefined, effects: undefined };

type LoggedWork = (execution: Execution) => Work<Outcome | typeof AGAIN>;
export type Done = (outcome: Outcome, micros: number) => void;

/** Runs `work` with all shards locked, after the earlier units of the log. It is repeated while it returns AGAIN. */
export function submitWork(
  { units, ports }: Parts,
  { client, logged }: { readonly client?: Client | undefined; readonly logged: Logged },
  work: LoggedWork,
  done: Done,
): void {
  units.submit(new WorkUnit(client, logged, new ShardSet().fill(ports.length), work, done));
}

class WorkUnit implements Unit {
  readonly client: Client | undefined;
  readonly logged: Logged;
  readonly shards: ShardSet;
  readonly #work: LoggedWork;
  readonly #done: Done;
  #outcome: Outcome = NO_RESULTS;

  constructor(client: Client | undefined, logged: Logged, shards: ShardSet, work: LoggedWork, done: Done) {
    this.client = client;
    this.logged = logged;
    this.shards = shards;
    this.#work = work;
    this.#done = done;
  }

  run(execution: Execution): Progress | Promise<Progress> {
    const result = runWork(this.#work(execution));
    return result instanceof Promise ? result.then((settled) => this.#progressOf(settled)) : this.#progressOf(result);
  }

  #progressOf(result: Outcome | typeof AGAIN): Progress {
    if (result === AGAIN) return AGAIN;
    this.#outcome = result;
    return DONE;
  }

  end(error: string | undefined, micros: number): void {
    this.#done(error === undefined ? this.#outcome : new Failure(error), micros);
  }
}

/**
 * Runs a committed transaction if its guard is intact, and closes the guard. `client` and `inPlace` are given only on
 * the client's node.
 */
export function* runParts(
  server: Parts,
  execution: Execution,
  parts: readonly CommittedPart[],
  guards: Guards,
  guard: string,
  client: Client | undefined,
  inPlace: InPlace | undefined,
): Work<Outcome | typeof AGAIN> {
  if (yield* mustWait(execution, parts)) return AGAIN;
  if (guard !== NO_GUARD && !(yield* closeGuard(guards, guard, execution))) return WATCH_CHANGED;
  const own = yield* checkSources(execution.session, parts);
  if (own === undefined) return OUTGROWN;
  const reply = new ExecReplies(server.ports, client ?? { isGone: true, replyBytes: 0 });
  const results: PartResult[] = [];
  if (inPlace !== undefined) yield* inPlace(execution, undefined);
  for (const part of own) {
    if (results.length !== 0 && (inPlace !== undefined || !('result' in part))) yield;
    if (part instanceof Failure) results.push(part);
    else if ('frames' in part) results.push(yield* runFrames(execution, part, reply));
    else if ('result' in part) results.push(...(yield* replayScripts(execution, [part])));
    else
      results.push(
        part.room.charge((yield* settled(server.executor.runInside(execution, part))) as ScriptResult | Failure),
      );
    if (inPlace !== undefined) yield* inPlace(execution, results.at(-1));
  }
  return results;
}

/** Like `runParts`, for scripts that are units of their own, and so have no guard. */
export function* runLoneScripts(
  execution: Execution,
  scripts: readonly RecordedScript[],
): Steps<Outcome | typeof AGAIN> {
  if (execution.hasHeldKeys && !(yield* avoidsHolds(execution, scripts))) return AGAIN;
  return yield* replayScripts(execution, scripts);
}

function* mustWait(execution: Execution, parts: readonly CommittedPart[]): Steps<boolean> {
  return awaitsParts(execution, parts) || (execution.hasHeldKeys && !(yield* avoidsHolds(execution, parts)));
}

/** Whether a transaction or a script must wait for the disk cache (scheduler/disk-waits.ts). */
export function awaitsParts(execution: Execution, parts: readonly (CommittedPart | TransactionPart)[]): boolean {
  if (!execution.mayAwaitDisk) return false;
  for (const part of parts) {
    if ('frames' in part) awaitsFrames(execution, viewsOf(part.frames), 0, part.frames.length, part.database);
    else if ('run' in part) awaitsKeys(execution, part.run);
  }
  return execution.awaited !== 0;
}

/** Returns whether it was intact. */
function* closeGuard(guards: Guards, guard: string, { session }: Execution): Steps<boolean> {
  const isIntact = yield* guards.isIntact(guard, session.nowMs);
  guards.close(guard);
  return isIntact;
}

/** This node's long reads may still need their keys unchanged. A script does not name its keys, so it always waits. */
function* avoidsHolds(execution: Execution, parts: readonly CommittedPart[]): Steps<boolean> {
  for (const part of parts) {
    if ('result' in part) {
      if (!(yield* segmentsAvoidHolds(execution, viewsOf(part.result[2]), 0, part.result[2].length))) return false;
    } else if (!('frames' in part) || !execution.mayRun(viewsOf(part.frames), 0, part.frames.length)) {
      return false;
    }
    yield;
  }
  return true;
}

function* replayScripts({ session }: Execution, scripts: readonly RecordedScript[]): Steps<ScriptResult[]> {
  const sink = discardingSink(session);
  const results: ScriptResult[] = [];
  for (let i = 0; i < scripts.length; i++) {
    const { result, entry, isAwaited } = scripts[i] as RecordedScript;
    const { signals } = session;
    const from = offsetIn(entry, result[2]);
    yield* replay(session, entry, from, from + result[2].length, sink, isAwaited);
    results.push(isAwaited ? resultOf(result, session.signals !== signals) : UNREAD);
  }
  return results;
}

function* runFrames({ session }: Execution, part: FramesPart, reply: ExecReplies): Steps<AcceptorReply> {
  const source = viewsOf(part.frames);
  const end = part.frames.length;
  session.database = part.database;
  session.protocol = part.protocol;
  for (let at = 0; at < end;) {
    at = session.runFrames(source, at, end, reply);
    if (at < end) yield;
  }
  return reply.take();
}

/** Answers the acceptor commands of an entry's scripts. */
export function answersAt({ timeMs, aheadMs }: Mark): ScriptHost['ask'] {
  return (command) => {
    switch (command.name) {
      case 'time': {
        // Rounded like the engine's times, so that PEXPIREAT agrees with it.
        const ms = Math.floor(timeMs) - Math.trunc(aheadMs);
        const texts = [Math.floor(ms / 1000), (ms % 1000) * 1000].map(String);
        return `*2\r\n${texts.map((text) => `$${text.length}\r\n${text}\r\n`).join('')}`;
      }
      case 'publish':
      case 'spublish':
      case 'wait':
        return ':0\r\n';
      case 'waitaof':
        return '*2\r\n:0\r\n:0\r\n';
      default:
        return notDeterministic(command);
    }
  };
}
