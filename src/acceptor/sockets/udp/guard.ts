/**
 * Protects against UDP reflection and amplification attacks. A datagram's source address can be spoofed, so an
 * unverified address gets
 *
 *   - no more datagrams answered in a second than `udp-rate`,
 *   - no reply that is more than `udp-reply-factor` times as long as its request.
 *
 * An address is verified while it has a TCP connection to this server, which cannot be spoofed. Loopback addresses
 * cannot be spoofed from outside either; `udp-trust-loopback` decides whether they count as verified.
 */
import { isLoopback } from '../../../rings/messages/client-address.js';

export interface GuardOptions {
  /** Maximum ratio of reply size to request size. `rate`: datagrams per second and address, 0 for no limit. */
  readonly replyFactor: () => number;
  readonly rate: () => number;
  readonly trustLoopback: () => boolean;
  readonly now: () => number;
}

/** Addresses are hashed to this many counters, and share one on collision. */
const COUNTERS = 65536;
const SECOND_MS = 1000;

export class UdpGuard {
  readonly #options: GuardOptions;
  /** Number of open TCP connections per address. */
  readonly #verified = new Map<string, number>();
  #counts: Uint32Array | undefined;
  /** The second that is being counted. */
  #second = 0;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** A TCP connection has been opened from an address. */
  opened(address: string | undefined): void {
    if (address === undefined) return;
    const plain = withoutPrefix(address);
    this.#verified.set(plain, (this.#verified.get(plain) ?? 0) + 1);
  }

  closed(address: string | undefined): void {
    if (address === undefined) return;
    const plain = withoutPrefix(address);
    const left = (this.#verified.get(plain) ?? 0) - 1;
    if (left > 0) this.#verified.set(plain, left);
    else this.#verified.delete(plain);
  }

  /** Whether the address is verified. */
  isVerified(address: string): boolean {
    return (isLoopback(address) && this.#options.trustLoopback()) || this.#verified.has(withoutPrefix(address));
  }

  /** Counts a datagram from an unverified address. Returns false if it exceeds the rate limit. */
  admits(address: string): boolean {
    const rate = this.#options.rate();
    if (rate === 0) return true;
    this.#counts ??= new Uint32Array(COUNTERS);
    const second = Math.floor(this.#options.now() / SECOND_MS);
    if (second !== this.#second) {
      this.#second = second;
      this.#counts.fill(0);
    }
    const at = hashOf(withoutPrefix(address)) % COUNTERS;
    const count = (this.#counts[at] as number) + 1;
    this.#counts[at] = count;
    return count <= rate;
  }

  /** Maximum reply size for an unverified address. */
  maxReplyBytes(requestBytes: number): number {
    return requestBytes * this.#options.replyFactor();
  }
}

/** Converts an IPv4-mapped IPv6 address to plain IPv4. */
function withoutPrefix(address: string): string {
  return address.startsWith('::ffff:') ? address.slice(7) : address;
}

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
