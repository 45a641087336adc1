/**
 * Checks that all replicas have the same data. The leader appends an entry at which every node computes and broadcasts
 * a digest of its state. Different digests for the same index mean that a replica has diverged.
 */
import { UNFOUND_KEYS } from '../../rings/messages/consensus.js';
import type { NodeId } from '../raft/entry.js';

/** How many digests are kept, for peers that report late. */
const REMEMBERED = 8;
/** Delay between the 'prepare' entry and the 'make' entry. */
const PREPARE_MS = 1000;

interface Mismatch {
  /** The log index at which the digests differ. */
  readonly index: number;
  readonly node: NodeId;
  readonly digest: string;
  readonly ownDigest: string;
}

export class Comparison {
  readonly #own = new Map<number, string>();
  readonly #others: { readonly node: NodeId; readonly index: number; readonly digest: string }[] = [];
  readonly #intervalMs: number;
  #nextAt = 0;
  #isPrepared = false;
  readonly #alarm: (mismatch: Mismatch) => void;
  /** The latest index at which this node matched a peer; 0 if none yet. */
  agreedIndex = 0;
  mismatches = 0;
  /** A description of the last mismatch, or ''. */
  lastText = '';

  /** An `intervalMs` of 0 disables comparisons. */
  constructor(intervalMs: number, alarm: (mismatch: Mismatch) => void) {
    this.#intervalMs = intervalMs;
    this.#alarm = alarm;
  }

  /** Records this node's digest at `index`. */
  noteOwn(index: number, digest: string): void {
    this.#own.set(index, digest);
    const [oldest] = this.#own.keys();
    if (this.#own.size > REMEMBERED && oldest !== undefined) this.#own.delete(oldest);
    // Unreachable keys count as a mismatch even without peers.
    if (digest === UNFOUND_KEYS) this.note(`index=${index},own=${digest}`);
    for (const other of this.#others) if (other.index === index) this.#compare(other.node, index, other.digest);
  }

  /** Which LOG_COMPARE entry the leader should append now, if any. `now` is monotonic time. */
  due(now: number, isLeader: boolean): 'prepare' | 'make' | undefined {
    if (this.#intervalMs === 0 || !isLeader) {
      this.#nextAt = now + this.#intervalMs;
      this.#isPrepared = false;
      return undefined;
    }
    if (now < this.#nextAt) return undefined;
    this.#isPrepared = !this.#isPrepared;
    this.#nextAt = now + (this.#isPrepared ? PREPARE_MS : this.#intervalMs);
    return this.#isPrepared ? 'prepare' : 'make';
  }

  noteOther(node: NodeId, index: number, digest: string): void {
    this.#others.push({ node, index, digest });
    if (this.#others.length > REMEMBERED * 8) this.#others.shift();
    this.#compare(node, index, digest);
  }

  #compare(node: NodeId, index: number, digest: string): void {
    const ownDigest = this.#own.get(index);
    if (ownDigest === undefined) return;
    if (ownDigest === digest && digest !== UNFOUND_KEYS) {
      this.agreedIndex = Math.max(this.agreedIndex, index);
      return;
    }
    this.note(`index=${index},own=${ownDigest},${node}=${digest}`);
    this.#alarm({ index, node, digest, ownDigest });
  }

  note(text: string): void {
    this.mismatches++;
    this.lastText = text;
  }
}
