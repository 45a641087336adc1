/**
 * Values by consecutive u32 numbers, of which few are in use at a time. A Map would do, but under steady insertions and
 * removals its outdated tables keep removed values alive until a full garbage collection.
 */
const FIRST_CAPACITY = 64;

export class Numbered<T> {
  /** A value's slot is its number modulo the capacity, a power of two. */
  #values: (T | undefined)[] = [];
  #numbers = new Uint32Array(0);
  size = 0;

  constructor() {
    this.#resize(FIRST_CAPACITY);
  }

  get(number: number): T | undefined {
    const slot = this.#slotOf(number);
    return this.#numbers[slot] === number ? this.#values[slot] : undefined;
  }

  /** The number must not be in use. */
  add(number: number, value: T): void {
    while (this.#values[this.#slotOf(number)] !== undefined) this.#resize(2 * this.#values.length);
    this.#put(number, value);
    this.size++;
  }

  take(number: number): T | undefined {
    const value = this.get(number);
    if (value === undefined) return undefined;
    this.#values[this.#slotOf(number)] = undefined;
    this.size--;
    return value;
  }

  #slotOf(number: number): number {
    return number & (this.#values.length - 1);
  }

  #put(number: number, value: T): void {
    this.#values[this.#slotOf(number)] = value;
    this.#numbers[this.#slotOf(number)] = number;
  }

  #resize(capacity: number): void {
    const [values, numbers] = [this.#values, this.#numbers];
    this.#values = Array.from({ length: capacity }, () => undefined);
    this.#numbers = new Uint32Array(capacity);
    for (const [slot, value] of values.entries()) if (value !== undefined) this.#put(numbers[slot] as number, value);
  }
}
