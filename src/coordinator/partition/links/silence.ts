/**
 * Ends the connections to a node that has gone silent, once it leads no group. A machine without power closes nothing,
 * so requests would wait for their timeouts, long after another node has taken over. A node that has only handed over
 * still answers a probe, and keeps its connections: to end them would leave the outcome of their writes unknown.
 */
import type { LinkAddress } from './dial.js';

/** Time is counted in reviews, so a node that was stalled itself suspects nobody. */
const REVIEW_MS = 100;
/** A node is probed when a connection has waited for this many reviews. */
const QUIET_REVIEWS = 2;

/** - owed: a reply is due. - patient: a request waits for a key. */
export type Wait = 'none' | 'owed' | 'patient';

export interface Watched {
  readonly address: LinkAddress;
  /** Unless this is set, it is ended only if its node has led since it was opened. */
  isReplaceable: boolean;
  /** How long it took to open. A probe of a distant node takes as long. */
  readonly dialMs: number;
  readonly wait: () => Wait;
  readonly bytesRead: () => number;
  readonly end: () => void;
}

export interface SilencePorts {
  readonly leads: (address: LinkAddress) => boolean;
  /** Resolves to whether the node has answered. */
  readonly probe: (address: LinkAddress) => Promise<boolean>;
  /** A node is silent if a probe takes longer. */
  readonly limitMs: () => number;
}

interface Progress {
  bytesRead: number;
  quietReviews: number;
}

/** A node that owes the answer to a probe. */
interface Suspect {
  reviews: number;
  isProbing: boolean;
}

export function addressKey({ host, port, guest = '' }: LinkAddress): string {
  return `${host} ${port} ${guest}`;
}

export class SilenceWatch {
  readonly #ports: SilencePorts;
  readonly #watched = new Map<Watched, Progress>();
  /** By `addressKey`. */
  #suspects = new Map<string, Suspect>();

  constructor(ports: SilencePorts) {
    this.#ports = ports;
  }

  /** Returns the function to call when the connection has closed. */
  add(watched: Watched): () => void {
    watched.isReplaceable ||= this.#ports.leads(watched.address);
    this.#watched.set(watched, { bytesRead: 0, quietReviews: 0 });
    return () => void this.#watched.delete(watched);
  }

  /** Call every REVIEW_MS. */
  review(): void {
    const suspects = new Map<string, Suspect>();
    for (const [watched, progress] of this.#watched) {
      if (!this.#isQuiet(watched, progress)) continue;
      const key = addressKey(watched.address);
      const suspect = suspects.get(key) ?? this.#suspect(key, watched.address);
      const limitMs = Math.max(this.#ports.limitMs(), 2 * watched.dialMs);
      suspects.set(key, suspect);
      if (suspect.reviews * REVIEW_MS >= limitMs && !this.#ports.leads(watched.address)) this.#endAll(key);
    }
    this.#suspects = suspects;
  }

  #isQuiet(watched: Watched, progress: Progress): boolean {
    const wait = watched.wait();
    if (wait === 'none') {
      progress.quietReviews = 0;
      return false;
    }
    const leads = this.#ports.leads(watched.address);
    const bytesRead = watched.bytesRead();
    const isWaiting = bytesRead === progress.bytesRead && !(leads && wait === 'patient');
    watched.isReplaceable ||= leads;
    progress.bytesRead = bytesRead;
    progress.quietReviews = isWaiting ? progress.quietReviews + 1 : 0;
    return watched.isReplaceable && progress.quietReviews >= QUIET_REVIEWS;
  }

  #suspect(key: string, address: LinkAddress): Suspect {
    const suspect = this.#suspects.get(key) ?? { reviews: -1, isProbing: false };
    suspect.reviews++;
    if (suspect.isProbing) return suspect;
    suspect.isProbing = true;
    void this.#ports.probe(address).then((hasAnswered) => {
      suspect.isProbing = false;
      if (hasAnswered) suspect.reviews = -1;
    });
    return suspect;
  }

  /** The idle connections go too, or their next requests would wait again. */
  #endAll(key: string): void {
    for (const watched of this.#watched.keys()) {
      if (addressKey(watched.address) !== key) continue;
      this.#watched.delete(watched);
      watched.end();
    }
  }
}
