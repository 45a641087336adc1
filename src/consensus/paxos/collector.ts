/**
 * Sweeps this node's store: removes expired values, and forgets tombstones. A tombstone goes only when no member has a
 * value for its key, none would accept an older ballot, and no proposer needs its marks.
 */
import { NO_BYTES } from './bytes.js';
import { isJoint } from './configuration.js';
import type { Answer } from './message.js';
import type { Store } from './ports.js';
import type { Proposer } from './proposer.js';
import { hasValue, readContent, readRegister } from './register.js';
import type { Shared } from './shared.js';
import { RETRY_MS, TOMBSTONE_MS } from './timing.js';

/** A step looks at this many keys. The next follows after STEP_MS, or at once if a tenth of them needed work. */
const STEP_KEYS = 256;
const STEP_MS = 20;
/** Time for all members to answer. If one does not, tombstones are left alone for ABSENT_MS. */
const INSPECT_MS = 5 * RETRY_MS;
const ABSENT_MS = 5000;

export class Collector<Command, Reply> {
  readonly #shared: Shared<Command, Reply>;
  readonly #proposer: Proposer<Command, Reply>;
  readonly #store: Store;
  #cursor = 0;
  /** When the next step may run. */
  #stepAt = 0;
  /** When a register needs work, as far as is known since this pass began. */
  #neededAt = 0;
  /** The numbers of this step's unanswered inspections, their deadline, and its unfinished rewrites. */
  readonly #inspections = new Set<number>();
  #inspectUntil = 0;
  #rewrites = 0;
  #absentUntil = 0;
  /** Ballots up to `#old` were given at least TOMBSTONE_MS ago. `#recent` takes its place next. */
  #old = 0;
  #recent = 0;
  #agedAt = 0;

  constructor(shared: Shared<Command, Reply>, proposer: Proposer<Command, Reply>, store: Store) {
    this.#shared = shared;
    this.#proposer = proposer;
    this.#store = store;
  }

  get dueAt(): number {
    const { number, configuration } = this.#shared.seat;
    if (this.#inspections.size !== 0) return this.#inspectUntil;
    if (this.#rewrites !== 0 || number === 0 || isJoint(configuration)) return Number.POSITIVE_INFINITY;
    return this.#cursor === 0 ? Math.max(this.#stepAt, this.#neededAt) : this.#stepAt;
  }

  /** A register has changed, and may need work some time. */
  noteChange(): void {
    if (this.#neededAt !== 0) this.#need(TOMBSTONE_MS);
  }

  /** The epoch has changed. */
  restart(): void {
    this.#inspections.clear();
    this.#absentUntil = 0;
    this.#neededAt = 0;
  }

  work(): void {
    const now = this.#shared.monotonic();
    if (now < this.dueAt) return;
    if (this.#inspections.size !== 0) this.#absentUntil = now + ABSENT_MS;
    for (const number of this.#inspections) this.#shared.post.close(number);
    this.#inspections.clear();
    if (now - this.#agedAt >= TOMBSTONE_MS) {
      this.#agedAt = now;
      this.#old = this.#recent;
      this.#recent = this.#shared.highest;
    }
    if (this.#cursor === 0) this.#neededAt = Number.POSITIVE_INFINITY;
    let keys = 0;
    do {
      const { cursor, entries } = this.#store.scan(this.#cursor);
      for (const [key, bytes] of entries) this.#visit(key, bytes, now);
      keys += Math.max(1, entries.length);
      this.#cursor = cursor;
    } while (this.#cursor !== 0 && keys < STEP_KEYS);
    this.#inspectUntil = now + INSPECT_MS;
    this.#stepAt = now + (10 * (this.#inspections.size + this.#rewrites) >= STEP_KEYS ? 1 : STEP_MS);
  }

  #need(inMs: number): void {
    this.#neededAt = Math.min(this.#neededAt, this.#shared.monotonic() + inMs);
  }

  #visit(key: string, bytes: Uint8Array, now: number): void {
    const shared = this.#shared;
    const register = readRegister(bytes);
    const { value } = readContent(register);
    shared.highest = Math.max(shared.highest, register.promised);
    const leftMs =
      value === undefined ? this.#absentUntil - now : shared.machine.expiryOf(value) - shared.machine.now();
    // The random part keeps the members from all doing the same work.
    this.#need(Math.max(leftMs, 0) + TOMBSTONE_MS * (1 + shared.random()));
    if (leftMs > 0 || this.#proposer.isBusy(key)) return;
    if (value !== undefined) this.#rewrite(key);
    else if (register.promised <= this.#old) this.#inspect(key);
  }

  #rewrite(key: string): void {
    this.#rewrites++;
    this.#proposer.rewrite(key, () => this.#rewrites--);
  }

  #inspect(key: string): void {
    const { post, seat, counters } = this.#shared;
    const answers = new Map<number, Answer>();
    const number = post.open((from, answer: Answer) => {
      answers.set(from, answer);
      if (answers.size < seat.configuration.members.length) return;
      post.close(number);
      this.#inspections.delete(number);
      const all = [...answers.values()];
      const ballot = Math.max(...all.map(({ accepted }) => accepted));
      if (all.some(({ type }) => type === 'refused')) return;
      if (all.some((register) => hasValue(register) || register.promised < ballot)) {
        this.#rewrite(key);
        return;
      }
      counters.forgotten++;
      post.broadcast({ type: 'forget', number, key, ballot, content: NO_BYTES });
    });
    this.#inspections.add(number);
    post.broadcast({ type: 'inspect', number, key, ballot: 0, content: NO_BYTES });
  }
}
