/** Ages are measured by the server's clock, so that the application's machines need not agree on the time. */
import { performance } from 'node:perf_hooks';
import type { Sender } from '../../embed/cache-reads.js';

/** The clock of Next.js, in milliseconds. It is monotonic, and so drifts away from `Date.now()`. */
export const localNow = (): number => performance.timeOrigin + performance.now();

export class ServerClock {
  /** The server's time minus the local one. */
  offset = 0;

  now(): number {
    return localNow() + this.offset;
  }

  /** Moves the offset only as far as the reply of TIME demands, so that a slow reply does not disturb it. */
  async adjust(server: Sender): Promise<void> {
    const before = localNow();
    const [seconds, micros] = (await server.send(['TIME'])) as [string, string];
    const time = Number(seconds) * 1000 + Number(micros) / 1000;
    this.offset = Math.min(Math.max(this.offset, time - localNow()), time + 1 - before);
  }
}
