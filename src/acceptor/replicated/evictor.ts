/**
 * `maxmemory` when there is a log. Replicas must give up the same keys at the same place in the log, and must never differ
 * in what they have room for. So the engine refuses nothing then; this node, before it proposes anything, looks at what
 * its shards hold and what it has under way:
 *
 *   past a shard's share    the node that leads asks the shard for victims, and proposes that they be given up
 *   past it, nothing to be
 *   given up, or too far    what needs more memory is refused until there is room (gate.ts), as by Redis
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

/** Victims of one shard in one go: some hundred microseconds' work for it. */
const MOST = 2048;
/** A go frees this part of the share more than it must, so that not every write is followed by one. */
const SPARE = 64;
/** As long as something can be given up, memory may go past the share by this part of it, and by no less than this. */
const SLACK = 4;
const SLACK_MIN = 8 * 1024 ** 2;

export interface EvictorOptions {
  readonly config: LiveConfig;
  readonly ports: readonly ShardPort[];
  readonly internal: InternalRequests;
  readonly lane: LogLane;
  readonly gate: Gate;
  /** This node leads, and has all that was acknowledged. */
  readonly leads: () => boolean;
  readonly fatal: (reason: string) => void;
}

export class Evictor {
  readonly #options: EvictorOptions;
  /** Shards that are being asked, or give up what they have named. */
  readonly #busy = new Set<number>();
  /** Shards that have named nothing when they were asked last. */
  readonly #barren = new Set<number>();
  readonly #unlisten: readonly (() => void)[];
  #isStopped = false;
  /** Rounds in which keys were given up, for tests and for whoever wonders. */
  rounds = 0;

  constructor(options: EvictorOptions) {
    this.#options = options;
    options.lane.onTurn = () => this.look();
    const again = () => queueMicrotask(() => this.review());
    const { config } = options;
    this.#unlisten = [config.on('maxmemory', again), config.on('maxmemory-policy', again)];
  }

  /** Whether keys are being given up. */
  get isBusy(): boolean {
    return this.#busy.size !== 0;
  }

  /** The log ends: the engine sees to it from now on. */
  stop(): void {
    this.#isStopped = true;
    for (const end of this.#unlisten) end();
  }

  /** Called often, turn or none: others write too, and what could not be given up may be by now. */
  review(): void {
    this.#barren.clear();
    this.look();
    const failures = this.#options.ports.reduce((sum, { engine }) => sum + (engine.exports.logFailures() >>> 0), 0);
    if (failures === 0) return;
    this.#options.fatal(
      'a command of the log has failed for want of memory: this node no longer has what others have. A shard of it ' +
        'is full, whatever maxmemory says',
    );
  }

  /** Looks whether there is room, and makes some. */
  look(): void {
    if (this.#isStopped) return;
    const { config, ports, lane, gate, leads } = this.#options;
    const share = shardShare(config.current);
    const evicts = config.current.maxmemoryPolicy !== 'noeviction';
    const slack = Math.max(share / SLACK, SLACK_MIN);
    const underWay = lane.unanswered / ports.length;
    let isFull = false;
    for (const { shard, engine } of ports) {
      // A snapshot's pieces lie beside the data.
      const used = engine.exports.usedBytes() - (engine.exports.snapshotBytes() >>> 0);
      const most = evicts && !this.#barren.has(shard) ? share + slack : share;
      isFull ||= used + underWay > most;
      if (evicts && used > share && leads()) this.#start(shard, used - share + share / SPARE);
    }
    if (isFull !== gate.isFull) gate.set({ isFull });
  }

  #start(shard: number, bytes: number): void {
    if (this.#busy.has(shard) || this.#barren.has(shard)) return;
    this.#busy.add(shard);
    void this.#round(shard, Math.ceil(bytes)).then((wasAny) => {
      this.#busy.delete(shard);
      if (!wasAny) this.#barren.add(shard);
      this.look();
    });
  }

  /** Gives up to so many bytes of a shard; false if nothing could be. */
  async #round(shard: number, bytes: number): Promise<boolean> {
    const { config, internal, lane } = this.#options;
    const asked = [Buffer.from(String(bytes)), Buffer.from(String(MOST))];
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
    // An error: the log does not take it now. None was there any more: somebody else has made room.
    return results.every(({ payload }) => payload[0] === 0x3a);
  }
}
