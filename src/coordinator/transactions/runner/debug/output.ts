/** The debugger's output between two commands. redis-cli colours each line by its first word. */

const BYTES_MAX = 1024 ** 2;
/** Overhead that is charged for each line, in addition to its text. */
const LINE_BYTES = 64;
const MAX_LENGTH_MIN = 60;

export class Output {
  readonly #lines: string[] = [];
  #bytes = 0;
  /** 0: unlimited. */
  #maxLength = 256;
  #knowsMaxLength = false;

  add(line: string): void {
    if (this.#bytes > BYTES_MAX) return;
    this.#bytes += LINE_BYTES + line.length;
    this.#lines.push(line.slice(0, BYTES_MAX));
    if (this.#bytes > BYTES_MAX) this.#lines.push('<hint> Further output was dropped.');
  }

  /** Adds a line that `maxlen` applies to. */
  addValue(prefix: string, text: Iterable<string>): void {
    const most = Math.min(this.#maxLength || BYTES_MAX, BYTES_MAX);
    let line = prefix;
    for (const piece of text) {
      line += piece;
      if (line.length > most) break;
    }
    this.add(line.length > most ? `${line.slice(0, most)} ...` : line);
    if (line.length <= most || this.#knowsMaxLength) return;
    this.#knowsMaxLength = true;
    this.add("<hint> The above reply was trimmed. Use 'maxlen 0' to disable trimming.");
  }

  /** The command `maxlen`. */
  setMaxLength(word: string | undefined): void {
    const length = word === undefined ? this.#maxLength : Number.parseInt(word, 10) || 0;
    this.#maxLength = length === 0 ? 0 : Math.max(length, MAX_LENGTH_MIN);
    this.#knowsMaxLength = true;
    this.add(`<value> replies are ${length === 0 ? 'unlimited' : `truncated at ${this.#maxLength} bytes`}.`);
  }

  /** Accepts lines again, however many the script has added. */
  reopen(): void {
    this.#bytes = 0;
  }

  take(): string[] {
    this.reopen();
    return this.#lines.splice(0);
  }
}
