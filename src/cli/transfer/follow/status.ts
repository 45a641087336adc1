/** Shows a line for each new state. On a terminal the line is kept current; elsewhere it is repeated now and then. */
const TERMINAL_MS = 200;
const LOG_MS = 10_000;

export class StatusLine {
  readonly #write: (text: string) => void;
  /** The terminal's width, or undefined without one. */
  readonly #columns: number | undefined;
  #state: string | undefined;
  #shownAt = 0;

  constructor(write: (text: string) => void, columns: number | undefined) {
    this.#write = write;
    this.#columns = columns;
  }

  show(state: string, detail: string): void {
    const now = performance.now();
    const line = `${state}: ${detail}`;
    const isUpdate = state === this.#state;
    // A line that wraps can't be overwritten.
    const overwrites = isUpdate && line.length < (this.#columns ?? 0);
    if (isUpdate && now - this.#shownAt < (overwrites ? TERMINAL_MS : LOG_MS)) return;
    this.#write(`${overwrites ? '\x1b[F\x1b[K' : ''}${line}\n`);
    this.#state = state;
    this.#shownAt = now;
  }
}
