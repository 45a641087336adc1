/** Turns the text of a trace into requests as they are needed, so that its memory does not depend on the length. */
import { Fifo } from '../../../base/fifo.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { Trace } from '../plan/trace.js';
import { csvParser } from './csv.js';
import type { TracePart } from './file.js';
import { monitorParser } from './monitor.js';
import { Omissions } from './omissions.js';
import { type LineParser, type RequestSink, TraceError, type TraceRequest } from './request.js';
import { Upcoming } from './upcoming.js';

/** Parts that are asked for before they are needed. */
const PARTS_AHEAD = 8;
/** Limits of the requests that are spread over one second. */
const SECOND_REQUESTS = 250_000;
const SECOND_BYTES = 32 * 1024 ** 2;

export class TraceReader implements RequestSink {
  /** Lines read so far. */
  lines = 0;
  /** Why the trace has ended early. */
  failure: string | undefined;
  readonly omissions = new Omissions();
  paddedBytes = 0;
  readonly #trace: Trace;
  readonly #parse: LineParser;
  readonly #askForPart: () => void;
  readonly #parts = new Fifo<TracePart>();
  #text = '';
  #at = 0;
  /** The start of a line whose end has not arrived. */
  #partial = '';
  /** The lines' numbers in the file, if it has been sorted. */
  #numbers: Uint32Array | undefined;
  #hasEnded = false;
  #ready: Upcoming;
  /** The requests so far that have the same whole second as their time. */
  #second: TraceRequest[] = [];
  #secondBytes = 0;
  #lastSecondLength = 0;

  /** Each call of `askForPart` must be answered by one of `receive`. */
  constructor(trace: Trace, askForPart: () => void) {
    this.#trace = trace;
    this.#ready = new Upcoming(trace.format.kind === 'monitor');
    this.#parse = trace.format.kind === 'csv' ? csvParser(trace.format, this) : monitorParser(trace.speed ?? 1, this);
    this.#askForPart = askForPart;
    for (let i = 0; i < PARTS_AHEAD; i++) askForPart();
  }

  receive(part: TracePart): void {
    this.#parts.push(part);
  }

  get isDone(): boolean {
    return this.#hasEnded && this.#ready.size === 0;
  }

  /** The next request. Undefined at the end, and while its text has not arrived. */
  peek(): TraceRequest | undefined {
    while (this.#ready.wantsMore && this.#readLine());
    return this.#ready.first;
  }

  /** Moves past the request of `peek`. */
  take(): void {
    this.#ready.shift();
    // Reading the next second all at once would delay its first requests.
    if (this.#second.length > 0 && this.#ready.size < this.#lastSecondLength && this.#readLine()) this.#readLine();
  }

  /** Ends the trace before the request of `peek`. */
  abort(failure: string): void {
    this.#end(failure);
    this.#ready = new Upcoming(false);
  }

  add(request: TraceRequest): void {
    this.omissions.count(request);
    const time = this.#second[0]?.time;
    const isFull = this.#second.length === SECOND_REQUESTS || this.#secondBytes > SECOND_BYTES;
    if (time !== undefined && (request.time !== time || isFull))
      this.#spread(request.time > time ? request.time - time : 1);
    if (this.#trace.speed === undefined || !Number.isInteger(request.time)) {
      this.#ready.push(request);
      return;
    }
    this.#second.push(request);
    this.#secondBytes += request.weight;
  }

  skip(reason: string, matters = true): void {
    this.omissions.skip(reason, matters);
  }

  warn(text: string): void {
    this.omissions.notes.add(text);
  }

  /** A clock that counts whole seconds would turn steady traffic into a burst each second. */
  #spread(untilNext: number): void {
    const step = Math.min(1, untilNext) / this.#second.length;
    for (const [i, request] of this.#second.entries()) {
      request.time += i * step;
      this.#ready.push(request);
    }
    this.#lastSecondLength = this.#second.length;
    this.#second = [];
    this.#secondBytes = 0;
  }

  /** Makes a step towards the next line. Returns false if there is no text for one. */
  #readLine(): boolean {
    if (this.#hasEnded) return false;
    const found = this.#text.indexOf(this.#trace.format.newline, this.#at);
    const text = this.#partial + this.#text.slice(this.#at, found < 0 ? undefined : found);
    this.#partial = found < 0 ? text : '';
    this.#at = found < 0 ? this.#text.length : found + 1;
    if (text.length > MAX_LINE_BYTES) this.#end(`line ${this.lines + 1}: it has over ${MAX_LINE_BYTES} bytes`);
    else if (found >= 0) this.#onLine(text);
    else return this.#nextPart();
    return true;
  }

  #nextPart(): boolean {
    const part = this.#parts.shift();
    if (part === undefined) return false;
    if ('numbers' in part) {
      this.#numbers = part.numbers;
      if (part.warning !== undefined) this.warn(part.warning);
    }
    if (part.text !== undefined) {
      this.#text = part.text;
      this.#at = 0;
      this.#askForPart();
    } else if (part.failure !== undefined) {
      this.#end(`after line ${this.lines}: ${part.failure}`);
    } else {
      // A recording is ended by a signal, which may come within a line.
      if (this.#partial !== '') this.#onLine(this.#partial, this.#trace.format.kind === 'monitor');
      this.#end(this.failure);
    }
    return true;
  }

  #onLine(text: string, mayBeCut = false): void {
    let end = text.length;
    while (end > 0 && (text[end - 1] === '\r' || text[end - 1] === ' ')) end--;
    if (++this.lines <= this.#trace.format.preamble || end === 0) return;
    const line = this.#numbers?.[this.lines - 1] ?? this.lines;
    try {
      this.#parse(text.slice(0, end), line);
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      if (mayBeCut) this.skip('last line that is cut off');
      else this.#end(`line ${line}: ${error.message}`);
    }
  }

  #end(failure: string | undefined): void {
    this.failure = failure;
    this.#hasEnded = true;
    this.#spread(1);
  }
}
