/** Turns what is found each second into incidents with a start and an end, and keeps the latest. */

export interface Finding {
  /** `bad`: requests fail or data is in danger. `warning`: someone should look. `note`: only worth knowing. */
  readonly level: 'bad' | 'warning' | 'note';
  /** Also its identity, so it contains no figure that changes. */
  readonly title: string;
  /** What it means, and what to do. */
  readonly detail: string;
  /** It comes from a counter, not from a state, so one quiet second does not end it. */
  readonly lingers?: boolean;
}

export interface Incident extends Finding {
  /** When it was first and last found. */
  readonly from: number;
  readonly to: number;
  readonly isOver: boolean;
}

/** What is found again within this time is the same incident. */
const QUIET_MS = 10_000;
const INCIDENTS_MAX = 100;

export class Incidents {
  readonly #keptMs: number;
  /** Oldest first. */
  all: readonly Incident[] = [];

  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  /** Records all that was found between two times. */
  note(from: number, to: number, findings: readonly Finding[]): void {
    const fresh = new Map(findings.map((finding) => [finding.title, finding]));
    const all: Incident[] = [];
    for (const old of this.all) {
      const again = from - old.to < QUIET_MS ? fresh.get(old.title) : undefined;
      if (again !== undefined) {
        all.push({ ...again, from: old.from, to, isOver: false });
        fresh.delete(old.title);
      } else if (to - old.to <= this.#keptMs) {
        all.push(old.isOver || (old.lingers === true && to - old.to <= QUIET_MS) ? old : { ...old, isOver: true });
      }
    }
    for (const finding of fresh.values()) all.push({ ...finding, from, to, isOver: false });
    // What still lasts is dropped last.
    while (all.length > INCIDENTS_MAX)
      all.splice(
        Math.max(
          0,
          all.findIndex(({ isOver }) => isOver),
        ),
        1,
      );
    this.all = all;
  }
}
