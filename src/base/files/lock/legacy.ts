/**
 * The legacy `lock` file, with the owner's PID and start time. Older releases know no other lock, so it is still
 * written and checked. It does not work across containers.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRunning, startTimeOf } from './process.js';

const NAME = 'lock';

/** The PID in the legacy lock file, if it belongs to another live process. */
export function legacyOwner(directory: string): number | undefined {
  let text: string;
  try {
    text = readFileSync(join(directory, NAME), 'utf8');
  } catch {
    return undefined;
  }
  const [number = '', began = ''] = text.split('\n');
  const pid = Number(number);
  return pid !== process.pid && isRunning(pid, began) ? pid : undefined;
}

export function writeLegacyLock(directory: string): void {
  const began = startTimeOf(process.pid);
  rmSync(join(directory, NAME), { force: true });
  // Without a start time, any process that reuses the PID would be mistaken for this one.
  if (began !== '') writeFileSync(join(directory, NAME), `${process.pid}\n${began}\n`, { mode: 0o600 });
}

export function removeLegacyLock(directory: string): void {
  rmSync(join(directory, NAME), { force: true });
}
