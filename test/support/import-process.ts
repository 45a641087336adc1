/** `ringshard import` as a process, which `--follow` needs for its signals. */

import { ServerProcess } from './server-process.js';
import type { Servers } from './servers.js';

interface ImportProcess {
  /** The exit code and the last line. */
  readonly ended: Promise<string>;
  /** By default like Ctrl-C. */
  stop(signal?: NodeJS.Signals): Promise<string>;
  /** All output so far. */
  text(): string;
}

export function startImport(later: Servers['later'], ...args: readonly string[]): ImportProcess {
  const child = new ServerProcess(['import', ...args]);
  const ended = child.exited.then((code) => `${code} ${child.text.trim().split('\n').at(-1)}`);
  const stop = (signal: NodeJS.Signals = 'SIGINT'): Promise<string> => {
    child.signal(signal);
    return ended;
  };
  later(() => stop());
  return { ended, stop, text: () => child.text };
}
