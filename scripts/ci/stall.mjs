/** Tells a run that hangs from one on a slow machine, whose reports go on growing. */
import { watch } from 'node:fs';

/** `signal` is aborted with a TimeoutError once no file in `folder` has changed for `ms`. */
export function watchForStall(folder, ms) {
  const stall = new AbortController();
  const timer = setTimeout(() => stall.abort(new DOMException('no progress', 'TimeoutError')), ms);
  const watcher = watch(folder, () => timer.refresh());
  return {
    signal: stall.signal,
    [Symbol.dispose]() {
      clearTimeout(timer);
      watcher.close();
    },
  };
}
