/**
 * The acceptor's end of the proposal ring, which carries log entries and read index requests in order.
 *
 * Next: the consensus thread (consensus/driver.ts).
 */

import { Doorbell } from '../../rings/doorbell.js';
import type { LaneMemory } from '../../rings/lane-memory.js';
import type { ToConsensus } from '../../rings/messages/consensus.js';
import { EntryWriter } from '../../rings/messages/entry-writer.js';
import {
  PROPOSAL_BYTES,
  PROPOSAL_ENTRY,
  PROPOSAL_HEADER,
  PROPOSAL_KIND,
  PROPOSAL_LARGE,
  PROPOSAL_NUMBER,
  PROPOSAL_READ,
  PROPOSAL_SIZE,
  PROPOSAL_STRICT,
} from '../../rings/messages/proposal.js';
import { setStringMax } from '../../rings/messages/string-max.js';
import { RingProducer, recordSize } from '../../rings/ring.js';
import { copyBytes } from '../../shards/wasm/copy.js';

/** Larger entries are built outside the ring. */
const IN_RING_MAX = 2 * 1024 * 1024;
/** An entry built outside is copied to the ring up to this size. Else it is posted, with a placeholder in the ring. */
const COPIED_MAX = 256 * 1024;

interface Waiting {
  readonly kind: number;
  readonly number: number;
  readonly data: Uint8Array;
}

export class Proposals {
  readonly #lane: LaneMemory;
  readonly #ring: RingProducer;
  readonly #bell: Doorbell;
  readonly #view: DataView;
  readonly #post: (message: ToConsensus) => void;
  readonly #stringMax: () => number;
  /** The entries proposed so far, which are numbered from 1. */
  count = 0;
  /** The last entry that may write keys which reads/earlier-writes.ts has not noted. */
  lastUnnoted = 0;
  #lastCommittedHere = 0;
  /** Proposals that did not fit in the ring, in order. */
  readonly #backlog: Waiting[] = [];
  /** The number of unpublished records, and the entry in the last one. */
  #unpublished = 0;
  #last: Uint8Array | undefined;
  /** Tries to commit an entry without the consensus thread. */
  commitHere: ((data: Uint8Array) => boolean) | undefined;
  /** Sends the transactions and scripts that have been collected, which no later entry may overtake. */
  flushUnits: (() => void) | undefined;
  /** Set once the node gives its log up. New entries then go to this function, and not to the consensus thread. */
  refuse: ((data: Uint8Array) => void) | undefined;

  /** `post` sends a message to the consensus thread, outside the ring. */
  constructor(lane: LaneMemory, post: (message: ToConsensus) => void, stringMax: () => number) {
    this.#stringMax = stringMax;
    this.#lane = lane;
    this.#ring = new RingProducer(lane.proposals);
    this.#bell = new Doorbell(lane.words, lane.bell);
    this.#view = new DataView(lane.bytes.buffer);
    this.#post = post;
  }

  /** The ring is full, so producers should wait. */
  get hasBacklog(): boolean {
    return this.#backlog.length !== 0;
  }

