/** A map that drops old entries, a generation at a time. An entry outlives the generation in which it was set. */
export class Recent<T> {
  #young = new Map<string, T>();
  #old = new Map<string, T>();

  /** Entries of the current generation. */
  get size(): number {
    return this.#young.size;
  }

  get(key: string): T | undefined {
    return this.#young.get(key) ?? this.#old.get(key);
  }

  set(key: string, value: T): void {
    this.#young.set(key, value);
  }

  delete(key: string): void {
    this.#young.delete(key);
    this.#old.delete(key);
  }

  /** Begins a new generation. */
  age(): void {
    if (this.#young.size + this.#old.size === 0) return;
    this.#old = this.#young;
    this.#young = new Map();
  }

  clear(): void {
    this.#young.clear();
    this.#old.clear();
  }
}
