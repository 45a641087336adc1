/** The moves that are under way, and the groups that moves have failed to reach. A group takes part in one at a time. */
import type { GroupId } from '../protocol/map.js';
import type { Move } from './choose.js';
import type { View } from './view.js';

/** A move that was asked for shows in its source's report within this time. */
const REPORTED_MS = 3000;
/** The pause after a failure doubles from the first to the last of these. */
const FIRST_PAUSE_MS = 2000;
const LAST_PAUSE_MS = 120_000;

export class Traffic {
  #asked: { readonly move: Move; readonly at: number }[] = [];
  #running: readonly Move[] = [];
  /** Groups that are rolling a move back. */
  #stuck: readonly GroupId[] = [];
  /** By source, the number of the last move whose end has been seen. */
  readonly #ended = new Map<GroupId, number>();
  readonly #pauses = new Map<GroupId, { readonly ms: number; readonly until: number }>();

  /** Returns whether a move has succeeded since the last call. */
  note({ groups }: View, now: number): boolean {
    const isOpen = ({ from, bins: [bin = 0] }: Move): boolean =>
      groups.some(({ id, bins }) => id === from && bins.includes(bin));
    const reports = groups.flatMap(({ report }) => report ?? []);
    const moves = reports.flatMap((report) => report.moves);
    this.#asked = this.#asked.filter(({ move, at }) => now - at < REPORTED_MS && isOpen(move));
    this.#running = [...this.#asked.map(({ move }) => move), ...moves.filter((one) => one.endMs === 0 && isOpen(one))];
    this.#stuck = reports.flatMap(({ group, isExporting, moves }) =>
      isExporting && moves.every(({ endMs }) => endMs !== 0) ? [group] : [],
    );
    let hasMoved = false;
    for (const { from, to, number, phase, endMs } of moves) {
      if (endMs === 0 || number <= (this.#ended.get(from) ?? 0)) continue;
      this.#ended.set(from, number);
      if (phase === 'done') this.#pauses.delete(to);
      else this.#pause(to, now);
      hasMoved ||= phase === 'done';
    }
    return hasMoved;
  }

  #pause(group: GroupId, now: number): void {
    const ms = Math.min(LAST_PAUSE_MS, 2 * (this.#pauses.get(group)?.ms ?? FIRST_PAUSE_MS / 2));
    this.#pauses.set(group, { ms, until: now + ms });
  }

  /** Notes that a move was asked for. Returns a function to call if it did not start. */
  ask(move: Move, now: number): () => void {
    this.#asked.push({ move, at: now });
    return () => {
      this.#asked = this.#asked.filter((asked) => asked.move !== move);
    };
  }

  mayGive(group: GroupId): boolean {
    return !this.#stuck.includes(group) && !this.#running.some(({ from, to }) => from === group || to === group);
  }

  mayTake(group: GroupId, now: number): boolean {
    return this.mayGive(group) && now >= (this.#pauses.get(group)?.until ?? now);
  }

  /** A group's bins once the running moves have ended. */
  binsAfter(group: GroupId, bins: readonly number[]): number[] {
    const after = new Set(bins);
    for (const { from, to, bins: moved } of this.#running) {
      if (from === group) for (const bin of moved) after.delete(bin);
      if (to === group) for (const bin of moved) after.add(bin);
    }
    return [...after];
  }
}
