/** The source of a debugged script, with its breakpoints and the current line. */
import type { Output } from './output.js';

export class Listing {
  readonly #lines: readonly string[];
  readonly #output: Output;
  readonly breakpoints = new Set<number>();
  current = 0;

  constructor(source: string, output: Output) {
    this.#lines = source.trimEnd().split(/\r\n?|\n\r?/);
    this.#output = output;
  }

  /** Shows a line, and `context` lines on each side. */
  show(around: number, context = 0): void {
    const last = Math.min(around + context, this.#lines.length);
    for (let line = Math.max(around - context, 1); line <= last; line++) {
      const marks = (line === this.current ? '->' : '  ') + (this.breakpoints.has(line) ? '#' : ' ');
      this.#output.add(`${marks}${String(line).padEnd(3)} ${this.#lines[line - 1]}`);
    }
  }

  /** The command `break`. */
  setBreakpoints(words: readonly string[]): void {
    for (const word of words) this.#change(word);
    if (words.length !== 0) return;
    const { size } = this.breakpoints;
    this.#output.add(size === 0 ? "No breakpoints set. Use 'b <line>' to add one." : `${size} breakpoints set:`);
    for (const line of this.breakpoints) this.show(line);
  }

  #change(word: string): void {
    const { breakpoints } = this;
    const line = Number(word);
    if (!/^-?\d+$/.test(word)) {
      this.#output.add(`Invalid argument:'${word}'`);
    } else if (line === 0) {
      breakpoints.clear();
      this.#output.add('All breakpoints removed.');
    } else if (line < 0) {
      this.#output.add(breakpoints.delete(-line) ? 'Breakpoint removed.' : 'No breakpoint in the specified line.');
    } else if (line > this.#lines.length) {
      this.#output.add('Wrong line number.');
    } else {
      breakpoints.add(line);
      this.show(line, 1);
    }
  }
}
