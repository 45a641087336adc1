/**
 * The *parts* of a transaction as the log sees them, and their dry run: on a session that records their commands, on
 * any thread. A lone script is a transaction of one part.
 */

import type { MemoryViews } from '../../../shards/wasm/copy.js';
import type { ScriptResult, ScriptRun } from '../runner/run.js';
import { Abort, type AbortReason } from '../session/abort.js';
import type { ReplySink } from '../session/contract.js';
import type { Recording } from '../session/recording.js';
import type { Session } from '../session/session.js';

/** Consecutive frames without external arguments. All have engine commands, whose numbers are permanent. */
export interface FramesPart {
  readonly database: number;
  readonly protocol: number;
  readonly frames: Uint8Array;
}

export type TransactionPart = FramesPart | { readonly run: ScriptRun };

/** For each part that has ended: where its segments end in the recording, and a script's result. */
export interface PartsRun {
  readonly ends: number[];
  readonly results: (ScriptResult | undefined)[];
  /** Why the next part has not ended. The journal has then been rolled back. */
  abort: AbortReason | undefined;
}

export interface PartsHost {
  /** See `attemptInJournal`. */
  runScript(run: ScriptRun): ScriptResult | AbortReason;
  /** Called between the steps of frames, each of up to about 0.1 ms. It may abort. */
  step(isInsideFrame: boolean): void;
}

export function viewsOf(bytes: Uint8Array): MemoryViews {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
}

/** Where a view of a part of `whole` begins. New views of each part would cost more than its commands. */
export function offsetIn(whole: MemoryViews, part: Uint8Array): number {
  return part.byteOffset - whole.bytes.byteOffset;
}

/** Drops replies. The shards must be locked for the session. */
export function discardingSink({ engines }: Session): ReplySink {
  return {
    write: () => {},
    append: (chunk) => {
      if (!ArrayBuffer.isView(chunk)) engines[chunk.shard]?.exports.unpinReply(chunk.blob);
    },
  };
}

/** Runs the parts in order, up to the first abort. The journal must be open. An undefined part is left out. */
export function runParts(parts: readonly (TransactionPart | undefined)[], session: Session, host: PartsHost): PartsRun {
  const recording = session.recording as Recording;
  const run: PartsRun = { ends: [], results: [], abort: undefined };
  for (const part of parts) {
    const result = part && ('run' in part ? host.runScript(part.run) : runFrames(part, session, host));
    if (typeof result === 'string') {
      run.abort = result;
      break;
    }
    run.results.push(result);
    run.ends.push(recording.endSegment());
  }
  return run;
}

function runFrames(part: FramesPart, session: Session, host: PartsHost): AbortReason | undefined {
  const { frames } = part;
  const source = viewsOf(frames);
  const sink = discardingSink(session);
  session.database = part.database;
  session.protocol = part.protocol;
  try {
    (session.recording as Recording).addFrames(part, frames);
    for (let at = 0; at < frames.length;) {
      const next = session.runFrames(source, at, frames.length, sink);
      host.step(next === at);
      at = next;
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof Abort)) throw error;
    session.rollback();
    return error.reason;
  }
}
