/**
 * Ends the connections to a node that has gone silent: soon if it leads no group, and otherwise when a follower would give
 * up too. A machine without power closes nothing, so requests would wait for their timeouts. A node that has only handed
 * over still answers a probe, and keeps its connections: to end them would leave the outcome of their writes unknown.
 */
import type { FailureTimes } from '../../../rings/messages/trouble.js';
import type { LinkAddress } from './dial.js';
import { addressKey, type Liveness } from './liveness.js';

/** A node is probed when a connection has waited for this long. */
const QUIET_MS = 150;

/** - owed: a reply is due. - patient: a request waits for a key, or for as long as its node leads. */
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
  readonly liveness: Liveness;
  readonly leads: (address: LinkAddress) => boolean;
  /** Asks the node, unless a probe is under way. The outcome goes to `liveness`. */
  readonly probe: (address: LinkAddress) => void;
  readonly times: () => Pick<FailureTimes, 'replacedMs' | 'unreachableMs'>;
}

interface Progress {
  bytesRead: number;
  /** When it last had input, or nothing to wait for. */
  at: number;
}

export class SilenceWatch {
  readonly #ports: SilencePorts;
  readonly #watched = new Map<Watched, Progress>();

  constructor(ports: SilencePorts) {
    this.#ports = ports;
  }

  /** Returns the function to call when the connection has closed. */
  add(watched: Watched): () => void {
    watched.isReplaceable ||= this.#ports.leads(watched.address);
    this.#watched.set(watched, { bytesRead: 0, at: this.#ports.liveness.now() });
    return () => void this.#watched.delete(watched);
  }

  /** Called periodically. */
  review(): void {
    const { liveness, leads, probe, times } = this.#ports;
    const now = liveness.now();
    for (const [watched, progress] of this.#watched) {
      if (!this.#isWaiting(watched, progress)) progress.at = now;
      if (!watched.isReplaceable || now - progress.at < QUIET_MS) continue;
      const { address, dialMs } = watched;
      probe(address);
      const limitMs = Math.max(leads(address) ? times().unreachableMs : times().replacedMs, 2 * dialMs);
      // The node's silence may date from a question of long ago.
      if (Math.min(liveness.silentMs(address) ?? 0, now - progress.at) >= limitMs) this.#endAll(address);
    }
  }

  #isWaiting(watched: Watched, progress: Progress): boolean {
    const wait = watched.wait();
    if (wait === 'none') return false;
    const leads = this.#ports.leads(watched.address);
    const before = progress.bytesRead;
    watched.isReplaceable ||= leads;
    progress.bytesRead = watched.bytesRead();
    return progress.bytesRead === before && !(leads && wait === 'patient');
  }

  /** The idle connections go too, or their next requests would wait again. */
  #endAll(address: LinkAddress): void {
    const leads = this.#ports.leads(address);
    for (const watched of this.#watched.keys()) {
      if (addressKey(watched.address) !== addressKey(address) || (leads && watched.wait() === 'patient')) continue;
      this.#watched.delete(watched);
      watched.end();
    }
  }
}
