/**
 * Enforces `maxmemory` when there is a log. Replicas must evict the same keys at the same log index and accept the
 * same writes, so the engine neither evicts nor refuses. Instead each node checks its shards' memory use, plus its
 * writes in flight, before it proposes more:
 *
 *   over the limit              the leader asks shards for victims and proposes their eviction
 *   over it by deleted data     every node has its shards free that first, and refuses nothing for it
 *   eviction or freeing lags    clients that write wait (turn/intake.ts)
 *   nothing can be evicted, or
 *   nobody does (patience.ts)   commands that need memory are refused, as in Redis (scheduling/gate.ts)
 *
 * There are three limits: the budget of all shards together, each shard's capacity, and a database's own. The last
 * affects only that database's keys and writers (acceptor/shards/database-limits.ts).
 *
 * Every member must fit what the leader keeps. So while one cannot compress hashes, the leader compresses no more of
 * them, and counts those that are compressed already at their plain size.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { evictionRank, RANK_TOLERANCE } from '../../../base/eviction-rank.js';
import { commandId } from '../../../config/commands/table.js';
import { evictsAnywhere, type LiveConfig, logBufferBytes, policyOf, shardCapacity } from '../../../config/index.js';
import { SHARDS_MAX } from '../../../engine/layout/placement.js';
import { INDEX_EXCESS_BYTES } from '../../../engine/layout/search.js';
import type { InternalRequests } from '../../internal/internal-requests.js';
import { parseReply } from '../../internal/parse-reply.js';
import type { Gate } from '../../scheduling/gate.js';
import type { DatabaseLimits } from '../../shards/database-limits.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { Intake } from '../../turn/intake.js';
import type { LogLane } from '../log-lane.js';
import { HeapGaps } from './heap-gaps.js';
import { Patience } from './patience.js';

const VICTIMS = commandId('_victims');
const EVICT = commandId('_evict');

/** Maximum victims per shard and round: a few hundred microseconds of work. */
const VICTIMS_MAX = 2048;
/**
 * A round frees more than it must, so that not every write triggers one: the least of 1/SPARE of the limit, SPARE_BYTES,
 * and SPARE_VICTIMS keys. The shard's clients wait while it evicts them and closes their gaps.
 */
const SPARE = 64;
const SPARE_BYTES = 512 * 1024;
const SPARE_VICTIMS = 256;
/** In place of a database: a round that takes victims from all that allow it. */
const ANY_DATABASE = -1;
/** A round whose victims are all locked waits this long. The next one asks for more, if more has been written. */
const LOCKED_WAIT_MS = 20;
/** While nobody evicts, evictable data may exceed a limit by 1/SLACK of it or SLACK_MIN per shard, whichever is more. */
const SLACK = 4;
const SLACK_MIN = 8 * 1024 ** 2;

export const slackOf = (limit: number, shards: number): number => Math.max(limit / SLACK, SLACK_MIN * shards);
const canFreeIn = ({ engine }: ShardPort): boolean => engine.exports.canFree() !== 0;
const hasGarbage = ({ engine }: ShardPort): boolean => engine.exports.hasGarbage() !== 0;
const roundId = (shard: number, database: number): number => database * SHARDS_MAX + shard;

/** How far admitted writes may take the data beyond `budget`. Writers wait from half of that on. */
export function overshootOf(budget: number): number {
  return Math.max(budget / 16, logBufferBytes(budget));
}

/** The slot locks of a partitioned cluster (coordinator/partition/locks), under which no key is evicted. */
export interface VictimLocks {
  isLocked(database: number, key: Uint8Array): boolean;
  /** Resolves when the key is free, or to undefined after `ms`. It stays free until the result is called. */
  reserve(database: number, key: Uint8Array, ms: number): Promise<(() => void) | undefined>;
}

export interface EvictorOptions {
  readonly config: LiveConfig;
  readonly ports: readonly ShardPort[];
  readonly internal: InternalRequests;
  readonly lane: LogLane;
  readonly gate: Gate;
  readonly limits: DatabaseLimits;
  readonly intake: Intake;
  /** Whether this node is the leader and has all acknowledged writes. */
  readonly leads: () => boolean;
  /** The bytes that all shards together may hold. */
  readonly budget: () => number;
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
  /** Called after each check, with the bytes of all shards, and whether writers must wait for memory to be freed. */
  readonly onChecked: (usedBytes: number, lags: boolean) => void;
}

