/** Tracks the leader as this node sees it. Counts changes and writes them to the server log, rate-limited. */
import type { FromConsensus } from '../rings/messages/consensus.js';
import type { NodeId } from './raft/entry.js';

/** Limit on server log lines per minute. */
const LINES_MAX = 10;
const MINUTE_MS = 60_000;

interface Seen {
  readonly term: number;
  /** '' if unknown. */
  readonly leader: NodeId | '';
}

export class Leadership {
  readonly #id: NodeId;
  readonly #post: (message: FromConsensus) => void;
  readonly #monotonic: () => number;
  #minute = Number.NEGATIVE_INFINITY;
  /** Lines in the current minute, including suppressed ones. */
  #lines = 0;
  #seen: Seen = { term: 0, leader: '' };
  /** The latest term with a known leader; 0 if none. */
  #ledTerm = 0;
  /** Leader changes seen, not counting the first leader. */
  elections = 0;

  constructor(id: NodeId, post: (message: FromConsensus) => void, monotonic: () => number) {
    this.#id = id;
    this.#post = post;
    this.#monotonic = monotonic;
  }

  get leader(): NodeId | '' {
    return this.#seen.leader;
  }

  /** Returns whether the term or the leader has changed since the last call. */
  review({ term, leader }: Seen): boolean {
    const { term: lastTerm, leader: last } = this.#seen;
    if (this.#lines > LINES_MAX) this.#catchUp();
    if (term === lastTerm && leader === last) return false;
    this.#seen = { term, leader };
    if (leader === '') {
      if (last !== '') this.#log(`${this.#nameOf(last)} leads no more, and nobody does yet`, term);
    } else if (term !== this.#ledTerm) {
      if (this.#ledTerm !== 0) this.elections++;
      this.#ledTerm = term;
      this.#log(`${this.#nameOf(leader)} leads`, term);
    } else if (last === '') {
      this.#log(`${this.#nameOf(leader)} leads still`, term);
    }
    return true;
  }

  #nameOf(id: NodeId): string {
    return id === this.#id ? `this node (${id})` : `node ${id}`;
  }

  #log(message: string, term: number): void {
    const now = this.#monotonic();
    if (now - this.#minute >= MINUTE_MS) {
      this.#minute = now;
      this.#lines = 0;
    }
    if (++this.#lines <= LINES_MAX) this.#post({ type: 'log', level: 'notice', message, fields: { term } });
  }

  /** When the minute is over, logs the current leader and the number of suppressed lines. */
  #catchUp(): void {
    if (this.#monotonic() - this.#minute < MINUTE_MS) return;
    const { term, leader } = this.#seen;
    const untold = this.#lines - LINES_MAX;
    this.#lines = 0;
    const message = `${leader === '' ? 'nobody' : this.#nameOf(leader)} leads, after more changes than the log has lines for`;
    const action = 'look for a node that is short of CPU, or has a slow disk or network';
    this.#post({ type: 'log', level: 'warning', message, fields: { term, untold, action } });
  }
}
