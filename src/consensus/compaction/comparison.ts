/**
 * Whether all replicas have the same data. The leader puts a question into the log, behind which every node makes a digest of its
 * state; all tell all what came out. The same index must give the same digest, for ever: if not, somebody's data is wrong.
 */
import { UNFOUND_KEYS } from '../../message/consensus.js';
import type { NodeId } from '../../raft/entry.js';

/** Results of so many comparisons are remembered, for nodes that are late. */
const REMEMBERED = 8;
/** Between the entry that tells the nodes to get ready and the one behind which they make it, in milliseconds. */
const PREPARE_MS = 1000;

interface Mismatch {
  /** The entry of the log behind which they differ. */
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
  /** The last entry behind which this node was found to be the same as another; 0: none yet. */
  agreedIndex = 0;
  mismatches = 0;
  /** The last one, for people; '' if there was none. */
  lastText = '';

  /** `intervalMs`: between two comparisons; 0: none. */
  constructor(intervalMs: number, alarm: (mismatch: Mismatch) => void) {
    this.#intervalMs = intervalMs;
    this.#alarm = alarm;
  }

  /** This node's state behind an entry. */
  noteOwn(index: number, digest: string): void {
    this.#own.set(index, digest);
    const [oldest] = this.#own.keys();
    if (this.#own.size > REMEMBERED && oldest !== undefined) this.#own.delete(oldest);
    // Also where there is no other node.
    if (digest === UNFOUND_KEYS) this.#note(`index=${index},own=${digest}`);
    for (const other of this.#others) if (other.index === index) this.#compare(other.node, index, other.digest);
  }

  /** By a clock that never goes back; whether the leader should put a question into the log, and which (LOG_COMPARE). */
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
    this.#note(`index=${index},own=${ownDigest},${node}=${digest}`);
    this.#alarm({ index, node, digest, ownDigest });
  }

  #note(text: string): void {
    this.mismatches++;
    this.lastText = text;
  }
}
