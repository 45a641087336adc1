/**
 * The machine memory that nodes have claimed for large writes on their way to the log. The other nodes leave it free.
 * A node has one claim at a time.
 */

import type { Environment } from '../../environment.js';
import type { PeerQuestions } from '../peers/peer-questions.js';

/** The question is the bytes in decimal, and 0 ends the claim. */
const CLAIM = 'claim';
/** The end of a claim may be lost. It lapses after one write timeout for its check, and one for its write. */
const TIMEOUTS = 2;

export class Claims {
  readonly #peers: PeerQuestions;
  readonly #server: Environment;
  readonly #others = new Map<string, { readonly bytes: number; readonly until: number }>();

  constructor(peers: PeerQuestions, server: Environment, onChange: () => void) {
    this.#peers = peers;
    this.#server = server;
    peers.answer(CLAIM, (question, from) => {
      const until = server.elapsed() + TIMEOUTS * server.config.current.clusterWriteTimeout;
      const bytes = numberIn(question);
      if (bytes > 0) this.#others.set(from, { bytes, until });
      else this.#others.delete(from);
      onChange();
      return new Uint8Array(0);
    });
  }

  /** The bytes that all other nodes have claimed. */
  get ofOthers(): number {
    if (this.#others.size === 0) return 0;
    let sum = 0;
    for (const [from, { bytes, until }] of this.#others) {
      if (this.#server.elapsed() > until) this.#others.delete(from);
      else sum += bytes;
    }
    return sum;
  }

  /** Replaces this node's claim. When it resolves, the claims that others made before they got this one have arrived. */
  async set(bytes: number): Promise<void> {
    await this.#peers.ask(CLAIM, Buffer.from(String(Math.ceil(bytes))));
  }
}

export function numberIn(text: Uint8Array): number {
  return Number(Buffer.from(text).toString()) || 0;
}
