/** Which sources the acceptor compiles itself. It serves nobody meanwhile. */
import { Abort } from '../session/abort.js';

const SIZE_MAX = 64 * 1024;

/** The acceptor's `ScriptHost.beforeCompile`. */
export function checkSourceSize(size: number): void {
  if (size > SIZE_MAX) throw new Abort('long');
}
