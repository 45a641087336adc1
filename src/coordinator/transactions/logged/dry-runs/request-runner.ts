/**
 * Records one request of a dry run, on the acceptor or on a script thread.
 *
 * Next: `runInJournal` in scripts/inline.ts runs a short script, and session/recording.ts collects its commands.
 */
import { settled, type Work } from '../../../../acceptor/scheduling/work.js';
import { Failure } from '../../../../rings/messages/value.js';
import type { MemoryViews } from '../../../../shards/wasm/copy.js';
import type { ScriptHost, ScriptRun } from '../../runner/run.js';
import type { Execution } from '../../scheduler/execution.js';
import type { Inline } from '../../scripts/inline.js';
import { mustBeRerouted } from '../../scripts/limits.js';
import { currentRun } from '../../scripts/scripts.js';
import { type PartsRun, runParts, type TransactionPart, viewsOf } from '../../scripts/transaction-parts.js';
import { Abort, type AbortReason } from '../../session/abort.js';
import type { Parts } from '../parts.js';
import type { Runnable } from './draft.js';
import type { Recorder } from './recorder.js';

/** A transaction's frames are long after this many steps. A step inside a command counts for more. */
const FRAME_STEPS = 256;
const JOB_STEPS = 32;

export class RequestRunner {
  readonly #server: Parts;
  readonly #recorder: Recorder;
  /** The recorded commands: the recorder's buffer, or what a script thread has sent. */
  segments: MemoryViews;

  constructor(server: Parts, recorder: Recorder) {
    this.#server = server;
    this.#recorder = recorder;
    this.segments = recorder.recording;
  }

  /** The journal must be open, unless the request has no script. */
  runHere(request: Runnable, execution: Execution, ask: ScriptHost['ask'], isProbe = false): PartsRun {
    const { recording } = this.#recorder;
    const parts = this.#partsOf(request);
    this.segments = recording;
    if (request.script === undefined) {
      // Frames are recorded without a run: nothing needs their replies before the entry is applied.
      const ends = parts.map((part) => {
        if (part !== undefined && 'frames' in part) recording.addFrames(part, part.frames);
        return recording.endSegment();
      });
      return { ends, results: [], abort: undefined };
    }
    let steps = 0;
    const { inline, needs } = this.#server.executor;
    return runParts(parts, execution.session, {
      runScript: (run) => {
        const task = { client: request.client, run, ask, isProbe };
        const result = (inline as Inline).runInJournal(task, execution, recording.limits.memory);
        if (result === 'long') needs.of(run).noteLong();
        else needs.find(run)?.noteShort();
        return result;
      },
      step: (isInsideFrame) => {
        steps += isInsideFrame ? JOB_STEPS : 1;
        if (steps > FRAME_STEPS) throw new Abort('long');
      },
    });
  }

  /** The thread has a journal of its own, so none may be open. A Failure is the request's outcome. */
  *runOnThread(request: Runnable, execution: Execution, ask: ScriptHost['ask']): Work<PartsRun | Failure> {
    const dryRun = { parts: this.#partsOf(request), limits: this.#recorder.recording.limits };
    const task = { client: request.client, run: request.script as ScriptRun, ask, dryRun };
    const { run, error } = yield* settled(this.#server.executor.runDry(execution, task));
    if (run === undefined) return error as Failure;
    if (run.abort === 'killed') return replace(request, run, error as Failure) ?? { ...run, abort: 'long' };
    this.segments = viewsOf(run.segments);
    return run;
  }

  /**
   * Prepares an aborted request's next run, or returns its outcome. Only a request that has run first is refused: any
   * other has shared its limits, so it runs again as the first.
   */
  noteAbort(request: Runnable, run: PartsRun, isFirst: boolean): Failure | undefined {
    const reason = run.abort as AbortReason;
    if (reason === 'long') request.isLong = true;
    if (reason === 'long' || reason === 'held' || !isFirst) return undefined;
    return replace(request, run, this.#recorder.failureOf(reason));
  }

  /**
   * The request's parts, with each function looked up again: its library may have changed while the request waited. A
   * part that has failed is undefined.
   */
  #partsOf({ parts }: Runnable): (TransactionPart | undefined)[] {
    return parts.map((part, i) => {
      if (part instanceof Failure || 'frames' in part) return part instanceof Failure ? undefined : part;
      const run = currentRun(this.#server.scripts, part.run);
      if (run === part.run) return part;
      parts[i] = run instanceof Failure ? run : { run };
      return run instanceof Failure ? undefined : { run };
    });
  }
}

/** A transaction runs again without its aborted script. Returns the request's outcome if it has nothing left to run. */
function replace({ parts, isTransaction }: Runnable, { ends }: PartsRun, failure: Failure): Failure | undefined {
  const part = parts[ends.length];
  if (!isTransaction || mustBeRerouted(failure)) return failure;
  if (part === undefined || !('run' in part))
    return new Failure(`EXECABORT Transaction discarded because of: ${failure.text}`);
  parts[ends.length] = failure;
  return undefined;
}
