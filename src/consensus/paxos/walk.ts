/**
 * Visits every key that a majority of the voters has, which includes each key with a chosen value, and rewrites some of
 * them. A walk belongs to one epoch.
 */
import { isMajority } from './configuration.js';
import type { Page } from './message.js';
import type { Proposer } from './proposer.js';
import type { Shared } from './shared.js';
import { RETRY_MS } from './timing.js';

/** The voters list mostly the same keys. This many rewritten ones are remembered. */
const REWRITTEN_MAX = 1_000_000;

/** One voter's list. */
interface Source {
  readonly seat: number;
  cursor: number;
  /** The number of the request for the current page. */
  number: number;
  retryAt: number;
  retries: number;
}

export class Walk<Command, Reply> {
  readonly #shared: Shared<Command, Reply>;
  readonly #proposer: Proposer<Command, Reply>;
  readonly #wants: (key: string, accepted: number) => boolean;
  readonly #sources: readonly Source[];
  readonly #listed: number[];
  readonly #rewritten = new Set<string>();
  #isStopped = false;
  /** The highest promise that it has seen. */
  highest = 0;
  /** When a page was last completed. */
  progressAt: number;

  /** `listed`: voters whose keys need no visit. */
  constructor(
    shared: Shared<Command, Reply>,
    proposer: Proposer<Command, Reply>,
    listed: readonly number[],
    wants: (key: string, accepted: number) => boolean,
  ) {
    this.#shared = shared;
    this.#proposer = proposer;
    this.#wants = wants;
    this.#listed = [...listed];
    this.progressAt = shared.monotonic();
    const seats = shared.seat.configuration.voters.filter((seat) => !listed.includes(seat));
    this.#sources = seats.map((seat) => ({ seat, cursor: 0, number: 0, retryAt: 0, retries: 0 }));
  }

  get isDone(): boolean {
    return isMajority(this.#shared.seat.configuration.voters, this.#listed);
  }

  get dueAt(): number {
    return this.isDone ? Number.POSITIVE_INFINITY : Math.min(...this.#sources.map(({ retryAt }) => retryAt));
  }

  work(): void {
    const now = this.#shared.monotonic();
    if (!this.isDone) for (const source of this.#sources) if (now >= source.retryAt) this.#ask(source, now);
  }

  stop(): void {
    this.#isStopped = true;
    for (const { number } of this.#sources) this.#shared.post.close(number);
  }

  #ask(source: Source, now: number): void {
    const { post } = this.#shared;
    post.close(source.number);
    source.retryAt = now + RETRY_MS * 2 ** Math.min(source.retries++, 4);
    source.number = post.open((seat, page: Page) => {
      // The node may have a new disk, and answer from another seat.
      if (seat === source.seat) this.#take(source, page);
    });
    post.send(source.seat, { type: 'list', number: source.number, cursor: source.cursor });
  }

  #take(source: Source, { entries, highest, cursor }: Page): void {
    this.#shared.post.close(source.number);
    source.retryAt = Number.POSITIVE_INFINITY;
    this.highest = Math.max(this.highest, highest);
    if (this.#rewritten.size > REWRITTEN_MAX) this.#rewritten.clear();
    let left = 1;
    const countDown = (): void => {
      if (--left === 0) this.#advance(source, cursor);
    };
    for (const [key, accepted] of entries) {
      if (this.#rewritten.has(key) || !this.#wants(key, accepted)) continue;
      left++;
      this.#rewrite(key, countDown);
    }
    countDown();
  }

  #rewrite(key: string, done: () => void): void {
    this.#proposer.rewrite(key, (isDone) => {
      if (this.#isStopped) return;
      if (!isDone) {
        this.#rewrite(key, done);
        return;
      }
      this.#rewritten.add(key);
      done();
    });
  }

  #advance(source: Source, cursor: number): void {
    this.progressAt = this.#shared.monotonic();
    if (cursor === 0) this.#listed.push(source.seat);
    else Object.assign(source, { cursor, retryAt: 0, retries: 0 });
  }
}