export class Evictor {
  readonly #options: EvictorOptions;
  /** The eviction rounds in progress, by `roundId`. */
  readonly #busy = new Set<number>();
  /** Shards whose last round found no victims or failed. They get no other until the next review. */
  readonly #exhausted = new Set<number>();
  /** The same for the limits of databases, by `roundId`. */
  readonly #exhaustedLimits = new Set<number>();
  readonly #unlisten: readonly (() => void)[];
  readonly #gaps = new HeapGaps();
  #isStopped = false;
  #stopsIndexing = false;
  readonly #patience: Patience;
  /** By database, for those that have had a limit since the options last changed. */
  readonly #patienceIn = new Map<number, Patience>();
  #evicts: boolean;
  /** The bytes that the last round asked for, per victim. */
  #victimBytes = SPARE_BYTES;
  /** The data and the writes in flight at the last check, and whether there were any such writes. */
  #checkedBytes = 0;
  #hadUnanswered = true;
  /** A dry run is in progress. Its writes may be rolled back, so they must not cause evictions or close the gate. */
  isPaused = false;
  /** Set once this node has granted a slot lock. */
  locks: VictimLocks | undefined;
  /** The evictions that have been proposed, and not yet applied. */
  readonly proposed = new Set<Promise<unknown>>();
  /** Number of eviction rounds, for tests and diagnostics. */
  rounds = 0;

  constructor(options: EvictorOptions) {
    this.#options = options;
    const { config } = options;
    this.#patience = new Patience(options);
    this.#evicts = evictsAnywhere(config.current);
    const again = () =>
      queueMicrotask(() => {
        this.#evicts = evictsAnywhere(config.current);
        this.#releaseDatabases();
        this.review();
      });
    const names = ['maxmemory', 'maxmemory-policy', 'database-maxmemory', 'database-maxmemory-policy'] as const;
    this.#unlisten = names.map((name) => config.on(name, again));
  }

  /** Whether an eviction round is in progress. */
  get isBusy(): boolean {
    return this.#busy.size !== 0;
  }

