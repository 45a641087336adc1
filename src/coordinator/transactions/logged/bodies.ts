/**
 * The script sources that log entries may name by SHA-1 alone. This is replicated state: only applied entries change
 * it, and snapshots contain it. Unlike the script cache, clients cannot see or flush it.
 *
 * A source that is logged joins the young generation. When that is full, it replaces the old one. So a source that is
 * young when an entry is proposed is still known when the entry is applied, unless a whole generation came in between.
 */
import type { Code } from '../runner/run.js';

const GENERATION_BYTES = 8 * 1024 ** 2;
/** Overhead that is charged for each source, in addition to its length. It limits a generation to 2048 sources. */
const OVERHEAD_BYTES = 4096;

/** A node stops omitting sources while it has more than this `weightOf` of them in unapplied entries. */
export const IN_FLIGHT_MAX = GENERATION_BYTES / 8;

export function weightOf({ source }: Code): number {
  return OVERHEAD_BYTES + source.length;
}

export class Bodies {
  #young = new Map<string, Code>();
  #old = new Map<string, Code>();
  #youngBytes = 0;

  get generations(): readonly [young: Code[], old: Code[]] {
    return [[...this.#young.values()], [...this.#old.values()]];
  }

  restore(young: readonly Code[], old: readonly Code[]): void {
    this.#young = new Map(young.map((code) => [code.sha, code]));
    this.#old = new Map(old.map((code) => [code.sha, code]));
    this.#youngBytes = young.reduce((sum, code) => sum + weightOf(code), 0);
  }

  isYoung(sha: string): boolean {
    return this.#young.has(sha);
  }

  find(sha: string): Code | undefined {
    return this.#young.get(sha) ?? this.#old.get(sha);
  }

  add(code: Code): void {
    if (this.#young.has(code.sha)) return;
    this.#young.set(code.sha, code);
    this.#youngBytes += weightOf(code);
  }

  /** Call before each entry, so that its sources last until its end. */
  age(): void {
    if (this.#youngBytes < GENERATION_BYTES) return;
    this.#old = this.#young;
    this.#young = new Map();
    this.#youngBytes = 0;
  }
}
