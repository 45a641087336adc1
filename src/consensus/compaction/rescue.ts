/**
 * For a node that has its log but no snapshot that it could begin with: all were damaged. It votes and follows as ever, since its log
 * is whole, but has no data; so it asks the others for a snapshot, piece by piece, until its log can go on from there.
 */
import type { NodeId } from '../../raft/entry.js';
import type { SnapshotChunk } from '../../raft/message.js';
import type { ControlValue } from '../peers/control.js';
import type { Transport } from '../transport.js';
import { type Checksum, Receiver } from './receiver.js';
import type { SnapshotStore, StoredSnapshot } from './snapshot-store.js';

const WANTED = 'image-wanted';
const PIECE = 'image-piece';
/** Under this name the snapshot is written. */
const FILE = 'incoming.rescue';
/** Without an answer for so long another node is asked, in milliseconds. */
const PATIENCE_MS = 1000;
/** In a chunk for such a node. No leader has it. */
export const NO_TERM = 0;

const NOBODY = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };

export interface RescueParts {
  readonly id: NodeId;
  readonly store: SnapshotStore;
  readonly transport: Transport;
  readonly checksum: () => Checksum;
  /** Whom to ask, the best first. */
  readonly others: () => readonly NodeId[];
  /** A snapshot must have so much of the log in it, at least. */
  readonly least: () => number;
  /** There is still no data. The leader may have sent a snapshot in place of the log meanwhile, and all has gone on from there. */
  readonly isWanted: () => boolean;
  readonly failed: (from: NodeId, error: string) => void;
  readonly done: (image: StoredSnapshot) => void;
}

export class Rescue {
  readonly #parts: RescueParts;
  readonly #receiver: Receiver;
  #from: NodeId = '';
  /** Whose turn it is, in the list of others. */
  #turn = 0;
  /** Questions since a piece has come. */
  #questions = 0;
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
        const image = isLast ? store.at(meta.index) : undefined;
        if (image === undefined) {
          this.#ask();
          return;
        }
        this.#bytes = 0;
        done(image);
      },
      failed: (chunk, error) => {
        this.#bytes = 0;
        this.#turn++;
        if (chunk.isLast) wantNewer(transport, chunk);
        failed(chunk.from, error);
      },
    });
  }

  /** To be called again and again as long as there is no data. */
  work(now: number): void {
    if (now - this.#askedAt < PATIENCE_MS) return;
    const others = this.#parts.others();
    if (others.length === 0) return;
    // Who has sent something is asked once more to go on. Then it is the next one's turn, with a snapshot of its own.
    if (this.#questions++ !== 0) {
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

  /** A piece has come; whether it was that. `now`: by the clock of work(). */
  take(from: NodeId, value: ControlValue, data: Uint8Array, now: number): boolean {
    const { kind, index, term, offset, isLast } = value;
    if (kind !== PIECE) return false;
    if (!this.#parts.isWanted()) return true;
    if (typeof index !== 'number' || typeof term !== 'number' || typeof offset !== 'number') return true;
    if (from !== this.#from || (this.#bytes !== 0 && index !== this.#index)) return true;
    this.#index = index;
    this.#askedAt = now;
    this.#questions = 0;
    const meta = { index, term, membership: NOBODY };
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

/** What another node wants of this one; undefined: something else has come. */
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

/** Tells a node that its snapshot of that entry is of no use: it should take another one. */
export function wantNewer(transport: Transport, { from, meta: { index } }: SnapshotChunk): void {
  transport.control(from, { kind: WANTED, index: 0, offset: 0, least: index + 1 });
}

/** Sends a piece to a node that has asked for it in this way. */
export function sendPiece(
  transport: Transport,
  { to, meta: { index, term }, offset, isLast, data }: SnapshotChunk,
): void {
  transport.control(to, { kind: PIECE, index, term, offset, isLast }, data);
}

export const NO_MEMBERSHIP = NOBODY;
