/**
 * Maps each index to its entry's location and term. Overwritten entries remain in the segments, but not in here.
 *
 *   extents:  [segment 4, entries 80..95, their offsets] [segment 5, entries 96..]     ordered by index and location
 *   terms:    [from 79: term 3] [from 90: term 5]                                      a run for each term
 */

interface Extent {
  readonly segment: number;
  readonly first: number;
  readonly offsets: Offsets;
}

export interface Place {
  readonly segment: number;
  readonly offset: number;
}

interface TermRun {
  readonly from: number;
  readonly term: number;
}

export class EntryIndex {
  #lastIndex: number;
  #extents: Extent[] = [];
  /** The first run starts at firstIndex - 1, whose entry is no longer stored. */
  #terms: TermRun[];

  /** Creates an empty index that continues after the given entry. */
  constructor(index: number, term: number) {
    this.#lastIndex = index;
    this.#terms = [{ from: index, term }];
  }

  get firstIndex(): number {
    return this.#extents[0]?.first ?? this.#lastIndex + 1;
  }

  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** -1 outside of firstIndex - 1 to lastIndex. */
  term(index: number): number {
    if (index < this.firstIndex - 1 || index > this.#lastIndex) return -1;
    let low = 0;
    for (let high = this.#terms.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1;
      if ((this.#terms[middle] as TermRun).from <= index) low = middle;
      else high = middle - 1;
    }
    return (this.#terms[low] as TermRun).term;
  }

  append(term: number, segment: number, offset: number): void {
    const index = ++this.#lastIndex;
    if (this.#terms.at(-1)?.term !== term) this.#terms.push({ from: index, term });
    let extent = this.#extents.at(-1);
    if (extent?.segment !== segment) {
      extent = { segment, first: index, offsets: new Offsets() };
      this.#extents.push(extent);
    }
    extent.offsets.push(offset);
  }

  /** Removes entries from `from` on. `from` can precede firstIndex when a compacted log is replayed. */
  truncate(from: number, termBefore: number): void {
    if (from <= this.firstIndex) {
      this.reset(from - 1, termBefore);
      return;
    }
    while ((this.#extents.at(-1)?.first ?? 0) >= from) this.#extents.pop();
    const last = this.#extents.at(-1) as Extent;
    last.offsets.length = from - last.first;
    while ((this.#terms.at(-1) as TermRun).from >= from) this.#terms.pop();
    this.#lastIndex = from - 1;
  }

  reset(index: number, term: number): void {
    this.#extents = [];
    this.#lastIndex = index;
    this.#terms = [{ from: index, term }];
  }

  /** The location of an entry, which must exist. */
  place(index: number): Place {
    const { segment, first, offsets } = this.#extent(index);
    return { segment, offset: offsets.at(index - first) };
  }

  /** The last index in the same extent as `index`. */
  lastInExtent(index: number): number {
    const { first, offsets } = this.#extent(index);
    return first + offsets.length - 1;
  }

  /** The last index stored in `segment` or an earlier one; firstIndex - 1 if there is none. */
  lastIn(segment: number): number {
    const behind = this.#extents.find((extent) => extent.segment > segment);
    return behind === undefined ? this.#lastIndex : behind.first - 1;
  }

  /** Forgets `segment` and all earlier ones. */
  dropThrough(segment: number): void {
    const last = this.lastIn(segment);
    const term = this.term(last);
    this.#extents = this.#extents.filter((extent) => extent.segment > segment);
    this.#terms = [{ from: last, term }, ...this.#terms.filter(({ from }) => from > last)];
  }

  #extent(index: number): Extent {
    const extent = this.#extents.findLast(({ first }) => first <= index);
    if (extent === undefined || index > this.#lastIndex) throw new RangeError(`there is no entry ${index}`);
    return extent;
  }
}

/** A growable array of 32-bit offsets. */
class Offsets {
  length = 0;
  #words = new Uint32Array(16);

  push(offset: number): void {
    if (this.length === this.#words.length) {
      const words = new Uint32Array(2 * this.length);
      words.set(this.#words);
      this.#words = words;
    }
    this.#words[this.length++] = offset;
  }

  at(i: number): number {
    return this.#words[i] as number;
  }
}
