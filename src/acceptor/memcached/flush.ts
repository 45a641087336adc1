/** flush_all: empties database 0, immediately or after a delay. A new request replaces a pending one. */

import { TIMER_MAX_MS } from '../../base/timer.js';
import { type Command, commandById, commandId } from '../../commands/table.js';
import { PROTOCOL_RESP2 } from '../../engine/layout/batch.js';
import type { ClusterParts } from '../cluster/parts.js';
import type { Environment } from '../environment.js';
import type { RequestParts } from '../internal/parts.js';
import type { PersistenceParts } from '../persistence.js';
import type { SchedulingParts } from '../scheduling/parts.js';

type Parts = Environment & RequestParts & SchedulingParts & ClusterParts & PersistenceParts;

const FLUSHDB = commandId('flushdb');
const DATABASE = 0;
/** Larger values are Unix timestamps. */
const RELATIVE_MAX_SECONDS = 30 * 24 * 3600;

export class Flusher {
  readonly #server: Parts;
  #timer: NodeJS.Timeout | undefined;
  /** The deadline on the monotonic clock. */
  #due = 0;
  /** Number of flush requests. */
  calls = 0;

  constructor(server: Parts) {
    this.#server = server;
  }

  /** `seconds` has the format of a memcached expiry time. Zero or less flushes immediately. */
  async flush(seconds: number): Promise<void> {
    this.calls++;
    this.cancel();
    if (seconds <= 0) {
      await this.#empty();
      return;
    }
    const { now, toWallClock, elapsed } = this.#server;
    const ms = seconds * 1000;
    this.#due = elapsed() + (seconds > RELATIVE_MAX_SECONDS ? ms - toWallClock(now()) : ms);
    this.#wait();
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #wait(): void {
    const left = this.#due - this.#server.elapsed();
    if (left <= 0) void this.#empty();
    else this.#timer = setTimeout(() => this.#wait(), Math.min(left, TIMER_MAX_MS)).unref();
  }

  async #empty(): Promise<void> {
    await this.#server.longChanges.make(() => this.#emptyNow());
    if (this.#server.replication() === undefined) await this.#server.saves.emptied();
  }

  async #emptyNow(): Promise<void> {
    const { internal, ports, replication } = this.#server;
    const log = replication();
    if (log !== undefined) {
      await log.run(commandById(FLUSHDB) as Command, [], { database: DATABASE, protocol: PROTOCOL_RESP2 });
      return;
    }
    await Promise.all(ports.map(({ shard }) => internal.call(shard, FLUSHDB, [], { database: DATABASE })));
  }
}
