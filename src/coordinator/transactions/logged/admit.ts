/** Reserves memory for a transaction's commands before it is proposed. For its scripts see level-4/script-room.ts. */

import type { Admission, Admitted } from '../../../acceptor/replication/memory/admission.js';
import { type Growth, mayGrow } from '../../../acceptor/replication/memory/estimate.js';
import { type Gate, OOM } from '../../../acceptor/scheduling/gate.js';
import { andThen, type Work } from '../../../acceptor/scheduling/work.js';
import { FRAME_BOUND } from '../../../engine/layout/batch.js';
import { Failure } from '../../../rings/messages/value.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';
import { sourceChecks } from './source-checks.js';

/**
 * The frames of a longer transaction count as growth themselves. Otherwise several such transactions could pass the
 * gate while they are still being copied.
 */
const UNCOUNTED_MAX = 4 * 1024 ** 2;
/** Frames of up to this many bytes are looked at in one step. A single node commits them on its acceptor. */
const SCANNED_MAX = 128 * 1024;

export interface AdmittedTransaction {
  /** The reserved memory. The caller releases it when the transaction has ended. */
  readonly bytes: number;
  /** The parts to propose: the checks of the sources (source-checks.ts), and the transaction's own parts. */
  readonly parts: readonly TransactionPart[];
}

/** Returns the error if memory is short. */
export function admitTransaction(
  admission: Admission,
  gate: Gate,
  database: number,
  parts: readonly TransactionPart[],
): AdmittedTransaction | Failure | Promise<AdmittedTransaction | Failure> {
  if (parts.length === 1 && isPlain(parts[0] as TransactionPart)) return { bytes: 0, parts };
  let estimate: Growth;
  const admitted = admission.admit((growth) => {
    estimate = growth;
    return addParts(growth, parts);
  });
  const conclude = (bytes: Admitted): AdmittedTransaction | Failure => {
    if (bytes instanceof Failure) return bytes;
    const { needsMemory, exposure, sources, boundedFrames } = estimate;
    // Earlier transactions of its pipeline may have filled the memory since EXEC.
    if (needsMemory && gate.isFullIn(database)) {
      admission.release(bytes);
      return new Failure(OOM);
    }
    // With a script, the leader's dry run measures the whole transaction in its place in the log.
    if (exposure + boundedFrames.length === 0 || parts.some((part) => 'run' in part)) return { bytes, parts };
    const tolerance = admission.takeTolerance(exposure + boundedFrames.length, bytes);
    for (const { frame, bound } of boundedFrames) frame[FRAME_BOUND] = admission.boundCode(bound + tolerance);
    const checks = exposure === 0 ? [] : sourceChecks(sources, tolerance);
    return { bytes, parts: [...checks, ...parts] };
  };
  return andThen(admitted, conclude);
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
