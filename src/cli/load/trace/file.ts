/** An open trace on the main thread, which alone has standard input. It hands the text to the thread that replays. */
import { createReadStream, statSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { systemErrorText } from '../../../config/error.js';
import { UsageError } from '../../shared/usage-error.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import { type TraceFormat, traceName } from '../plan/trace.js';
import { formatOf, HEAD_LINES } from './format.js';
import { TraceError } from './request.js';
import { textOf } from './text.js';

/** A piece of a trace's text, or its end. `failure` says why that came early. */
export type TracePart = { readonly text: string } | { readonly text?: undefined; readonly failure?: string };

export class TraceFile {
  /** 0 if it is not known, as for a pipe. */
  readonly bytes: number;
  bytesRead = 0;
  readonly #file: string;
  readonly #stream: Readable;
  readonly #texts: AsyncGenerator<string>;
  /** The parts that `readFormat` has looked at. */
  readonly #head: TracePart[] = [];

  constructor(file: string) {
    this.#file = file;
    this.bytes = file === '-' ? 0 : sizeOf(file);
    this.#stream = file === '-' ? process.stdin : createReadStream(file);
    this.#texts = textOf(this.#chunks());
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#stream) {
      this.bytesRead += chunk.length;
      yield chunk;
    }
  }

  /** Call it once, before `read`. */
  async readFormat(): Promise<TraceFormat> {
    let head = '';
    let lines = 0;
    let part: TracePart;
    do {
      part = await this.#next();
      this.#head.push(part);
      head += part.text ?? '';
      lines += part.text?.match(/\r\n?|\n/g)?.length ?? 0;
    } while (part.text !== undefined && lines <= HEAD_LINES && head.length <= MAX_LINE_BYTES);
    const name = traceName(this.#file);
    if (part.text === undefined && part.failure !== undefined) throw new TraceError(`${name}: ${part.failure}`);
    try {
      return formatOf(head);
    } catch (error) {
      throw error instanceof TraceError ? new TraceError(`${name}: ${error.message}`) : error;
    }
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
