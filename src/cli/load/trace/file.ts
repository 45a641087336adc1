/** An open trace on the main thread, which alone has standard input. It hands the text to the thread that replays. */
import { createReadStream, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { systemErrorText } from '../../../config/error.js';
import { UsageError } from '../../shared/usage-error.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import { type ColumnChoices, hasTimes, type TraceFormat, type TraceOrder, traceName } from '../plan/trace.js';
import { formatOf, HEAD_LINES, SAMPLE_LINES } from './format.js';
import { TraceError } from './request.js';
import { type SortedTrace, sortByTime } from './sort.js';
import { textOf } from './text.js';

/** A piece of a trace's text, or its end. `failure` says why that came early. */
export type TracePart =
  SortedTrace | { readonly text: string } | { readonly text?: undefined; readonly failure?: string };

/** A file with up to this much text is read before the run, and sorted if need be. */
const SORTED_BYTES_MAX = 64 * 1024 ** 2;

export class TraceFile {
  /** 0 if it is not known, as for a pipe. */
  readonly bytes: number;
  #streamed = 0;
  readonly #file: string;
  readonly #stream: Readable;
  readonly #texts: AsyncGenerator<string>;
  /** The parts that were read ahead, and how many those were at first. */
  readonly #head: TracePart[] = [];
  #headParts = 0;

  constructor(file: string) {
    this.#file = file;
    this.bytes = file === '-' ? 0 : sizeOf(file);
    this.#stream = file === '-' ? process.stdin : createReadStream(file);
    this.#texts = textOf(this.#chunks());
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#stream) {
      this.#streamed += chunk.length;
      yield chunk;
    }
  }

  /** Call it once, before `read`. */
  async readFormat(choices: ColumnChoices): Promise<TraceFormat> {
    // A pipe may carry live traffic.
    const wanted = this.bytes === 0 ? HEAD_LINES : SAMPLE_LINES;
    let head = '';
    let lines = 0;
    let part: TracePart;
    do {
      part = await this.#next();
      this.#head.push(part);
      head += part.text ?? '';
      lines += part.text?.match(/\r\n?|\n/g)?.length ?? 0;
    } while (part.text !== undefined && lines <= wanted && head.length <= MAX_LINE_BYTES);
    const name = traceName(this.#file);
    if (part.text === undefined && part.failure !== undefined && lines <= HEAD_LINES)
      throw new TraceError(`${name}: ${part.failure}`);
    try {
      return formatOf(head, choices);
    } catch (error) {
      throw error instanceof TraceError ? new TraceError(`${name}: ${error.message}`) : error;
    }
  }

  /** Call it after `readFormat`. A pipe may carry live traffic, and is never waited for. */
  async sortIfShort(format: TraceFormat, order: TraceOrder | undefined): Promise<void> {
    const text = order !== 'file' && hasTimes(format) ? await this.#readIfShort() : undefined;
    if (text === undefined && order === 'time')
      throw new UsageError(
        '--order time needs a complete file with times, and up to 64 MiB of text: sort any other trace yourself',
      );
    const sorted = text === undefined ? undefined : sortByTime(text, format, order === 'time');
    if (sorted !== undefined) this.#head.splice(0, this.#head.length - 1, sorted);
  }

  async #readIfShort(): Promise<string | undefined> {
    if (this.bytes === 0 || this.bytes > SORTED_BYTES_MAX) return undefined;
    const head = this.#head;
    let last = head.at(-1) as TracePart;
    for (let length = 0; last.text !== undefined && length <= SORTED_BYTES_MAX; head.push(last)) {
      length += last.text.length;
      last = await this.#next();
    }
    this.#headParts = head.length;
    if (last.text !== undefined || last.failure !== undefined) return undefined;
    return head.map(({ text = '' }) => text).join('');
  }

  /** Roughly how many of `bytes` have been passed on. */
  get bytesRead(): number {
    return Math.round(this.#streamed * (1 - this.#head.length / Math.max(this.#headParts, this.#head.length, 1)));
  }

  async read(): Promise<TracePart> {
    return this.#head.shift() ?? (await this.#next());
  }

  #next(): Promise<TracePart> {
    return this.#texts.next().then(
      ({ done, value }) => (done === true ? {} : { text: value }),
      (error: unknown) => ({ failure: systemErrorText(error) }),
    );
  }

  close(): void {
    this.#stream.destroy();
  }
}

function sizeOf(file: string): number {
  try {
    const stats = statSync(file);
    if (stats.isDirectory()) throw new Error('it is a folder');
    return stats.isFile() ? stats.size : 0;
  } catch (error) {
    throw new UsageError(`can't open '${file}' of --trace: ${systemErrorText(error)}`, { cause: error });
  }
}
