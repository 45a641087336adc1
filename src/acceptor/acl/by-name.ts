/** A map of named objects that keeps the names sorted, so that listing needs no sort. */
export class ByName<T extends { readonly name: string }> {
  readonly #all = new Map<string, T>();
  readonly #names: string[] = [];

  get size(): number {
    return this.#all.size;
  }

  get(name: string): T | undefined {
    return this.#all.get(name);
  }

  set(one: T): void {
    const { name } = one;
    if (!this.#all.has(name)) this.#names.splice(this.#indexOf(name), 0, name);
    this.#all.set(name, one);
  }

  delete(name: string): T | undefined {
    const one = this.#all.get(name);
    if (one === undefined) return undefined;
    this.#all.delete(name);
    this.#names.splice(this.#indexOf(name), 1);
    return one;
  }

  /** Binary search for the name's index or insertion point. */
  #indexOf(name: string): number {
    let from = 0;
    let to = this.#names.length;
    // Fast path for names that are added in sorted order.
    if (to !== 0 && (this.#names[to - 1] as string) < name) return to;
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((this.#names[middle] as string) < name) from = middle + 1;
      else to = middle;
    }
    return from;
  }

  /** Yields the current entries sorted by name, skipping any that are deleted during iteration. */
  *inOrder(): Generator<T, void> {
    for (const name of [...this.#names]) {
      const one = this.#all.get(name);
      if (one !== undefined) yield one;
    }
  }
}
