/**
 * Fetches a snapshot from a peer when all local snapshots are damaged. The node's log is intact, so it votes and
 * follows as usual, but it has no data until it gets a snapshot that its log continues from.
 */

import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { SnapshotChunk } from '../raft/message.js';
import type { Transport } from '../transport.js';
import type { Checksum } from './incoming-file.js';
import { Receiver } from './receiver.js';
import type { SnapshotStore, StoredSnapshot } from './snapshot-store.js';

const WANTED = 'image-wanted';
const CHUNK = 'image-piece';
/** The file's name until it is complete. */
const FILE = 'incoming.rescue';
/** Timeout of a chunk request. */
const TIMEOUT_MS = 1000;
/** The term that marks a rescue chunk. No leader has term 0. */
export const NO_TERM = 0;

export const NO_MEMBERSHIP = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };

export interface RescueParts {
  readonly id: NodeId;
  readonly store: SnapshotStore;
  readonly transport: Transport;
  readonly checksum: () => Checksum;
  /** The peers to ask, best first. */
  readonly others: () => readonly NodeId[];
  /** The lowest acceptable snapshot index. */
  readonly least: () => number;
  /** Whether a snapshot is still needed. The leader may have installed one through Raft meanwhile. */
  readonly isWanted: () => boolean;
  readonly failed: (from: NodeId, error: string) => void;
  readonly done: (snapshot: StoredSnapshot) => void;
}

export class Rescue {
  readonly #parts: RescueParts;
  readonly #receiver: Receiver;
  #from: NodeId = '';
  /** Position in the list of peers. */
  #turn = 0;
  /** Attempts since the last chunk arrived. */
  #attempts = 0;
  #index = 0;
  #bytes = 0;
  #askedAt = Number.NEGATIVE_INFINITY;

  constructor(parts: RescueParts) {
    this.#parts = parts;
    const { store, transport, checksum, isWanted, failed, done } = parts;
    this.#receiver = new Receiver({
      store,
      name: FILE,
      checksum,
      known: () => this.#bytes,
      step: ({ offset, data, isLast, meta }) => {
        if (offset < 0 || !isWanted()) return;
        this.#bytes += data.byteLength;
        const snapshot = isLast ? store.at(meta.index) : undefined;
        if (snapshot === undefined) {
          this.#ask();
          return;
        }
        this.#bytes = 0;
        done(snapshot);
      },
      failed: (chunk, error) => {
        this.#bytes = 0;
        this.#turn++;
        if (chunk.isLast) wantNewer(transport, chunk);
        failed(chunk.from, error);
      },
    });
  }

  /** Call periodically while a snapshot is needed. */
  work(now: number): void {
    if (now - this.#askedAt < TIMEOUT_MS) return;
    const others = this.#parts.others();
    if (others.length === 0) return;
    // A peer that has sent chunks gets one retry. Then start over with the next peer and its own snapshot.
    if (this.#attempts++ !== 0) {
      this.#turn++;
      this.#bytes = 0;
    }
    const from = others[this.#turn % others.length] as NodeId;
    if (from !== this.#from) this.#bytes = 0;
    this.#from = from;
    this.#askedAt = now;
    this.#ask();
  }

  #ask(): void {
    const index = this.#bytes === 0 ? 0 : this.#index;
    this.#parts.transport.control(this.#from, { kind: WANTED, index, offset: this.#bytes, least: this.#parts.least() });
  }

  /** Handles a chunk. Returns false for other control frames. `now` is on the same clock as in work(). */
  take(from: NodeId, value: ControlValue, data: Uint8Array, now: number): boolean {
    const { kind, index, term, offset, isLast } = value;
    if (kind !== CHUNK) return false;
    if (!this.#parts.isWanted()) return true;
    if (typeof index !== 'number' || typeof term !== 'number' || typeof offset !== 'number') return true;
    if (from !== this.#from || (this.#bytes !== 0 && index !== this.#index)) return true;
    this.#index = index;
    this.#askedAt = now;
    this.#attempts = 0;
    const meta = { index, term, membership: NO_MEMBERSHIP };
    this.#receiver.take({
      type: 'snapshot',
      from,
      to: this.#parts.id,
      term: NO_TERM,
      meta,
      offset,
      data,
      isLast: isLast === true,
    });
    return true;
  }
}

/** Parses a peer's chunk request. Returns undefined for other control frames. */
export function readWanted({
  kind,
  index,
  offset,
  least,
}: ControlValue): { readonly index: number; readonly offset: number; readonly least: number } | undefined {
  if (kind !== WANTED || typeof index !== 'number' || typeof offset !== 'number' || typeof least !== 'number')
    return undefined;
  return { index, offset, least };
}

/** Asks a chunk's sender to take a newer snapshot, because this one is unusable. */
export function wantNewer(transport: Transport, { from, meta: { index } }: SnapshotChunk): void {
  transport.control(from, { kind: WANTED, index: 0, offset: 0, least: index + 1 });
}

/** Answers a rescue request with a chunk. */
export function sendChunk(
  transport: Transport,
  { to, meta: { index, term }, offset, isLast, data }: SnapshotChunk,
): void {
  transport.control(to, { kind: CHUNK, index, term, offset, isLast }, data);
}
