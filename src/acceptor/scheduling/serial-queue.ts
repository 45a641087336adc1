/** Runs possibly asynchronous changes one at a time, in order. */
export class SerialQueue {
  /** The last queued change, or undefined when idle. */
  #last: Promise<unknown> | undefined;

  get isIdle(): boolean {
    return this.#last === undefined;
  }

  /** Starts synchronously if the queue is idle. */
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
