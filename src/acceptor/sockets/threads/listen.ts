/** The loop in which the acceptor and the I/O threads wait for each other's records. */
import type { Doorbell } from '../../../rings/doorbell.js';

export interface Reader {
  hasMore(): boolean;
  read(): void;
  /** Called when the iteration of a `read` ends. If it returns true, the next `read` follows without a doorbell. */
  linger?(): boolean;
}

/**
 * Calls `read` whenever there are records, once per iteration of the event loop at most. Returns a function that stops
 * that. The wait does not keep the event loop alive.
 */
export function listen(bell: Doorbell, reader: Reader): () => void {
  let isStopped = false;
  const wait = (): void => {
    if (!isStopped && reader.linger?.() !== true && !reader.hasMore()) {
      bell.announce();
      if (!reader.hasMore()) {
        bell.waitAsync(round);
        return;
      }
      bell.cancel();
    }
    round();
  };
  const round = (): void => {
    if (isStopped) return;
    reader.read();
    // Staying awake until the end of the iteration spares the other side a wake-up for what it sends meanwhile.
    setImmediate(wait);
  };
  wait();
  return () => {
    isStopped = true;
    bell.ring();
  };
}
