/**
 * Tickets authenticate an EventSource or WebSocket, for which a web page cannot set headers. A ticket is valid once and
 * for 30 seconds, so one that leaks into an access log is useless.
 *
 * A browser reconnects a broken event stream with the same URL. The used ticket is then accepted if `Last-Event-ID`
 * holds the secret id that the stream sent to that client.
 */
import { randomBytes } from 'node:crypto';
import type { User } from '../../acceptor/acl/user.js';

export const TICKET_SECONDS = 30;
/** How long a broken stream may reconnect. */
const RECONNECT_SECONDS = 300;
/** Above this count, the oldest ticket is dropped. */
const MAX_TICKETS = 10_000;
const BYTES = 24;

interface Ticket {
  readonly user: User;
  /** Expiry, in milliseconds on the monotonic clock. */
  readonly until: number;
}

/** A ticket that has opened an event stream. */
interface Used {
  readonly user: User;
  /** The event id, known only to the stream's client. */
  readonly id: string;
  /** Open streams. A client may reconnect before the server notices that its old stream broke. */
  streams: number;
  /** Expiry; applies only while no stream is open. */
  until: number;
}

export class Tickets {
  /** Oldest first. */
  readonly #unused = new Map<string, Ticket>();
  /** Used tickets: those with open streams, and those whose streams have all ended (in expiry order). */
  readonly #inUse = new Map<string, Used>();
  readonly #disconnected = new Map<string, Used>();

  issue(user: User, now: number): string {
    for (const [ticket, { until }] of this.#unused) {
      if (until > now && this.#unused.size < MAX_TICKETS) break;
      this.#unused.delete(ticket);
    }
    const ticket = randomBytes(BYTES).toString('base64url');
    this.#unused.set(ticket, { user, until: now + TICKET_SECONDS * 1000 });
    return ticket;
  }

  /** The owner of the request's ticket, if it is valid. `lastEvent` is the `Last-Event-ID` header. */
  userOf(query: URLSearchParams | undefined, now: number, lastEvent?: string | string[]): User | undefined {
    const ticket = query?.get('ticket');
    if (typeof ticket !== 'string') return undefined;
    return this.redeem(ticket, now) ?? this.#reconnectingUser(ticket, lastEvent, now);
  }

  /** Consumes the ticket and returns its owner if it was valid. */
  redeem(ticket: string, now: number): User | undefined {
    const open = this.#unused.get(ticket);
    this.#unused.delete(ticket);
    return open !== undefined && open.until > now ? open.user : undefined;
  }

  #reconnectingUser(ticket: string, id: string | string[] | undefined, now: number): User | undefined {
    const used = this.#inUse.get(ticket) ?? this.#disconnected.get(ticket);
    return used !== undefined && used.id === id && (used.streams > 0 || used.until > now) ? used.user : undefined;
  }

  /** Records a stream opened with the ticket. Returns the event id that the client needs to reconnect. */
  begin(ticket: string, user: User): string {
    const used = this.#inUse.get(ticket) ??
      this.#disconnected.get(ticket) ?? { user, id: randomBytes(BYTES).toString('base64url'), streams: 0, until: 0 };
    used.streams++;
    this.#disconnected.delete(ticket);
    this.#inUse.set(ticket, used);
    return used.id;
  }

  /** Records that a stream has closed. */
  end(ticket: string, now: number): void {
    const used = this.#inUse.get(ticket);
    if (used === undefined || --used.streams > 0) return;
    used.until = now + RECONNECT_SECONDS * 1000;
    this.#inUse.delete(ticket);
    this.#disconnected.set(ticket, used);
    for (const [other, { until }] of this.#disconnected) {
      if (until > now && this.#disconnected.size <= MAX_TICKETS) break;
      this.#disconnected.delete(other);
    }
  }

  /** Revokes all tickets of a user. */
  forget(user: User): void {
    for (const tickets of [this.#unused, this.#inUse, this.#disconnected]) {
      for (const [ticket, its] of tickets) if (its.user === user) tickets.delete(ticket);
    }
  }
}
