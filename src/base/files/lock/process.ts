/** Checks whether a process is alive. PIDs are reused, so the start time is compared too. */
import { readFileSync } from 'node:fs';

/** The kernel's boot id; '' on systems other than Linux. */
export function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return '';
  }
}

/** Boot id and start time of a process in this PID namespace; '' if it has exited or there is no /proc. */
export function startTimeOf(pid: number): string {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
    // The name in parentheses may contain spaces. After it, field 1 is the state and field 20 the start time in ticks.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' || fields[0] === 'X' ? '' : `${bootId()} ${fields[19]}`;
  } catch {
    return '';
  }
}

export function isRunning(pid: number, began: string): boolean {
  if (!Number.isInteger(pid) || pid <= 0 || startTimeOf(pid) !== began) return false;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