  /** Called when the log is turned off. The engine then enforces `maxmemory` again. */
  stop(): void {
    this.#isStopped = true;
    this.#limitIndexing(false, 0);
    for (const end of this.#unlisten) end();
    this.#releaseDatabases();
  }

  #releaseDatabases(): void {
    for (const database of this.#patienceIn.keys()) this.#options.intake.pauseWritersIn(database, false);
    this.#patienceIn.clear();
    for (const limited of this.#options.limits.limited) limited.isStuck = false;
  }

  /** Called periodically, even without turns: other nodes write too, and keys may have become evictable. */
  review(): void {
    this.#exhausted.clear();
    this.#exhaustedLimits.clear();
    this.#gaps.review();
    this.check();
  }

  noteTurn(hasOnlyRead: boolean): void {
    if (!hasOnlyRead || !this.#isUnchanged()) this.check();
  }

  /** Whether the data has the size of the last check, and no writer waits for the next. */
  #isUnchanged(): boolean {
    const { ports, intake, gate, lane } = this.#options;
    let total = lane.unanswered;
    for (const port of ports) total += dataBytes(port);
    return total === this.#checkedBytes && !this.#hadUnanswered && !intake.pausesAnyWriters && !gate.isFull;
  }

  /** Checks memory use, starts eviction where needed, and updates the gate. */
  check(): void {
    if (this.#isStopped || this.isPaused) return;
    const { config, ports, lane, gate, leads } = this.#options;
    const budget = this.#options.budget();
    let total = 0;
    let live = 0;
    let snapshots = 0;
    let isFull = false;
    let shardExcess = 0;
    for (const port of ports) {
      const { exports } = port.engine;
      total += dataBytes(port);
      live += exports.liveBytes();
      snapshots += exports.snapshotBytes() >>> 0;
      const excess = this.#checkShard(port);
      if (excess === 'full') isFull = true;
      else shardExcess = Math.max(shardExcess, excess);
    }
    this.#checkedBytes = total + lane.unanswered;
    this.#hadUnanswered = lane.unanswered !== 0;
    const mayStart = this.#evicts && this.#exhausted.size < ports.length && leads();
    const overshoot = overshootOf(budget);
    const target = budget - (mayStart ? this.#gaps.toFree(ports, budget, overshoot / 2) : 0);
    // Bytes that a database must evict for its own limit are subtracted, so that other databases lose no keys for them.
    const over = total - this.#checkDatabases() - target;
    if (mayStart && over > 0) this.#spread(over + this.#spareOf(budget));
    else if (total > budget) for (const port of ports) this.#freeGarbage(port);
    // A snapshot has an overshoot of its own, or what the operator has given it.
    const ofSnapshots = Math.max(0, snapshots - Math.max(overshoot, config.current.snapshotMemory));
    const isOutOfRoom = this.#isOutOfRoom(live, budget);
    this.#limitIndexing(isOutOfRoom, live - budget);
    const data = isOutOfRoom ? Math.min(total, budget) : total;
    const excess = Math.max(shardExcess, data + ofSnapshots - target - overshoot / 2);
    const beyondSlack = data - budget - slackOf(budget, ports.length);
    const verdict = this.#patience.judge(excess, beyondSlack);
    // The intake only guesses who writes, so waiting alone does not protect the machine's memory.
    isFull ||= isOutOfRoom || verdict === 'refuse' || (beyondSlack > 0 && total > config.machineBudget);
    if (isFull !== gate.isFull) gate.set({ isFull });
    this.#options.onChecked(total, verdict === 'wait');
  }

  /** Keeps a shard within its capacity. Returns the bytes that writers have to wait for, unless they must be refused. */
  #checkShard(port: ShardPort): number | 'full' {
    const { config, lane, leads } = this.#options;
    const { exports } = port.engine;
    const capacity = capacityOf(port, config);
    const used = neededBytes(port);
    // All writes in flight may be for this shard.
    const room = capacity - lane.unanswered;
    if (used <= room) return 0;
    if (this.#evicts && used > capacity && leads()) this.#start(port, used - capacity + this.#spareOf(capacity));
    else this.#freeGarbage(port);
    const willFit = this.#evicts ? canFreeIn(port) : Math.max(exports.liveBytes(), exports.unsharedBytes()) <= room;
    // Writers cannot wait for eviction beyond the slack: that and the capacity take nearly all of a shard's 4 GiB.
    return willFit && used <= room + capacity / SLACK ? used - capacity - overshootOf(capacity) / 2 : 'full';
  }

  /** Search indexes grow outside the log, so the gate does not stop them. */
  #limitIndexing(isOutOfRoom: boolean, excess: number): void {
    const { ports } = this.#options;
    const stops = isOutOfRoom && excess > INDEX_EXCESS_BYTES * ports.length;
    if (stops === this.#stopsIndexing) return;
    this.#stopsIndexing = stops;
    for (const { engine } of ports) engine.exports.stopIndexing(stops);
  }

  #spareOf(limit: number): number {
    return Math.min(
      limit / SPARE,
      Math.min(SPARE_BYTES, SPARE_VICTIMS * this.#victimBytes) * this.#options.ports.length,
    );
  }

  /** Whether the budget is spent, and eviction cannot change that. */
  #isOutOfRoom(live: number, budget: number): boolean {
    const { ports, lane } = this.#options;
    if (!this.#evicts) return live + lane.unanswered > budget;
    // Writes in flight do not count here, because their keys may be evictable.
    if (live <= budget || ports.some(canFreeIn)) return false;
    // A shard's thread may have freed the last of its garbage since `live` was read.
    return ports.reduce((sum, port) => sum + dataBytes(port), 0) > budget;
  }

  /** Starts eviction in the databases over their own limits. Returns the bytes that they have to evict. */
  #checkDatabases(): number {
    const { limits, ports, intake, leads } = this.#options;
    limits.review();
    let excessOfAll = 0;
    for (const limited of limits.limited) {
      const { database, limit, excess, excesses, over } = limited;
      for (const port of ports) {
        const bytes = excesses[port.shard] as number;
        if (bytes > 0 && leads()) this.#start(port, bytes + this.#spareOf(limit) / ports.length, database);
      }
      const patience = this.#patienceIn.getOrInsertComputed(database, () => new Patience(this.#options));
      const beyondSlack = excess > 0 ? over - slackOf(limit, ports.length) : 0;
      const verdict = patience.judge(excess - overshootOf(limit) / 2, beyondSlack);
      limited.isStuck = verdict === 'refuse';
      intake.pauseWritersIn(database, verdict === 'wait');
      excessOfAll += Math.max(0, excess);
    }
    return excessOfAll;
  }

  /** Divides the eviction of `bytes` among the shards of the highest ranks. */
  #spread(bytes: number): void {
    const donors = this.#donors();
    const ranks = donors.reduce((sum, port) => sum + this.#rank(port), 0);
    for (const port of donors) {
      // Evicting lowers a shard's rank. Beyond this amount it may be the turn of others.
      const most = dataBytes(port) / RANK_TOLERANCE;
      this.#start(port, Math.min(most, (bytes * this.#rank(port)) / Math.max(1, ranks)));
    }
  }

  #donors(): ShardPort[] {
    const able = this.#options.ports.filter(({ shard }) => !this.#exhausted.has(shard));
    const top = Math.max(...able.map((port) => this.#rank(port)));
    return able.filter((port) => this.#rank(port) * RANK_TOLERANCE >= top);
  }

  #rank(port: ShardPort): number {
    const { config, ports } = this.#options;
    const evenShare = config.memoryBudget / ports.length;
    return evictionRank(dataBytes(port), evenShare, port.engine.exports.victimIdleSeconds());
  }

  /** A round without victims. By itself, a shard keeps its garbage while it is busy, and flushed keys during a snapshot. */
  #freeGarbage(port: ShardPort): void {
    if (hasGarbage(port)) this.#start(port, 0);
  }

  #start(port: ShardPort, bytes: number, database = ANY_DATABASE): void {
    const id = roundId(port.shard, database);
    const exhausted = database === ANY_DATABASE ? this.#exhausted : this.#exhaustedLimits;
    const entry = database === ANY_DATABASE ? port.shard : id;
    if (this.#busy.has(id) || exhausted.has(entry)) return;
    this.#busy.add(id);
    void this.#round(port, Math.ceil(bytes), database).then((wasAny) => {
      this.#busy.delete(id);
      if (!wasAny) exhausted.add(entry);
      this.check();
    });
  }

  /** Evicts up to `bytes` from a shard. Returns false if there were no victims or the proposal failed. */
  async #round(port: ShardPort, bytes: number, from: number): Promise<boolean> {
    const { shard } = port;
    const { config, internal, lane } = this.#options;
    const asked = [bytes, VICTIMS_MAX, from].map((number) => Buffer.from(String(number)));
    // The caller may be in a turn, where no shard may be run. Rounds that free only garbage must not starve clients either.
    await nextTurn();
    if (this.#isStopped) return false;
    const reply = parseReply((await internal.call(shard, VICTIMS, asked, { direct: true })).payload);
    // The shard has freed garbage instead.
    if (reply === 0 || (bytes === 0 && Array.isArray(reply))) return true;
    if (!Array.isArray(reply) || reply.length === 0) return false;
    // Listing the victims has updated the shard's rank. They stay if other shards have much older ones.
    const isForBudget = from === ANY_DATABASE && neededBytes(port) <= capacityOf(port, config);
    if (isForBudget && !this.#donors().includes(port)) return true;
    let byDatabase = this.#unlocked(reply);
    if (byDatabase.size === 0) {
      const end = await this.locks?.reserve(reply[0] as number, reply[1] as Buffer, LOCKED_WAIT_MS);
      if (end === undefined) return true;
      byDatabase = this.#unlocked(reply);
      // The proposal below comes first.
      queueMicrotask(end);
    }
    // CONFIG SET may have come in between.
    for (const database of byDatabase.keys())
      if (policyOf(config.current, database) === 'noeviction') byDatabase.delete(database);
    this.rounds++;
    this.#victimBytes = bytes / (reply.length / 2);
    const onlyVolatile = (database: number) =>
      Buffer.from(policyOf(config.current, database).startsWith('volatile') ? '1' : '0');
    const applied = Promise.all(
      [...byDatabase].map(([database, keys]) =>
        internal.callThroughLog(shard, EVICT, [onlyVolatile(database), ...keys], { database }, (batch) =>
          lane.proposeOwn([{ shard, bytes: batch }], false),
        ),
      ),
    );
    this.proposed.add(applied);
    const results = await applied.finally(() => this.proposed.delete(applied));
    // An error means that the log refused. Any integer is success: with 0, the keys were already gone.
    return results.every(({ payload }) => payload[0] === 0x3a);
  }

  /** The keys by database. `victims` are pairs of a database and a key. */
  #unlocked(victims: readonly unknown[]): Map<number, Buffer[]> {
    const byDatabase = new Map<number, Buffer[]>();
    for (let i = 0; i < victims.length; i += 2) {
      const [database, key] = [victims[i] as number, victims[i + 1] as Buffer];
      if (this.locks?.isLocked(database, key) !== true) byDatabase.getOrInsert(database, []).push(key);
    }
    return byDatabase;
  }
}

/** The data that a shard may keep. That is less than its addresses allow once the system refuses more memory. */
function capacityOf({ engine }: ShardPort, config: LiveConfig): number {
  return Math.min(shardCapacity(config.current), engine.exports.committedCapacity());
}

/** Snapshot buffers do not count as data. */
export function dataBytes({ engine: { exports } }: ShardPort): number {
  return exports.usedBytes() - (exports.snapshotBytes() >>> 0);
}

/** What a shard must be able to hold. The values that COPY has shared are separate after an edit, or in a snapshot. */
export function neededBytes(port: ShardPort): number {
  return Math.max(dataBytes(port), port.engine.exports.unsharedBytes());
}
