/** Reserves memory for a transaction's commands before it is proposed. For its scripts see script-room.ts. */
import { Failure } from '../../message/value.js';
import type { Admission, Admitted } from '../replicated/admission.js';
import { type Gate, OOM } from '../scheduling/gate.js';
import type { TransactionPart } from './transaction.js';

/** Several longer transactions could pass the gate while they are still being copied. */
const UNCOUNTED_MAX = 4 * 1024 ** 2;

export function admitTransaction(
  admission: Admission,
  gate: Gate,
  parts: readonly TransactionPart[],
): Admitted | Promise<Admitted> {
  let grows = false;
  const admitted = admission.admit(function* (growth) {
    let bytes = 0;
    for (const part of parts) {
      if ('run' in part) continue;
      if (bytes !== 0) yield;
      yield* growth.addFrames(part.database, part.frames);
      bytes += part.frames.length;
    }
    grows = growth.needsMemory;
    if (bytes > UNCOUNTED_MAX) growth.bytes += bytes;
  });
  const checkGate = (bytes: Admitted): Admitted => {
    // Earlier transactions of its pipeline may have filled the memory since EXEC.
    if (bytes instanceof Failure || !grows || !gate.isFull) return bytes;
    admission.release(bytes);
    return new Failure(OOM);
  };
  return admitted instanceof Promise ? admitted.then(checkGate) : checkGate(admitted);
}
