/**
 * What the shards and machines of a group's members can still take. Every member applies every write, and one with less
 * memory, fewer shards, or long reads under way is full sooner than this node.
 */

import { type LiveConfig, SHARD_MAX_BYTES } from '../../../config/index.js';
import { MIB, PAGE } from '../../../engine/layout/memory.js';
import type { Gate } from '../../scheduling/gate.js';
import type { ShardPort } from '../../shards/shard-port.js';
import type { PeerQuestions } from '../peers/peer-questions.js';
import { dataBytes, neededBytes, overshootOf, slackOf } from './evictor.js';

/** Bytes of each shard that never count as room, for ordinary writes in flight. */
const MARGIN = 64 * MIB;
/**
 * The topic under which nodes ask each other. The answer is the numbers of a Report, in decimal and separated by
 * spaces.
 */
const ROOM = 'room';
/** Less data than this fits any member's shards, so they are not watched. */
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
  /** Bytes that every shard can still take: in total, and as one contiguous block. */
  readonly room: number;
  readonly run: number;
  /** The data that its machine can keep. */
  readonly limit: number;
}

export interface GroupRoomOptions {
  readonly peers: PeerQuestions;
  readonly config: LiveConfig;
  readonly gate: Gate;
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
  /** The other members that are connected, and the last such list of which all have answered. */
  #members: readonly string[] = [];
  #answered = this.#members;
  /** The least `limit` among them. Unlike the rest of a report, it stays valid while there is little data. */
  #leastLimit = Number.POSITIVE_INFINITY;

  constructor(options: GroupRoomOptions) {
    this.#options = options;
    options.peers.answer(ROOM, () => {
      // A node that is too small applies no more writes, so its memory must not limit the group.
      if (options.gate.isTooSmall) return new Uint8Array(0);
      const sizes = options.ports.map(dataBytes);
      const total = sizes.reduce((sum, size) => sum + size, 0);
      const numbers = [sizes.length, total, Math.max(...sizes), this.#ownRoom, this.#ownRun, this.#ownLimit];
      return Buffer.from(numbers.join(' '));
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

  /** The data that every machine can keep, with room for an overshoot. */
  get machineLimit(): number {
    return Math.min(this.#ownLimit, this.#leastLimit);
  }

  /** A `maxmemory` beyond the machine's memory counts as available. */
  get #ownLimit(): number {
    const { memoryBudget, machineBudget } = this.#options.config;
    return Math.max(memoryBudget, machineBudget - overshootOf(machineBudget));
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

  /** Takes the other members that are connected. A member that reconnects may be on a different machine. */
  noteMembers(ids: readonly string[]): void {
    if (ids.join() === this.#members.join()) return;
    this.#members = ids;
    void this.ask();
  }

  /** Call with this node's data when that may have changed. */
  review(total: number): void {
    this.#total = total;
    const watches = total >= Math.min(ASKED_FROM, this.#leastLimit / 2) || this.#answered !== this.#members;
    if (this.#isAsking || (!watches && this.#reports.length === 0)) return;
    const isOld = this.#options.elapsed() - this.#askedAt >= AGAIN_MS;
    if (isOld && !watches) this.#reports = [];
    else if (isOld || total - this.#askedTotal >= AGAIN_BYTES) void this.ask();
  }

  /** Resolves when all members that can be reached have answered. */
  async ask(): Promise<void> {
    this.#isAsking = true;
    this.#askedAt = this.#options.elapsed();
    this.#askedTotal = this.#total;
    const members = this.#members;
    const answers = await this.#options.peers.ask(ROOM, new Uint8Array(0));
    this.#reports = answers.flatMap(readReport);
    this.#isAsking = false;
    // A member that joins with far too little memory must not cost the others their data.
    const able = this.#reports.filter(({ limit, shards }) => this.#total <= limit + slackOf(limit, shards));
    const least = Math.min(...able.map(({ limit }) => limit));
    const haveAllAnswered = members === this.#members && answers.length >= members.length;
    if (haveAllAnswered) this.#answered = members;
    this.#leastLimit = haveAllAnswered ? least : Math.min(least, this.#leastLimit);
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

  /** How much data fills another member's machine, or a shard of `capacity` on one with fewer shards than this node. */
  budget(capacity: number): number {
    let least = this.#leastLimit;
    for (const report of this.#reports) {
      const filling = report.total + (capacity - report.fullest) * report.shards;
      if (report.shards < this.#options.ports.length) least = Math.min(least, Math.max(capacity, filling));
    }
    return least;
  }
}

/** Empty for a node that does not know the question, or has halted. */
function readReport(answer: Uint8Array): Report[] {
  const numbers = Buffer.from(answer).toString().split(' ').map(Number);
  if (numbers.length < 5 || !numbers.every(Number.isFinite)) return [];
  const [shards, total, fullest, room, run] = numbers as [number, number, number, number, number];
  return shards < 1 ? [] : [{ shards, total, fullest, room, run, limit: numbers[5] as number }];
}
