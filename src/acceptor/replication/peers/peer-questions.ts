/**
 * Asks the acceptors of all other nodes a question, outside the log. Nodes that are unreachable, silent or of a release
 * without questions are left out.
 *
 * Next: consensus/main-messages.ts, and consensus/peer-messages.ts on the other nodes.
 */
import { randomInt } from 'node:crypto';
import type { ToConsensus } from '../../../rings/messages/consensus.js';
import type { PeerAsks, QuestionNews } from '../../../rings/messages/questions.js';

const TIMEOUT_MS = 1000;

export type Answerer = (question: Uint8Array) => Uint8Array | Promise<Uint8Array>;
type PeerAnswerer = (question: Uint8Array, from: string) => ReturnType<Answerer>;

interface Asked {
  readonly answers: Uint8Array[];
  expected: number;
  readonly end: () => void;
}

export class PeerQuestions {
  readonly #post: (message: ToConsensus) => void;
  readonly #answerers = new Map<string, PeerAnswerer>();
  readonly #asked = new Map<number, Asked>();
  /** Random, so that a late answer to an earlier run matches no question of this one. */
  #number = randomInt(2 ** 47);

  constructor(post: (message: ToConsensus) => void) {
    this.#post = post;
  }

  /** Registers the function that answers a topic. A topic without one gets an empty answer. */
  answer(topic: string, answerer: PeerAnswerer): void {
    this.#answerers.set(topic, answerer);
  }

  /**
   * Resolves to the answers of the nodes that could be reached. They may run another release, so the caller must
   * validate them.
   */
  ask(topic: string, question: Uint8Array): Promise<Uint8Array[]> {
    const number = this.#number++;
    const answers: Uint8Array[] = [];
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.#asked.delete(number);
        resolve(answers);
      };
      const timer = setTimeout(end, TIMEOUT_MS);
      this.#asked.set(number, { answers, expected: Number.POSITIVE_INFINITY, end });
      this.#post({ type: 'ask-peers', number, topic, bytes: question });
    });
  }

  take(message: QuestionNews): void {
    if (message.type === 'peer-asks') {
      void this.#reply(message);
      return;
    }
    const asked = this.#asked.get(message.number);
    if (asked === undefined) return;
    if (message.type === 'peers-asked') asked.expected = message.count;
    else asked.answers.push(message.bytes);
    if (asked.answers.length >= asked.expected) asked.end();
  }

  async #reply({ from, number, topic, bytes: question }: PeerAsks): Promise<void> {
    const bytes = (await this.#answerers.get(topic)?.(question, from)) ?? new Uint8Array(0);
    this.#post({ type: 'answer-peer', to: from, number, bytes });
  }
}
