/**
 * Applies a committed entry of writes, with all shards locked. Its commands come in *segments*: consecutive frames
 * with one database and protocol (messages/writes-entry.ts).
 */

import type { Client } from '../../../../acceptor/clients/client.js';
import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import type { Work } from '../../../../acceptor/scheduling/work.js';
import { CONN_NO_TOUCH_FLAG } from '../../../../engine/layout/connection.js';
import { Failure } from '../../../../rings/messages/value.js';
import type { MemoryViews } from '../../../../shards/wasm/copy.js';
import type { ScriptResult } from '../../runner/run.js';
import { ExecReplies } from '../../scheduler/exec-replies.js';
import type { Execution } from '../../scheduler/execution.js';
import { discardingSink } from '../../scripts/transaction-parts.js';
import type { ReplySink } from '../../session/contract.js';
import { segmentAt } from '../../session/recording.js';
import type { Session } from '../../session/session.js';
import type { Awaited, PartResult } from '../outcome.js';
import type { Parts } from '../parts.js';
import type { Recorded, Request } from './draft.js';

/** Segments of this many bytes make one step. Work that does not end within a slice needs a long lock, which costs more. */
const STEP_BYTES = 256 * 1024;

/** Whether no long read of this node needs a key of the segments unchanged. */
export function* avoidsHolds(execution: Execution, source: MemoryViews, from: number, to: number): Steps<boolean> {
  if (!execution.hasHeldKeys) return true;
  for (let at = from; at < to; yield) {
    const { start, end } = segmentAt(source, at);
    if (!execution.mayRun(source, start, end)) return false;
    at = end;
  }
  return true;
}

/**
 * Runs the segments between two byte offsets. Local segments hold a script's reads, which only its client's node runs. They use
 * up no versions (CAS ids), so that the writes get the same ones everywhere.
 */
export function* replay(
  session: Session,
  source: MemoryViews,
  from: number,
  to: number,
  sink: ReplySink,
  isOwn = true,
): Steps<void> {
  for (let at = from, stepStart = from; at < to;) {
    const { database, protocol, isLocal, start, end } = segmentAt(source, at);
    const { sequence } = session;
    session.database = database;
    session.protocol = protocol;
    for (at = isLocal && !isOwn ? end : start; at < end;) {
      const next = session.runFrames(source, at, end, sink);
      if (next === at || next - stepStart > STEP_BYTES) {
        stepStart = next;
        yield;
      }
      at = next;
    }
    if (isLocal) session.sequence = sequence;
  }
}

/**
 * Whether two consecutive requests may be replayed as one unit. The shards know only a unit's first client, and its key
 * events follow the messages of all its scripts. So nobody may listen to key events, and clients must not differ by
 * NO-TOUCH.
 */
export function mayShareUnit({ keyNotes, acceptor }: Parts, first: Awaited, next: Awaited): boolean {
  if (keyNotes.classes !== 0 || first.inPlace !== undefined || next.inPlace !== undefined) return false;
  if (first.client === next.client) return true;
  const flagsOf = ({ connection }: Client): number => (connection.closed ? 0 : acceptor.records.flags(connection));
  return ((flagsOf(first.client) | flagsOf(next.client)) & CONN_NO_TOUCH_FLAG) === 0;
}

/** The client whose commands these are to the shards. */
export function senderOf(requests: readonly Recorded[]): Client | undefined {
  return requests.find(({ request }) => !request.client.connection.closed)?.request.client;
}

/** Replays this node's requests. Returns the results of each: scripts have theirs from the dry run. */
export function* replayOwn(
  { ports }: Parts,
  execution: Execution,
  segments: MemoryViews,
  requests: readonly Recorded[],
): Work<PartResult[][]> {
  const { session } = execution;
  const discard = discardingSink(session);
  const outcomes: PartResult[][] = [];
  for (const { request, start, ends, results } of requests) {
    const { client, parts, inPlace } = request;
    const outcome: PartResult[] = [];
    if (inPlace !== undefined) yield* inPlace(execution, undefined);
    for (let i = 0; i < parts.length; i++) {
      const part = parts[i] as Request['parts'][number];
      const reply = 'frames' in part ? new ExecReplies(ports, client) : undefined;
      yield* replay(session, segments, i === 0 ? start : (ends[i - 1] as number), ends[i] as number, reply ?? discard);
      const result = part instanceof Failure ? part : (reply?.take() ?? (results[i] as ScriptResult));
      outcome.push(result);
      if (inPlace !== undefined) yield* inPlace(execution, result);
    }
    outcomes.push(outcome);
  }
  return outcomes;
}
