/** A client paired with a model of its data: generates requests and checks the replies against the model. */
import { request } from '../support/resp.js';
import type { TestClient } from '../support/test-client.js';
import { type Asked, FuzzFailure } from './failure.js';
import type { Requests } from './generate/index.js';
import { type Expected, type Model, RULES, type Rules, WRONG_TYPE, WrongType } from './model/index.js';
import type { FuzzOptions } from './options.js';

const READS = { string: 'GET', hash: 'HGETALL', set: 'SMEMBERS' };

export interface Connected {
  takeReplies(): Buffer[];
}

export interface SpeakerParts<Client> {
  readonly client: Client;
  readonly model: Model;
  readonly requests: Requests;
  readonly rules?: Rules | undefined;
}

export class Speaker<Client extends Connected = TestClient> {
  readonly client: Client;
  readonly model: Model;
  protected readonly requests: Requests;
  readonly #rules: Rules;
  /** Requests whose replies have not been checked yet. */
  #asked: Asked[] = [];

  constructor({ client, model, requests, rules = RULES }: SpeakerParts<Client>) {
    this.client = client;
    this.model = model;
    this.requests = requests;
    this.#rules = rules;
  }

  /** Generates `count` requests that pass `suits`, applies them to the model, and returns their bytes. */
  ask(count: number, suits: (words: readonly Buffer[]) => boolean = () => true): Buffer {
    const pieces: Buffer[] = [];
    while (pieces.length < count) {
      const words = this.requests.next(this.model);
      if (suits(words)) pieces.push(this.askFor(words));
    }
    return Buffer.concat(pieces);
  }

  /** Like `ask`, for one request after which no other may be generated until `compare`. */
  askLast(): Buffer {
    return this.askFor(this.requests.last(this.model));
  }

  /** Requests that read all keys of the selected database. */
  askEverything(): Buffer[] {
    const reads = this.model.live().flatMap((key) => {
      const entry = this.model.peek(key);
      return entry?.tree?.reads(key) ?? [[READS[entry?.dict?.type ?? 'string'], key]];
    });
    return [['KEYS', '*'], ...reads].map((words) => this.askFor(words.map((word) => Buffer.from(word, 'latin1'))));
  }

  /** Like `ask`, for a given request. */
  askFor(words: readonly Buffer[], expected: Expected = this.predict(words)): Buffer {
    this.#asked.push({ words, expected });
    return request(...words);
  }

  /** Applies a command to the model. */
  protected predict([name, ...args]: readonly Buffer[]): Expected {
    const rule = this.#rules[(name as Buffer).toString('latin1').toLowerCase()];
    if (rule === undefined) throw new Error(`the model has no rule for ${name}`);
    try {
      return rule(this.model, args);
    } catch (error) {
      if (error instanceof WrongType) return WRONG_TYPE;
      throw error;
    }
  }

  /** Checks the received replies against the model's. */
  compare(options: FuzzOptions, round: number): void {
    const asked = this.#asked;
    this.#asked = [];
    const replies = this.client.takeReplies();
    for (const [i, one] of asked.entries()) {
      if (!isRight(one.expected, replies[i])) throw new FuzzFailure(options, round, one, replies[i]);
    }
    if (replies.length > asked.length) throw new Error(`${replies.length} replies to ${asked.length} requests`);
  }
}

function isRight(expected: Expected, reply: Buffer | undefined): boolean {
  if (reply === undefined) return false;
  return Buffer.isBuffer(expected) ? expected.equals(reply) : expected.accepts(reply);
}
