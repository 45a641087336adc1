/** A forwarded request that the acceptor awaits: one request, or several of which only the last reply matters. */

import { type Answer, Pieces } from '../../../acceptor/clients/handler.js';
import { RequestWriter, type Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { atOnce, type Steps } from '../../../acceptor/scheduling/slices.js';
import { assert } from '../../../base/assert.js';
import { bulk } from '../../../base/bulk.js';
import { PROTOCOL_RESP3 } from '../../../engine/layout/batch.js';
import { Failure } from '../../../rings/messages/value.js';
import { copyOf } from '../../../shards/wasm/copy.js';
import type { GroupId } from '../protocol/map.js';
import { type Forwarded, GROUP_DOWN, UNKNOWN_OUTCOME } from './forwarded.js';
import { replyEnds } from './reply-ends.js';

const WORDS_PER_STEP = 128;
const MINUS = 0x2d;

/** A reply as it was received, or why there is none. */
export type Received = readonly Buffer[] | Failure;

export interface CallOptions {
  readonly writes: boolean;
  readonly isPatient?: boolean;
  /** The number of replies. With none, the call is only sent. */
  readonly count?: number;
}

export class Call implements Forwarded {
  readonly sender: Connection;
  readonly writes: boolean;
  readonly isPatient: boolean;
  /** The last reply. */
  readonly reply: Promise<Received>;
  tries = 0;
  readonly #requests: readonly Uint8Array[];
  readonly #count: number;
  #left: number;
  #pieces: Buffer[] = [];
  #resolve: (reply: Received) => void = () => {};

  constructor(
    sender: Connection,
    requests: readonly Uint8Array[],
    { writes, isPatient = false, count = 1 }: CallOptions,
  ) {
    this.sender = sender;
    this.writes = writes;
    this.isPatient = isPatient;
    this.#requests = requests;
    this.#count = count;
    this.#left = count;
    this.reply = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  get isDone(): boolean {
    return this.#left === 0;
  }

  rewind(): readonly Uint8Array[] {
    this.#left = this.#count;
    this.#pieces = [];
    return this.#requests;
  }

  take(piece: Buffer): void {
    if (this.#left === 1) this.#pieces.push(copyOf(piece, 0, piece.length));
  }

  answer(bytes: Buffer, start: number, end: number): void {
    if (--this.#left === 0) this.#resolve([...this.#pieces, copyOf(bytes, start, end)]);
  }

  flush(): void {}

  fail(_which?: 'all' | 'writes', down = GROUP_DOWN): void {
    this.#left = 0;
    this.#resolve(failureOf(this, down));
  }
}

/** Lists of requests on a connection that is never replaced. Only the last reply of each list is kept. */
export class Pipeline implements Forwarded {
  readonly sender: Connection;
  readonly writes: boolean;
  readonly isPatient = false;
  readonly replies: Promise<Received[]>;
  tries = 0;
  readonly #requests: readonly Uint8Array[];
  readonly #lists: readonly (readonly Words[])[];
  readonly #received: Received[] = [];
  /** The answered requests of the present list. */
  #answered = 0;
  #pieces: Buffer[] = [];
  #resolve: (replies: Received[]) => void = () => {};

  /** `requests` are the encoded lists, none of which is empty. */
  constructor(
    sender: Connection,
    requests: readonly Uint8Array[],
    lists: readonly (readonly Words[])[],
    writes: boolean,
  ) {
    this.sender = sender;
    this.writes = writes;
    this.#requests = requests;
    this.#lists = lists;
    this.replies = new Promise((resolve) => {
      this.#resolve = resolve;
    });
  }

  get isDone(): boolean {
    return this.#received.length === this.#lists.length;
  }

  rewind(): readonly Uint8Array[] {
    return this.#requests;
  }

  get #isKept(): boolean {
    return this.#answered + 1 === this.#lists[this.#received.length]?.length;
  }

  take(piece: Buffer): void {
    if (this.#isKept) this.#pieces.push(copyOf(piece, 0, piece.length));
  }

  answer(bytes: Buffer, start: number, end: number): void {
    if (!this.#isKept) {
      this.#answered++;
      return;
    }
    this.#pieces.push(copyOf(bytes, start, end));
    this.#received.push(this.#pieces);
    this.#pieces = [];
    this.#answered = 0;
    if (this.isDone) this.#resolve(this.#received);
  }

  flush(): void {}

  fail(_which?: 'all' | 'writes', down = GROUP_DOWN): void {
    const failure = failureOf(this, down);
    while (!this.isDone) this.#received.push(failure);
    this.#resolve(this.#received);
  }
}

const failureOf = ({ writes, tries }: Forwarded, down: string): Failure =>
  new Failure(writes && tries !== 0 ? UNKNOWN_OUTCOME : down);

/** A command's full name, such as `xgroup|create`, and its arguments. */
export type Words = readonly [name: string, args: readonly Word[]];

export const transaction = (commands: readonly Words[]): Words[] => [['multi', []], ...commands, ['exec', []]];

/**
 * The chunks of the request that is being encoded. All calls share them, because a writer per request would cost more
 * than the rest of a short one. They are empty at every yield.
 */
const written: Uint8Array[] = [];
const writer = new RequestWriter((chunk) => written.push(chunk));

function takeWritten(): Uint8Array[] {
  writer.flush();
  return written.splice(0);
}

export function* encodeRequests(requests: Iterable<Words>): Steps<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  let words = 0;
  for (const [name, args] of requests) {
    const names = name.includes('|') ? name.split('|') : [name];
    writer.begin(names.length + args.length);
    for (const word of names) writer.word(word);
    for (const arg of args) {
      writer.word(arg);
      if (++words % WORDS_PER_STEP !== 0) continue;
      chunks.push(...takeWritten());
      yield;
    }
  }
  chunks.push(...takeWritten());
  return chunks;
}

/** The start of an EVALSHA or EVALSHA_RO, up to its digest. */
const BY_DIGEST = /^(\*\d+\r\n)\$\d+\r\nevalsha(_ro|)\r\n\$40\r\n(\w{40})\r\n/i;

/** Changes whole requests in RESP. One byte per character. */
export type Rewrite = (requests: string) => string;

/** Turns the first EVALSHA of each known script into an EVAL, over all calls of the result. */
export function sourceAdder(sourceOf: (sha: string) => string | undefined): Rewrite {
  const seen = new Set<string>();
  const replace = (start: string, count: string, suffix: string, sha: string): string => {
    const source = seen.has(sha) ? undefined : sourceOf(sha);
    seen.add(sha);
    return source === undefined ? start : count + bulk(`eval${suffix}`) + bulk(source);
  };
  return (requests) => {
    const [bytes, ends] = [Buffer.from(requests, 'latin1'), replyEnds(PROTOCOL_RESP3)];
    let rewritten = '';
    for (let at = 0, end = 0; at < bytes.length; at = end) {
      end = ends.next(bytes, at);
      assert(end > at, 'the requests are whole, and in RESP');
      rewritten += requests.slice(at, end).replace(BY_DIGEST, replace);
    }
    return rewritten;
  };
}

export const bytesOf = (chunks: readonly Uint8Array[]): number => chunks.reduce((sum, { length }) => sum + length, 0);

export const begins = (reply: Received, text: string): boolean =>
  !(reply instanceof Failure) && Buffer.concat(reply, text.length).toString('latin1') === text;

export function errorOf(reply: Received): string | undefined {
  if (reply instanceof Failure) return reply.text;
  return reply[0]?.[0] === MINUS ? Buffer.concat(reply).toString('latin1', 1).trimEnd() : undefined;
}

export const isNull = (reply: Received): boolean => ['_', '$-1', '*-1'].some((text) => begins(reply, text));

/** Undefined for any other reply. */
export function integerOf(reply: Received): number | undefined {
  return begins(reply, ':') ? Number(Buffer.concat(reply as Buffer[]).toString('latin1', 1)) : undefined;
}

/** The elements of an array, or the keys and values of a map, as they were received. */
export function elementsOf(reply: readonly Buffer[]): Buffer[][] {
  const bytes = Buffer.concat(reply);
  const ends = replyEnds(PROTOCOL_RESP3);
  const elements: Buffer[][] = [];
  for (let at = bytes.indexOf('\n') + 1, end = at; at < bytes.length; at = end) {
    end = ends.next(bytes, at);
    elements.push([bytes.subarray(at, end)]);
  }
  return elements;
}

export const answerOf = (reply: Received): Answer => (reply instanceof Failure ? reply : new Pieces(reply));

/** An encoded command or transaction for one group. Only the last reply is kept. */
export interface GroupRequest extends CallOptions {
  readonly group: GroupId;
  readonly chunks: readonly Uint8Array[];
  /** It is a client's script or transaction. */
  readonly isUnit?: boolean;
}

export function groupRequest(group: GroupId, requests: readonly Words[], writes: boolean): GroupRequest {
  return { group, chunks: atOnce(encodeRequests(requests)), writes, count: requests.length };
}
