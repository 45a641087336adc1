/** Suggests I/O threads in the server log, once, if they would relieve a main thread that has been saturated for long. */
import type { Environment } from '../../environment.js';
import { CROWD_MIN } from './pace.js';

/** The main thread is saturated if it works for this part of PERIOD_MS. */
const SATURATED = 0.9;
const PERIOD_MS = 30_000;

export interface AdviceOptions extends Pick<Environment, 'config' | 'log'> {
  /** What `io-threads auto` would choose here. */
  readonly threads: () => number;
  readonly clients: () => number;
  /** The milliseconds for which the event loop has worked and waited so far. */
  readonly loopTimes: () => { readonly active: number; readonly idle: number };
}

/** Returns a check to call periodically. */
export function adviseIoThreads({ config, log, threads, clients, loopTimes }: AdviceOptions): () => void {
  if (config.current.ioThreads !== 1) return () => {};
  let start = loopTimes();
  let hasAdvised = false;
  return () => {
    if (hasAdvised) return;
    const now = loopTimes();
    const active = now.active - start.active;
    const total = active + now.idle - start.idle;
    if (total < PERIOD_MS) return;
    start = now;
    hasAdvised = active >= SATURATED * total && clients() >= CROWD_MIN && threads() > 1;
    if (!hasAdvised) return;
    log.notice(`The main thread has been saturated for ${PERIOD_MS / 1000} s`, {
      action: `start with --io-threads ${threads()}, unless your programs rely on the order between their connections`,
    });
  };
}
