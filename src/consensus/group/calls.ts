/** Request/response calls between nodes, over control frames. A call times out if either frame is lost. */

import type { ControlValue } from '../peers/control.js';
import type { NodeId } from '../raft/entry.js';
import type { Transport } from '../transport.js';

/** The body of a request or response. The receiver must validate it. */
export type CallBody = Readonly<Record<string, unknown>>;

interface Call {
  readonly to: NodeId;
  readonly until: number;
  /** Gets undefined if the request timed out or could not be sent. */
  readonly done: (answer: CallBody | undefined) => void;
}

const ASK = 'ask';
const ANSWER = 'answer';

export class Calls {
  readonly #transport: Transport;
  readonly #asked: (from: NodeId, body: CallBody, answer: (body: CallBody) => void) => void;
  readonly #calls = new Map<number, Call>();
  #number: number;

  /** `firstNumber` should be random, so that late responses to an earlier run match no call of this one. */
  constructor(
    transport: Transport,
    firstNumber: number,
    asked: (from: NodeId, body: CallBody, answer: (body: CallBody) => void) => void,
  ) {
    this.#transport = transport;
    this.#number = firstNumber;
    this.#asked = asked;
  }

  /** `until` is the deadline, on the clock passed to review(). */
  ask(to: NodeId, body: CallBody, until: number, done: (answer: CallBody | undefined) => void): void {
    const number = this.#number++;
    if (this.#transport.control(to, { kind: ASK, number, body })) this.#calls.set(number, { to, until, done });
    else done(undefined);
  }

  /** Handles a control frame. Returns false if it is neither a request nor a response. */
  take(from: NodeId, { kind, number, body }: ControlValue): boolean {
    if (kind !== ASK && kind !== ANSWER) return false;
    if (typeof number !== 'number' || typeof body !== 'object' || body === null) return true;
    if (kind === ASK) {
      this.#asked(from, body as CallBody, (answer) => {
        this.#transport.control(from, { kind: ANSWER, number, body: answer });
      });
      return true;
    }
    const call = this.#calls.get(number);
    if (call?.to === from) this.#end(number, call, body as CallBody);
    return true;
  }

  /** Fails the calls that have timed out. */
  review(now: number): void {
    if (this.#calls.size === 0) return;
    for (const [number, call] of this.#calls) if (now >= call.until) this.#end(number, call, undefined);
  }

  #end(number: number, { done }: Call, answer: CallBody | undefined): void {
    this.#calls.delete(number);
    done(answer);
  }
}
