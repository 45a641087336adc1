/** Changes that may take several turns, and must not come between each other: each begins when those before it have ended. */
export class SerialQueue {
  /** Settles when the last one has ended; undefined when none is under way. */
  #last: Promise<unknown> | undefined;

  /** Begins at once if it can. */
  run<T>(change: () => T | Promise<T>): T | Promise<T> {
    const result = this.#last === undefined ? change() : this.#last.then(change, change);
    if (!(result instanceof Promise)) return result;
    this.#last = result;
    const end = () => {
      if (this.#last === result) this.#last = undefined;
    };
    result.then(end, end);
    return result;
  }
}
