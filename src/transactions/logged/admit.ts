/** Reserves memory for a transaction's commands before it is proposed. For its scripts see level-4/script-room.ts. */

import { type Gate, OOM } from '../../acceptor/scheduling/gate.js';
import type { Work } from '../../acceptor/scheduling/work.js';
import { Failure } from '../../message/value.js';
import type { Admission, Admitted } from '../../replication/memory/admission.js';
import { type Growth, mayGrow } from '../../replication/memory/estimate.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';

/**
 * The frames of a longer transaction count as growth themselves. Otherwise several such transactions could pass the
 * gate while they are still being copied.
 */
const UNCOUNTED_MAX = 4 * 1024 ** 2;
/** Frames of up to this many bytes are looked at in one step. */
const SCANNED_MAX = 32 * 1024;

/**
 * Returns the bytes that have been set aside, which the caller releases when the transaction has ended, or the error if
 * memory is short.
 */
export function admitTransaction(
  admission: Admission,
  gate: Gate,
  database: number,
  parts: readonly TransactionPart[],
): Admitted | Promise<Admitted> {
  if (parts.length === 1 && isPlain(parts[0] as TransactionPart)) return 0;
  let estimate: Growth | undefined;
  const admitted = admission.admit((growth) => {
    estimate = growth;
    return addParts(growth, parts);
  });
  const checkGate = (bytes: Admitted): Admitted => {
    // Earlier transactions of its pipeline may have filled the memory since EXEC.
    if (bytes instanceof Failure || estimate?.needsMemory !== true || !gate.isFullIn(database)) return bytes;
    admission.release(bytes);
    return new Failure(OOM);
  };
  return admitted instanceof Promise ? admitted.then(checkGate) : checkGate(admitted);
}

/** Whether the part is short, and stores no more than its arguments. */
export function isPlain(part: TransactionPart): boolean {
  return 'frames' in part && part.frames.length <= SCANNED_MAX && !mayGrow(part.frames);
}

function* addParts(growth: Growth, parts: readonly TransactionPart[]): Work<void> {
  let bytes = 0;
  for (const part of parts) {
    if ('run' in part) continue;
    if (bytes !== 0) yield;
    yield* growth.addFrames(part.database, part.frames);
    bytes += part.frames.length;
  }
  if (bytes > UNCOUNTED_MAX) growth.bytes += bytes;
}
