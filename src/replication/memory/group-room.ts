/**
 * What the shards of a group's members can still take. Every member applies every write, and one with fewer
 * shards, or with long reads under way, is full sooner than this node.
 */

import type { ShardPort } from '../../acceptor/shards/shard-port.js';
import { SHARD_MAX_BYTES } from '../../config/index.js';
import { MIB, PAGE } from '../../engine/layout/memory.js';
import type { PeerQuestions } from '../peers/peer-questions.js';
import { dataBytes, neededBytes } from './evictor.js';

/** Bytes of each shard that never count as room, for ordinary writes in flight. */
const MARGIN = 64 * MIB;
/**
 * The topic under which nodes ask each other. The answer is the numbers of a Report, in decimal and separated by
 * spaces.
 */
const ROOM = 'room';
/** Less data than this fits any member, so nobody is asked unless a write is large. */
const ASKED_FROM = 256 * MIB;
/** The members are asked again after this time, or this much growth. */
const AGAIN_MS = 1000;
const AGAIN_BYTES = 16 * MIB;

/** A node's memory, in bytes. */
interface Report {
  readonly shards: number;
  /** The data of all shards, and of the fullest. */
  readonly total: number;
  readonly fullest: number;
  /** What every shard can still take, and how much of that in one piece. */
  readonly room: number;
  readonly run: number;
}

export interface GroupRoomOptions {
  readonly peers: PeerQuestions;
  readonly ports: readonly ShardPort[];
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
}

export class GroupRoom {
  readonly #options: GroupRoomOptions;
  #reports: readonly Report[] = [];
  #isAsking = false;
  #askedAt = Number.NEGATIVE_INFINITY;
  #askedTotal = 0;
  /** The bytes of this node's data. */
  #total = 0;

  constructor(options: GroupRoomOptions) {
    this.#options = options;
    options.peers.answer(ROOM, () => {
      const sizes = options.ports.map(dataBytes);
      const total = sizes.reduce((sum, size) => sum + size, 0);
      return Buffer.from([sizes.length, total, Math.max(...sizes), this.#ownRoom, this.#ownRun].join(' '));
    });
  }

  /** The bytes that every shard can take. */
  get room(): number {
    return Math.min(this.#ownRoom, this.#least('room'));
  }

  /** The longest string that every shard can take. Values stay in place, so their gaps may all be shorter. */
  get longestRun(): number {
    return Math.min(this.#ownRun, this.#least('run'));
  }

  get #ownRoom(): number {
    let bytes = 0;
    for (const port of this.#options.ports)
      bytes = Math.max(bytes, port.engine.exports.usedPages() * PAGE, neededBytes(port));
    return SHARD_MAX_BYTES - MARGIN - bytes;
  }

  get #ownRun(): number {
    let pages = Number.POSITIVE_INFINITY;
    for (const { engine } of this.#options.ports) pages = Math.min(pages, engine.exports.longestFreeRun());
    return pages * PAGE;
  }

  /** Call with this node's data when that may have changed. */
  review(total: number): void {
    this.#total = total;
    if (this.#isAsking || (total < ASKED_FROM && this.#reports.length === 0)) return;
    const isOld = this.#options.elapsed() - this.#askedAt >= AGAIN_MS;
    if (isOld && total < ASKED_FROM) this.#reports = [];
    else if (isOld || total - this.#askedTotal >= AGAIN_BYTES) void this.ask();
  }

  /** Resolves when all members that can be reached have answered. */
  async ask(): Promise<void> {
    this.#isAsking = true;
    this.#askedAt = this.#options.elapsed();
    this.#askedTotal = this.#total;
    const answers = await this.#options.peers.ask(ROOM, new Uint8Array(0));
    this.#reports = answers.flatMap(readReport);
    this.#isAsking = false;
  }

  /**
   * The smallest such value among the other members. Data that has grown since a member's report is subtracted, as if
   * it were spread evenly over that member's shards.
   */
  #least(what: 'room' | 'run'): number {
    let least = Number.POSITIVE_INFINITY;
    for (const report of this.#reports)
      least = Math.min(least, report[what] - Math.max(0, this.#total - report.total) / report.shards);
    return Math.max(0, least);
  }

  /** How much data fills a shard of `capacity` on a member with fewer shards than this node. */
  budget(capacity: number): number {
    let least = Number.POSITIVE_INFINITY;
    for (const report of this.#reports) {
      const filling = report.total + (capacity - report.fullest) * report.shards;
      if (report.shards < this.#options.ports.length) least = Math.min(least, Math.max(capacity, filling));
    }
    return least;
  }
}

/** Empty for a node that does not know the question. */
function readReport(answer: Uint8Array): Report[] {
  const numbers = Buffer.from(answer).toString().split(' ').map(Number);
  if (numbers.length < 5 || !numbers.every(Number.isFinite)) return [];
  const [shards, total, fullest, room, run] = numbers as [number, number, number, number, number];
  return shards < 1 ? [] : [{ shards, total, fullest, room, run }];
}
