/**
 * Keeps the pipelined units of a client in order. Units that take the same way to the log follow each other without waiting.
 * Any other one starts when the earlier ones are answered. One that reads here also holds back the later ones.
 */
import { Fifo } from '../../base/fifo.js';
import type { Client } from '../../clients/client.js';

export type Way = 'read' | 'dry run' | 'entry';

export interface Ordered {
  /** Asked when it is next: a script may have turned out to write while this one waited. */
  way(): Way;
  /** Must call `pipeline.pass` once the unit is on its way or answered, and `pipeline.end` once it is answered. */
  start(pipeline: Pipeline, way: Way): void;
}

export class Pipeline {
  readonly #waiting = new Fifo<Ordered>();
  readonly #onAnswered: () => void;
  #unanswered = 0;
  #isTaken = false;
  /** The way of the unanswered ones. */
  #way: Way = 'read';
  #isAdvancing = false;

  constructor(onAnswered: () => void) {
    this.#onAnswered = onAnswered;
  }

  add(unit: Ordered): void {
    this.#waiting.push(unit);
    this.#advance();
  }

  pass(way: Way): void {
    this.#way = way;
    this.#isTaken = false;
    this.#advance();
  }

  end(): void {
    this.#unanswered--;
    this.#onAnswered();
    this.#advance();
  }

  #advance(): void {
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    for (let next = this.#waiting.first; next !== undefined && !this.#isTaken; next = this.#waiting.first) {
      const way = next.way();
      if (this.#unanswered !== 0 && (way === 'read' || way !== this.#way)) break;
      this.#waiting.shift();
      this.#isTaken = true;
      this.#unanswered++;
      next.start(this, way);
    }
    this.#isAdvancing = false;
  }
}

export class ClientOrder {
  readonly #pipelines = new WeakMap<Client, Pipeline>();
  /** Units that have been added and not answered. */
  #open = 0;

  get isIdle(): boolean {
    return this.#open === 0;
  }

  add(client: Client, unit: Ordered): void {
    let pipeline = this.#pipelines.get(client);
    if (pipeline === undefined) {
      pipeline = new Pipeline(() => this.#open--);
      this.#pipelines.set(client, pipeline);
    }
    this.#open++;
    pipeline.add(unit);
  }
}
