/** flush_all: empties database 0, immediately or after a delay. A new request replaces a pending one. */

import { type Answer, Pieces } from '../../../acceptor/clients/handler.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { TIMER_MAX_MS } from '../../../base/timer.js';
import { type Command, commandById, commandId } from '../../../config/commands/table.js';
import { hasLog } from '../../../config/index.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { MC_RELATIVE_MAX } from '../../../engine/layout/memcached.js';
import { Failure } from '../../../rings/messages/value.js';
import { flushKeys } from '../../partition/everywhere/keyspace.js';
import { binsOfDatabase } from '../../partition/protocol/map.js';
import { errorAmong } from '../../request/replies.js';
import type { SearchParts } from '../../search/indexes.js';
import type { ClusterParts } from '../../topology/parts.js';

type Parts = Environment & RequestParts & SchedulingParts & ClusterParts & PersistenceParts & SearchParts;

const FLUSHDB = commandById(commandId('flushdb')) as Command;
const DATABASE = 0;
const SCOPE = { database: DATABASE, bins: binsOfDatabase(DATABASE) };
const NO_DELAY = 'ERR flush_all takes no delay here: the keys would outlive a restart, and the delay would not';

export class Flusher {
  readonly #server: Parts;
  #timer: NodeJS.Timeout | undefined;
  /** The deadline on the clock of `waitTime`. */
  #due = 0;
  /** Number of flush requests. */
  calls = 0;

  constructor(server: Parts) {
    this.#server = server;
  }

  /** `seconds` is a memcached expiry time; zero or less flushes immediately. Resolves to a RESP error on failure. */
  async flush(connection: Connection, seconds: number): Promise<string | undefined> {
    this.calls++;
    const { now, toWallClock, waitTime, groups, gate, config } = this.#server;
    const refusal = gate.refusal(FLUSHDB);
    if (refusal !== undefined) return refusal;
    const delayMs = seconds * 1000 - (seconds > MC_RELATIVE_MAX ? toWallClock(now()) : 0);
    if (delayMs > 0 && (hasLog(config.current) || config.current.save.length !== 0)) return NO_DELAY;
    // Each group's part waits for slot locks, so their holders must not wait for this request.
    connection.command.setDiverted(groups.isPartitioned);
    this.cancel();
    if (delayMs <= 0) return this.#empty();
    this.#due = waitTime() + delayMs;
    this.#wait();
    return undefined;
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  /** Call when the clock has been moved. */
  checkTimeout(): void {
    if (this.#timer !== undefined) this.#wait();
  }

  #wait(): void {
    this.cancel();
    const left = this.#due - this.#server.waitTime();
    if (left <= 0) void this.#emptyDelayed();
    else this.#timer = setTimeout(() => this.#wait(), Math.min(left, TIMER_MAX_MS)).unref();
  }

  /** The client already has its reply, so a failure can only go to the server log. */
  async #emptyDelayed(): Promise<void> {
    const error = await this.#empty().catch(String);
    if (error !== undefined)
      this.#server.log.warning('a delayed flush_all failed', { error, action: 'send flush_all again' });
  }

  async #empty(): Promise<string | undefined> {
    const { groups, everywhere } = this.#server;
    if (groups.isPartitioned) return flushKeys(everywhere, SCOPE, ['flushdb']).then(() => undefined, errorOf);
    const error = await this.#server.longChanges.make(() => this.#emptyNow());
    await this.#server.saves.afterFlush();
    return error;
  }

  async #emptyNow(): Promise<string | undefined> {
    const { internal, locks, ports, replication, indexes } = this.#server;
    const log = replication();
    const options = { database: DATABASE, protocol: PROTOCOL_RESP2 };
    if (log !== undefined) return errorOf(await log.run(FLUSHDB, [], options));
    const results = await locks.betweenWrites(() =>
      Promise.all(ports.map(({ shard }) => internal.call(shard, FLUSHDB.id, [], options))),
    );
    const error = errorAmong(results);
    if (error === undefined) await indexes.flush();
    return errorOf(error);
  }
}

/** The log reports an error as a Failure, and a shard as an encoded reply. */
function errorOf(answer: Answer | undefined): string | undefined {
  if (answer instanceof Failure) return answer.text;
  return answer instanceof Pieces ? /^-(.*)/.exec(answer.pieces.join(''))?.[1] : undefined;
}
