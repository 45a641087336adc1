/** An event queue in virtual time. Simultaneous events run in the order in which they were scheduled. */
interface Planned {
  readonly at: number;
  readonly order: number;
  readonly action: () => void;
}

export class Timeline {
  /** Milliseconds. */
  now = 0;
  #heap: Planned[] = [];
  #order = 0;

  after(delay: number, action: () => void): void {
    const planned = { at: this.now + delay, order: this.#order++, action };
    const heap = this.#heap;
    let hole = heap.length;
    heap.push(planned);
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = heap[parent] as Planned;
      if (!isBefore(planned, above)) break;
      heap[hole] = above;
      hole = parent;
    }
    heap[hole] = planned;
  }

  /** Runs the next event. Returns false if there is none. */
  step(): boolean {
    const next = this.#take();
    if (next === undefined) return false;
    this.now = next.at;
    next.action();
    return true;
  }

  #take(): Planned | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (first === undefined || last === undefined || heap.length === 0) return first;
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && isBefore(heap[child + 1] as Planned, heap[child] as Planned)) child++;
      if (!isBefore(heap[child] as Planned, last)) break;
      heap[hole] = heap[child] as Planned;
      hole = child;
    }
    heap[hole] = last;
    return first;
  }
}

function isBefore(a: Planned, b: Planned): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}
