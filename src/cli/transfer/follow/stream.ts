/** Parses a primary's stream into the commands to apply, and counts its offset. */
import { ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';

export interface Request {
  /** In upper case. */
  readonly name: string;
  /** The name and the arguments. */
  readonly words: readonly Buffer[];
}

/** They are applied, but change no data. */
const NO_WRITES: ReadonlySet<string> = new Set(['SELECT', 'PUBLISH', 'SPUBLISH', 'MULTI', 'EXEC']);

export function requestOf(name: string, ...args: readonly (string | Buffer)[]): Request {
  return { name, words: [name, ...args].map((word) => (typeof word === 'string' ? Buffer.from(word) : word)) };
}

export function isWrite({ name }: Request): boolean {
  return !NO_WRITES.has(name);
}

/** Requests are arrays of bulk strings, which the parser of replies can read. */
export function requestParser(onRequest: (request: Request) => void): ReplyParser {
  const reply = (words: unknown): void => {
    if (!Array.isArray(words) || words.length === 0 || !words.every(Buffer.isBuffer)) throw new Error('no command');
    onRequest({ name: (words[0] as Buffer).toString('latin1').toUpperCase(), words });
  };
  return new ReplyParser({ wantsBytes: () => true, reply, push: () => reply(undefined) });
}

/** A primary always uses the shortest encoding. */
function encodedBytes(words: readonly Buffer[]): number {
  let bytes = String(words.length).length + 3;
  for (const { length } of words) bytes += String(length).length + length + 5;
  return bytes;
}

export class CommandStream {
  readonly #parser = requestParser((request) => this.#take(request));
  readonly #requests: Request[] = [];
  /** How many of them are not in an unfinished transaction. */
  #complete = 0;
  #isInTransaction = false;
  #parsed: number;
  /** The end of what `feed` has returned. It is never inside a transaction, so one can stop or resume here. */
  offset: number;
  /** How many of the commands that `feed` has returned change data. */
  writes = 0;
  /** The last `feed` had a request for an acknowledgement. */
  wantsAck = false;

  constructor(offset: number) {
    this.offset = offset;
    this.#parsed = offset;
  }

  /** Returns the commands that these bytes complete. Those of a transaction come together. */
  feed(bytes: Buffer): Request[] {
    this.wantsAck = false;
    this.#complete = 0;
    try {
      this.#parser.feed(bytes);
    } catch (cause) {
      throw new Error(`the source's stream is damaged after offset ${this.#parsed}`, { cause });
    }
    const requests = this.#requests.splice(0, this.#complete);
    for (const request of requests) if (isWrite(request)) this.writes++;
    return requests;
  }

  #take(request: Request): void {
    const { name, words } = request;
    this.#parsed += encodedBytes(words);
    if (name === 'MULTI' || name === 'EXEC') this.#isInTransaction = name === 'MULTI';
    if (name === 'REPLCONF') {
      this.wantsAck = true;
    } else if (name !== 'PING') {
      this.#requests.push(request);
    }
    if (this.#isInTransaction) return;
    this.#complete = this.#requests.length;
    this.offset = this.#parsed;
  }
}
