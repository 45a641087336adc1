/**
 * Enforces `maxmemory` when there is a log. Replicas must evict the same keys at the same log index and accept the
 * same writes, so the engine neither evicts nor refuses. Instead each node checks its shards' memory use, plus its
 * writes in flight, before it proposes more:
 *
 *   over a shard's share    the leader asks the shard for victims and proposes their eviction
 *   far over it, or over
 *   with nothing to evict   commands that need memory are refused, as in Redis (scheduling/gate.ts)
 */
import { commandId } from '../../commands/table.js';
import { type LiveConfig, shardShare } from '../../config/index.js';
import type { InternalRequests } from '../internal/internal-requests.js';
import { parseReply } from '../internal/parse-reply.js';
import type { Gate } from '../scheduling/gate.js';
import type { ShardPort } from '../shards/shard-port.js';
import type { LogLane } from './log-lane.js';

const VICTIMS = commandId('_victims');
const EVICT = commandId('_evict');

/** Maximum victims per shard and round: a few hundred microseconds of work. */
const VICTIMS_MAX = 2048;
/** A round frees an extra 1/SPARE of the share, so that not every write triggers one. */
const SPARE = 64;
/** While keys can be evicted, use may exceed the share by 1/SLACK of it or by SLACK_MIN, whichever is more. */
const SLACK = 4;
const SLACK_MIN = 8 * 1024 ** 2;

export interface EvictorOptions {
  readonly config: LiveConfig;
  readonly ports: readonly ShardPort[];
  readonly internal: InternalRequests;
  readonly lane: LogLane;
  readonly gate: Gate;
  /** Whether this node is the leader and has all acknowledged writes. */
  readonly leads: () => boolean;
  readonly fatal: (reason: string) => void;
}

export class Evictor {
  readonly #options: EvictorOptions;
  /** Shards with an eviction round in progress. */
  readonly #busy = new Set<number>();
  /** Shards whose last round found no victims or failed. */
  readonly #exhausted = new Set<number>();
  readonly #unlisten: readonly (() => void)[];
  #isStopped = false;
  /** Number of eviction rounds, for tests and diagnostics. */
  rounds = 0;

  constructor(options: EvictorOptions) {
    this.#options = options;
    options.lane.onTurn = () => this.check();
    const again = () => queueMicrotask(() => this.review());
    const { config } = options;
    this.#unlisten = [config.on('maxmemory', again), config.on('maxmemory-policy', again)];
  }

  /** Whether an eviction round is in progress. */
  get isBusy(): boolean {
    return this.#busy.size !== 0;
  }

  /** Called when the log is turned off. The engine then enforces `maxmemory` again. */
  stop(): void {
    this.#isStopped = true;
    for (const end of this.#unlisten) end();
  }

  /** Called periodically, even without turns: other nodes write too, and keys may have become evictable. */
  review(): void {
    this.#exhausted.clear();
    this.check();
    const failures = this.#options.ports.reduce((sum, { engine }) => sum + (engine.exports.logFailures() >>> 0), 0);
    if (failures === 0) return;
    this.#options.fatal(
      'a command of the log has failed for want of memory: this node no longer has what others have. A shard of it ' +
        'is full, whatever maxmemory says',
    );
  }

  /** Checks memory use, starts eviction where needed, and updates the gate. */
  check(): void {
    if (this.#isStopped) return;
    const { config, ports, lane, gate, leads } = this.#options;
    const share = shardShare(config.current);
    const evicts = config.current.maxmemoryPolicy !== 'noeviction';
    const slack = Math.max(share / SLACK, SLACK_MIN);
    const inFlight = lane.unanswered / ports.length;
    let isFull = false;
    for (const { shard, engine } of ports) {
      // Snapshot buffers do not count as data.
      const used = engine.exports.usedBytes() - (engine.exports.snapshotBytes() >>> 0);
      const limit = evicts && !this.#exhausted.has(shard) ? share + slack : share;
      isFull ||= used + inFlight > limit;
      if (evicts && used > share && leads()) this.#start(shard, used - share + share / SPARE);
    }
    if (isFull !== gate.isFull) gate.set({ isFull });
  }

  #start(shard: number, bytes: number): void {
    if (this.#busy.has(shard) || this.#exhausted.has(shard)) return;
    this.#busy.add(shard);
    void this.#round(shard, Math.ceil(bytes)).then((wasAny) => {
      this.#busy.delete(shard);
      if (!wasAny) this.#exhausted.add(shard);
      this.check();
    });
  }

  /** Evicts up to `bytes` from a shard. Returns false if there were no victims or the proposal failed. */
  async #round(shard: number, bytes: number): Promise<boolean> {
    const { config, internal, lane } = this.#options;
    const asked = [Buffer.from(String(bytes)), Buffer.from(String(VICTIMS_MAX))];
    const reply = parseReply((await internal.call(shard, VICTIMS, asked)).payload);
    if (!Array.isArray(reply) || reply.length === 0) return false;
    const byDatabase = new Map<number, Buffer[]>();
    for (let i = 0; i < reply.length; i += 2) {
      const database = Number(reply[i]);
      const keys = byDatabase.get(database) ?? [];
      byDatabase.set(database, keys);
      keys.push(reply[i + 1] as Buffer);
    }
    this.rounds++;
    const onlyVolatile = Buffer.from(config.current.maxmemoryPolicy.startsWith('volatile') ? '1' : '0');
    const results = await Promise.all(
      [...byDatabase].map(([database, keys]) =>
        internal.callThroughLog(shard, EVICT, [onlyVolatile, ...keys], database, (batch) =>
          lane.proposeOwn(shard, batch),
        ),
      ),
    );
    // An error means that the log refused. Any integer is success: with 0, the keys were already gone.
    return results.every(({ payload }) => payload[0] === 0x3a);
  }
}
