/**
 * Detects that the npm which started this process has exited. npm forwards few signals and its shell forwards none, so
 * killing npm would otherwise leave this process running as an orphan.
 */
import { readFileSync, readlinkSync } from 'node:fs';
import { isatty } from 'node:tty';

const POLL_MS = 250;
/** At most one shell sits between npm and this process. */
const MAX_ANCESTORS = 2;
/** Matches scripts that run this program in the foreground, from `npx ringshard` or a package.json. */
const FOREGROUND_SCRIPT = /(?:^|&& *)(?:\w+=\S* +)*['"]?ringshard['"]?(?:\s[^&|;]*)?$/;

function isNpmCommand(): boolean {
  const { npm_package_name: name, npm_lifecycle_event: event, npm_lifecycle_script: script = '' } = process.env;
  return FOREGROUND_SCRIPT.test(script) || (name === 'ringshard' && event === 'start');
}

/** Whether npm may pass its signals on to this process. It does so if its shell has replaced itself with this program. */
export function mayGetSignalsOfNpm(): boolean {
  try {
    return isNpmCommand() || readFileSync(`/proc/${process.ppid}/comm`, 'latin1').startsWith('npm ');
  } catch {
    return false;
  }
}

/**
 * Calls `callback` when npm or its shell exits, if this program is their foreground command. With `survivesHangup`, an
 * exit caused by SIGHUP is ignored unless stdin is a terminal: the user ran nohup to keep this program going.
 */
export function onNpmGone(callback: () => void, survivesHangup = false): void {
  if (!isNpmCommand()) return;
  const above = processesAbove();
  let isHungUp = false;
  let isGone = false;
  if (survivesHangup && !isatty(0)) {
    process.on('SIGHUP', () => {
      isHungUp = true;
    });
  }
  const timer = setInterval(() => {
    // Wait one more poll: the signal that killed npm may reach this process a little later.
    const wasGone = isGone;
    isGone = !above.every((pid, i) => parentOf(above[i - 1]) === pid);
    if (!isGone) isHungUp = false;
    if (!wasGone) return;
    clearInterval(timer);
    if (!isHungUp) callback();
  }, POLL_MS);
  timer.unref();
}

/** The ancestors' PIDs up to npm, or only the parent's if npm cannot be identified. */
function processesAbove(): number[] {
  const above: number[] = [];
  while (above.length < MAX_ANCESTORS) {
    const pid = parentOf(above.at(-1));
    if (pid === undefined) break;
    above.push(pid);
    if (isNpm(pid)) return above;
  }
  return above.slice(0, 1);
}

function isNpm(pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/exe`) === process.env.npm_node_execpath;
  } catch {
    return false;
  }
}

/** The parent of `pid`, or of this process by default. */
function parentOf(pid?: number): number | undefined {
  if (pid === undefined) return process.ppid;
  try {
    // The format is "77 (sh) S 76 ...", and the name may contain any character.
    return Number(/.*\) \S (\d+)/s.exec(readFileSync(`/proc/${pid}/stat`, 'latin1'))?.[1]);
  } catch {
    return undefined;
  }
}
