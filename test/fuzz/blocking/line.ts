/** The model of waiting: a list of blocked requests, which are repeated in order of arrival when their keys change. */
import { type Expected, Model, RULES, typeOf, WRONG_TYPE, WrongType } from '../model/index.js';

export interface Request {
  readonly words: readonly string[];
  /** If it blocks: the keys and the type that it waits for. */
  readonly waits?: { readonly keys: readonly string[]; readonly type: 'list' | 'zset' };
  /** The key that it may add elements to. */
  readonly feeds?: string;
}

export interface Sender {
  readonly database: number;
  readonly protocol: 2 | 3;
  expect(request: Request, reply: Expected): void;
}

export class Line {
  readonly #model = new Model(2);
  /** In order of arrival. */
  readonly waiting = new Map<Sender, Request>();

  run(sender: Sender, request: Request): void {
    if (!this.#attempt(sender, request)) this.waiting.set(sender, request);
    else if (request.feeds !== undefined) this.#serve([request.feeds]);
  }

  /** The number of pairs of database and key that are waited for. */
  get keys(): number {
    return new Set([...this.waiting].flatMap(([{ database }, { waits }]) => waits?.keys.map((key) => key + database)))
      .size;
  }

  #serve(ready: string[]): void {
    for (let key = ready[0]; key !== undefined; ready.shift(), key = ready[0]) {
      for (const [sender, request] of this.waiting) {
        const { waits, feeds } = request;
        this.#model.selected = sender.database;
        if (!waits?.keys.includes(key) || typeOf(this.#model.peek(key)) !== waits.type) continue;
        this.#attempt(sender, request);
        this.waiting.delete(sender);
        if (feeds !== undefined && !ready.includes(feeds)) ready.push(feeds);
      }
    }
  }

  /** Returns false if the request blocks. */
  #attempt(sender: Sender, request: Request): boolean {
    const model = this.#model;
    model.selected = sender.database;
    model.protocol = sender.protocol;
    if (request.waits?.keys.every((key) => model.peek(key) === undefined)) return false;
    const [name = '', ...args] = request.words;
    try {
      sender.expect(
        request,
        RULES[name.toLowerCase()]?.(
          model,
          args.map((arg) => Buffer.from(arg)),
        ) as Expected,
      );
    } catch (error) {
      if (!(error instanceof WrongType)) throw error;
      sender.expect(request, WRONG_TYPE);
    }
    return true;
  }
}
