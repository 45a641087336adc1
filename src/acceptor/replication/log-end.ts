/**
 * The end of the log as the acceptor knows it: the last entry that it may build on, and on a single node the tail, where it
 * commits entries itself (consensus/tail.ts).
 */

import type { LaneMemory } from '../../rings/lane-memory.js';
import type { TailAppender } from '../../rings/log-tail.js';
import { MARK_SIZE, type Mark } from '../../rings/messages/commit.js';
import { ENTRY_KIND, LOG_BATCHES, readSections, writeEntryHead } from '../../rings/messages/log-entry.js';
import { stringMaxOf } from '../../rings/messages/string-max.js';
import { isEmpty } from '../../rings/ring.js';
import type { Environment } from '../environment.js';
import type { ShardPort } from '../shards/shard-port.js';

export interface LogEndOptions {
  readonly server: Pick<Environment, 'config' | 'now' | 'toWallClock'>;
  readonly ports: readonly ShardPort[];
  readonly lane: LaneMemory;
  readonly tail: TailAppender | undefined;
}

export class LogEnd {
  readonly #options: LogEndOptions;
  /** Undefined unless this node can commit alone. */
  readonly tail: TailAppender | undefined;
  /** The last entry that the acceptor has applied itself. The consensus thread learns of that later. */
  #index = 0;
  #timeMs = 0;

  constructor(options: LogEndOptions) {
    this.#options = options;
    this.tail = options.tail;
  }

  /** Whether the consensus thread has yet to take some proposals, which an entry of the acceptor must not overtake. */
  get hasProposals(): boolean {
    return !isEmpty(this.#options.lane.proposals);
  }

  noteApplied({ index, timeMs }: Mark): void {
    this.#index = index;
    this.#timeMs = timeMs;
  }

  /**
   * The index and time of the entry that would follow those in the commit rings. While the acceptor has the tail, that
   * is the log's next entry. Otherwise the log may have gone on meanwhile.
   */
  nextMark(stringMax: number): Required<Omit<Mark, 'position'>> {
    const { server, lane } = this.#options;
    const index = Math.max(this.#index, lane.appliedIndex) + 1;
    const now = server.now();
    const timeMs = Math.max(now, this.#timeMs, lane.appliedMs);
    const aheadMs = Math.fround(now - server.toWallClock(now));
    return { index, timeMs, aheadMs, databases: server.config.current.databases, stringMax };
  }

  /** Commits an entry at its mark. The tail must be taken. */
  append(data: Uint8Array, mark: Mark): boolean {
    const tail = this.tail as TailAppender;
    if (mark.index !== tail.index + 1 || !tail.append(data, mark.timeMs, mark.aheadMs)) return false;
    this.noteApplied(mark);
    return true;
  }

  /** Commits an entry of batches and puts them into the commit rings. Returns false if it must be proposed instead. */
  commitBatches(data: Uint8Array): boolean {
    const { tail } = this;
    if (data[ENTRY_KIND] !== LOG_BATCHES || tail?.tryTake() !== true) return false;
    const isCommitted = !this.hasProposals && this.#commitBatches(data);
    tail.giveBack();
    return isCommitted;
  }

  #commitBatches(data: Uint8Array): boolean {
    const { ports } = this.#options;
    const sections = readSections(data);
    for (const { shard, start, end } of sections) {
      if (!(ports[shard] as ShardPort).committed.hasRoom(MARK_SIZE + end - start)) return false;
    }
    const mark = this.nextMark(stringMaxOf(data));
    const { databases } = mark;
    writeEntryHead(data, {
      kind: LOG_BATCHES,
      timeMs: 0,
      sequence: 0,
      boot: 0n,
      origin: '',
      shards: ports.length,
      databases,
    });
    if (!this.append(data, mark)) return false;
    for (const { shard, start, end } of sections) (ports[shard] as ShardPort).committed.push(mark, data, start, end);
    return true;
  }
}
