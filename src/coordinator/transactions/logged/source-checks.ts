/**
 * A transaction that stores its keys' values again is logged with the sizes that it was admitted for. They are frames of
 * `_outgrew` (engine/command/bound.ts), in parts before its own. If a key is larger by then, none of its commands runs.
 */

import type { Source } from '../../../acceptor/replication/memory/estimate.js';
import type { Steps } from '../../../acceptor/scheduling/slices.js';
import { commandId } from '../../../config/commands/table.js';
import { SOURCE_GREW } from '../../../config/commands/texts/memory.js';
import { FRAME_COMMAND, PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { frameSize, writeFrame } from '../../../rings/messages/frames.js';
import { Failure } from '../../../rings/messages/value.js';
import { type FramesPart, viewsOf } from '../scripts/transaction-parts.js';
import type { ReplySink } from '../session/contract.js';
import type { Session } from '../session/session.js';

const OUTGREW = commandId('_outgrew');

/** The outcome of such a transaction, on every node. */
export const OUTGROWN = new Failure(SOURCE_GREW);

/** The parts that refuse a transaction if one of its sources has grown by over `tolerance` bytes. */
export function sourceChecks(sources: Iterable<Source>, tolerance: number): FramesPart[] {
  const byDatabase = new Map<number, Uint8Array[][]>();
  for (const { database, key, stored } of sources) {
    const checks = byDatabase.getOrInsert(database, []);
    checks.push([key, Buffer.from(String(Math.ceil(stored + tolerance)))]);
  }
  return [...byDatabase].map(([database, checks]) => {
    const frames = new Uint8Array(checks.reduce((sum, args) => sum + frameSize(args), 0));
    let at = 0;
    for (const args of checks) {
      writeFrame(new DataView(frames.buffer, at, frameSize(args)), OUTGREW, args, 0n);
      at += frameSize(args);
    }
    return { database, protocol: PROTOCOL_RESP2, frames };
  });
}

export function isSourceCheck(part: object | undefined): boolean {
  const frames = (part as Partial<FramesPart> | undefined)?.frames;
  if (frames === undefined) return false;
  return ((frames[FRAME_COMMAND] as number) | ((frames[FRAME_COMMAND + 1] as number) << 8)) === OUTGREW;
}

/** Runs the checks among a committed transaction's parts. Returns the other parts, or undefined if a check fails. */
export function* checkSources<Part extends object>(
  session: Session,
  parts: readonly Part[],
): Steps<readonly Part[] | undefined> {
  if (!isSourceCheck(parts[0])) return parts;
  let hasGrown = false;
  // An error, as for a key that is moving to another group, is left to the command itself.
  const read = (replies: Uint8Array): void => {
    hasGrown ||= Buffer.from(replies).includes(':1\r\n');
  };
  const sink: ReplySink = {
    write: ({ bytes }, start, end) => read(bytes.subarray(start, end)),
    append: (chunk) => read(chunk as Buffer),
  };
  for (const { database, protocol, frames } of parts.filter(isSourceCheck) as object[] as FramesPart[]) {
    session.database = database;
    session.protocol = protocol;
    for (let at = 0; at < frames.length;) {
      at = session.runFrames(viewsOf(frames), at, frames.length, sink);
      if (at < frames.length) yield;
    }
  }
  return hasGrown ? undefined : parts.filter((part) => !isSourceCheck(part));
}