  /** The entries up to this one have been refused, or are as far as `LaneMemory.hasLease` needs them to be. */
  get settled(): number {
    return Math.max(this.#lastCommittedHere, this.count - ((this.count - this.#lane.settled.get()) >>> 0));
  }

  /** Whether some writes are on their way, including collected units. */
  hasUnsettled(): boolean {
    this.flushUnits?.();
    return this.settled < this.count;
  }

  /**
   * Calls `write` to build an entry of at most `bound` bytes, directly in the ring if it fits. `holdsReads`: on a single
   * node, later reads of any key wait for it. That is not needed for evictions, nor if its keys have been noted.
   */
  writeEntry(bound: number, holdsReads: boolean, write: (writer: EntryWriter) => void): void {
    this.flushUnits?.();
    const mayUseRing = this.#backlog.length === 0 && bound <= IN_RING_MAX && this.refuse === undefined;
    const room = mayUseRing ? this.#ring.claim(recordSize(PROPOSAL_HEADER + bound)) : -1;
    if (room < 0) {
      const own = new Uint8Array(bound);
      const writer = new EntryWriter(own);
      write(writer);
      if (!writer.isEmpty) this.sendEntry(own.subarray(0, writer.length));
      return;
    }
    const body = room + PROPOSAL_HEADER;
    const data = this.#lane.bytes.subarray(body, body + bound);
    const writer = new EntryWriter(data);
    write(writer);
    if (writer.isEmpty) return;
    setStringMax(data, this.#stringMax());
    this.#commit(room, PROPOSAL_ENTRY, writer.length, ++this.count >>> 0);
    if (holdsReads) this.lastUnnoted = this.count;
    if (this.commitHere !== undefined) this.#last = data.subarray(0, writer.length);
  }

  /** Sends an entry, and takes over its buffer. Its header is filled in later. */
  sendEntry(data: Uint8Array): void {
    this.flushUnits?.();
    setStringMax(data, this.#stringMax());
    this.sendUnits(data);
  }

  /** Like `sendEntry`, for `flushUnits`. */
  sendUnits(data: Uint8Array): void {
    if (this.refuse !== undefined) {
      // Its requests can be failed only after the turn that proposes them.
      setImmediate(this.refuse, data);
      return;
    }
    this.lastUnnoted = ++this.count;
    const number = this.count >>> 0;
    if (data.byteLength <= COPIED_MAX) {
      this.#send({ kind: PROPOSAL_ENTRY, number, data });
      return;
    }
    this.#post({ type: 'large', number, data });
    this.#send({ kind: PROPOSAL_LARGE, number, data: new Uint8Array(0) });
  }

  /** Requests a read index for all reads up to this sequence number. */
  askRead(number: number, isStrict: boolean): void {
    this.#send({ kind: isStrict ? PROPOSAL_STRICT : PROPOSAL_READ, number, data: new Uint8Array(0) });
  }

  #send(waiting: Waiting): void {
    if (this.#backlog.length !== 0 || !this.#put(waiting)) this.#backlog.push(waiting);
  }

  #put({ kind, number, data }: Waiting): boolean {
    const room = this.#ring.claim(recordSize(PROPOSAL_HEADER + data.byteLength));
    if (room < 0) return false;
    copyBytes(this.#lane.bytes, room + PROPOSAL_HEADER, data, 0, data.byteLength);
    this.#commit(room, kind, data.byteLength, number);
    return true;
  }

  #commit(at: number, kind: number, bytes: number, number: number): void {
    const size = recordSize(PROPOSAL_HEADER + bytes);
    this.#view.setUint32(at + PROPOSAL_SIZE, size, true);
    this.#view.setUint32(at + PROPOSAL_KIND, kind, true);
    this.#view.setUint32(at + PROPOSAL_BYTES, bytes, true);
    this.#view.setUint32(at + PROPOSAL_NUMBER, number, true);
    this.#ring.commit(size);
    this.#unpublished++;
    this.#last = undefined;
  }

  /** Retries the backlog, publishes the ring and wakes the consensus thread. */
  publish(): void {
    const only = this.#unpublished === 1 && this.#backlog.length === 0 ? this.#last : undefined;
    if (only !== undefined && this.commitHere?.(only) === true) {
      this.#ring.follow();
      this.#lastCommittedHere = this.count;
    }
    this.#putBacklog();
    if (this.#backlog.length !== 0) {
      this.#lane.roomWanted.set(1);
      // Retry: space freed before the flag was set causes no wake-up.
      this.#putBacklog();
    }
    this.#unpublished = 0;
    if (this.#ring.publish()) this.#bell.ring();
  }

  #putBacklog(): void {
    while (this.#backlog.length !== 0 && this.#put(this.#backlog[0] as Waiting)) this.#backlog.shift();
  }
}
