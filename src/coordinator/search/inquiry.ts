/**
 * What FT.SEARCH and FT.INFO have in common. Whoever runs one gives its plan to every shard, and their parts to `reply`.
 * That may ask for another round.
 */
import { Failure, type Value } from '../../rings/messages/value.js';
import type { Found, Part, Plan } from './plan.js';
import { decodeFound, decodeStatistics, type FoundReply } from './wire.js';

/** Long work, which yields between its steps. */
export type Steps<T> = Generator<void, T, void>;

export interface Writer {
  readonly isResp3: boolean;
  /** Appends protocol text. */
  add(text: string): void;
  write(value: Value): void;
  /** Called between the elements of a long reply. */
  trim?(): void;
}

/** A round's kind, and the statistics for it. Other groups get these numbers, and make the same plan from them. */
export type Round = readonly [kind: number, ...statistics: number[]];

export const FIRST = 0;
/** Asks for what the first round has left out. */
export const REPEATED = 1;
/** Also asks for statistics. */
export const SURVEY = 2;

/** The time limit of a search without TIMEOUT. */
export const TIMEOUT_MS = 10_000;

export interface Inquiry {
  /** The request says TIMEOUT 0. */
  readonly isUnlimited?: boolean;
  readonly firstRound: Round;
  /** `share` is the fraction of all bins that one shard searches. */
  plan(round: Round, share: number): Plan;
  /** Writes the reply, or else returns the next round. */
  reply(round: Round, parts: readonly Part[], writer: Writer): Steps<Round | undefined>;
}

const ELEMENTS_PER_STEP = 128;
const [MINUS, COLON, DOLLAR, ZERO, CR] = [0x2d, 0x3a, 0x24, 0x30, 0x0d];

type Element = null | number | Buffer | Element[];

/** Reads a shard's RESP2 reply. Its strings remain views of the bytes. An error in any place is thrown as a Failure. */
export class ReplyReader {
  readonly #bytes: Buffer;
  #at = 0;
  #elements = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** The number in the next line: an integer, or a length. */
  #head(): number {
    const bytes = this.#bytes;
    const start = this.#at;
    const end = bytes.indexOf(CR, start);
    if (end < 0) throw new Error('a shard has sent an incomplete reply');
    if (bytes[start] === MINUS) throw new Failure(bytes.toString('utf8', start + 1, end));
    this.#at = end + 2;
    if (bytes[start + 1] === MINUS) return -1;
    let number = 0;
    for (let at = start + 1; at < end; at++) number = 10 * number + (bytes[at] as number) - ZERO;
    return number;
  }

  *next(): Steps<Element> {
    const mark = this.#bytes[this.#at];
    const number = this.#head();
    if (++this.#elements % ELEMENTS_PER_STEP === 0) yield;
    if (mark === COLON) return number;
    if (number < 0) return null;
    if (mark === DOLLAR) {
      this.#at += number + 2;
      return this.#bytes.subarray(this.#at - number - 2, this.#at - 2);
    }
    const elements: Element[] = [];
    while (elements.length < number) elements.push(yield* this.next());
    return elements;
  }

  /** The reply of `_search`: four counts, any statistics, and then the documents from the worst to the best. */
  *part(): Steps<Part> {
    const length = this.#head();
    const [total, failures, bytes, postings] = [this.#head(), this.#head(), this.#head(), this.#head()];
    const found: Found[] = [];
    let statistics: number[] | undefined;
    for (let i = 4; i < length; i++) {
      const element = yield* this.next();
      if (Buffer.isBuffer(element)) statistics = decodeStatistics(element);
      else found.push(decodeFound(element as unknown as FoundReply));
    }
    return { total, failures, bytes, postings, statistics, found: found.reverse() };
  }
}
