/** Decides whether the owner of a directory lock is still alive. */
import { type Owner, sharesPidNamespace } from './owner.js';

/** Whether a process listens on the owner's socket, as far as this kernel knows. */
export type Reach = 'yes' | 'no' | 'unknown';

/** `unknown`: the owner may be on another machine or in another PID namespace, so only heartbeats can decide. */
export type Verdict = 'runs' | 'ended' | 'unknown';

export function judge(
  owner: Owner | undefined,
  here: Owner,
  reach: Reach,
  isRunning: (pid: number, began: string) => boolean,
): Verdict {
  if (reach === 'yes') return 'runs';
  if (owner === undefined) return 'unknown';
  // A refused connection is proof only on the same kernel and device, or if no other kernel shares the file system.
  const isSame = owner.system === here.system && owner.device === here.device;
  if (reach === 'no' && (isSame || (owner.isLocal && here.isLocal))) return 'ended';
  if (sharesPidNamespace(owner, here) && !isRunning(owner.pid, owner.began)) return 'ended';
  return 'unknown';
}
