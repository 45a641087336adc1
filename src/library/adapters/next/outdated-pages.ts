/**
 * Which of a build's pages are outdated. They are on each machine's disk, and some cannot be rendered again, so they
 * must outlive the journal. Hence each process remembers their revalidations, and writes back what the journal lacks.
 */
import { AT_ONCE, type Freshness, freshnessAt, type Revalidation } from './history.js';
import type { JournalReader, JournalRecord } from './journal.js';
import { RECORDS_MAX } from './rows.js';

export interface BuildFacts {
  readonly id: string;
  /** When it began to render pages. */
  readonly time: number;
  /** The tags of all its pages. */
  allTags(): Promise<ReadonlySet<string>>;
}

/** Next.js begins the tags of paths with this. */
const PATH_TAG = '_N_T_';
/** Stands for revalidations that may have been missed. */
const UNKNOWN = `${PATH_TAG}unknown`;
const NEVER = Number.MAX_SAFE_INTEGER;
const PRUNE_MIN = 1000;

/** The tag of one page, in either router, without its data. */
export const pageTag = (route: string): string => `${PATH_TAG}page:${route}`;

export class OutdatedPages implements JournalReader {
  readonly #build: BuildFacts;
  readonly #deadlines = new Map<string, number>();
  /** The tags whose deadlines a new process would not learn from the journal. */
  readonly #unshared = new Set<string>();
  /** The records since the build's last checkpoint. */
  #distance = Infinity;
  /** Whether the records that follow are certainly younger than the build. */
  #isServing = false;
  #pruneAt = PRUNE_MIN;

  constructor(build: BuildFacts) {
    this.#build = build;
  }

  /**
   * When in doubt, a page with tags of its own is stale, since it is made to be rendered again. Any other stays: without
   * the files and secrets of the build, it might be replaced by a wrong one.
   */
  judge(tags: readonly string[], now: number, isInformed: boolean): Freshness {
    const isInDoubt = (!isInformed || this.#deadlines.has(UNKNOWN)) && tags.some((tag) => !tag.startsWith(PATH_TAG));
    let deadline = isInDoubt ? NEVER : Infinity;
    for (const tag of tags) deadline = Math.min(deadline, this.#deadlines.get(tag) ?? Infinity);
    return freshnessAt(now, deadline);
  }

  /** Returns whether it is news. */
  add(tag: string, deadline = AT_ONCE): boolean {
    if (deadline >= (this.#deadlines.get(tag) ?? Infinity)) return false;
    this.#deadlines.set(tag, deadline);
    this.#unshared.add(tag);
    if (this.#deadlines.size > this.#pruneAt) void this.#prune();
    return true;
  }

  read({ revalidations, time, build, isCheckpoint }: JournalRecord): void {
    this.#distance++;
    if (build !== undefined && build !== this.#build.id) return;
    if (isCheckpoint) {
      this.#distance = 0;
      this.#isServing = true;
      // The records before it will be trimmed, and its writer may not have read them all.
      this.#shareAll();
    }
    for (const [tag, deadline] of revalidations) {
      if (this.#isServing || build !== undefined) this.add(tag, deadline);
      // Only clocks can place a revalidation between the build and its first request, so it removes no page.
      else if (time >= this.#build.time) this.add(tag, NEVER);
      if (deadline === this.#deadlines.get(tag)) this.#unshared.delete(tag);
    }
  }

  missed(until: number): void {
    this.#distance = Infinity;
    if (until >= this.#build.time) this.add(UNKNOWN, NEVER);
  }

  /** What the journal lacks. Call it at the journal's end. */
  news(): Omit<JournalRecord, 'time'> | undefined {
    this.#isServing = true;
    const build = this.#build.id;
    if (this.#distance > RECORDS_MAX / 2) return { build, revalidations: [...this.#deadlines], isCheckpoint: true };
    if (this.#unshared.size === 0) return undefined;
    const revalidationOf = (tag: string): Revalidation => [tag, this.#deadlines.get(tag) as number];
    return { build, revalidations: Array.from(this.#unshared, revalidationOf) };
  }

  #shareAll(): void {
    for (const tag of this.#deadlines.keys()) this.#unshared.add(tag);
  }

  /** Forgets the tags that no page has. If the build cannot be read, all are kept for now. */
  async #prune(): Promise<void> {
    this.#pruneAt = Infinity;
    const used = await this.#build.allTags().catch(() => this.#deadlines);
    for (const tag of this.#deadlines.keys()) {
      if (used.has(tag) || tag === UNKNOWN) continue;
      this.#deadlines.delete(tag);
      this.#unshared.delete(tag);
    }
    this.#pruneAt = PRUNE_MIN + 2 * this.#deadlines.size;
  }
}
