/** Membership of a room under a unique name. It is a lease, so a crashed client disappears when it expires. */
import { type Call, type Room, SEATS } from './room.js';
import { ChatError, identityOf } from './rules.js';

/** The lease's duration, and how often to renew it. */
const LEASE_SECONDS = 30;
export const RENEW_MS = 10_000;

export class Seat {
  readonly #call: Call;
  readonly #room: Room;
  readonly #token: string;
  readonly #nameKey: string;
  #seatKey = '';
  #hasLeft = false;
  readonly name: string;

  private constructor(call: Call, room: Room, name: string, token: string) {
    this.#call = call;
    this.#room = room;
    this.name = name;
    this.#token = token;
    this.#nameKey = room.nameKey(identityOf(name));
  }

  /**
   * Joins the room. `name` must come from `nameOf`; `token` is a unique string without spaces. Throws a `ChatError` if
   * the name is taken or the room is full.
   */
  static async take(call: Call, room: Room, name: string, token: string): Promise<Seat> {
    const seat = new Seat(call, room, name, token);
    if (!(await seat.#claim(seat.#nameKey, token)))
      throw new ChatError(`somebody in ${room.name} is called ${name} already`);
    await seat.#sit();
    await room.publish({ type: 'joined', name });
    return seat;
  }

  get #mark(): string {
    return `${this.#token} ${this.name}`;
  }

  async #claim(key: string, value: string): Promise<boolean> {
    return (await this.#call(['SET', key, value, 'NX', 'EX', LEASE_SECONDS])) !== null;
  }

  /** Claims a free seat, retrying if another client gets it first. */
  async #sit(): Promise<void> {
    for (let tries = 0; tries < SEATS; tries++) {
      const seats = await this.#room.seats();
      const free = seats.flatMap((mark, seat) => (mark === null ? [seat] : []));
      // Pick by hash, so that clients joining at the same time try different seats.
      const seat = free[hashOf(this.#token) % free.length];
      if (seat === undefined) break;
      this.#seatKey = this.#room.seatKey(seat);
      if (await this.#claim(this.#seatKey, this.#mark)) return;
    }
    await this.#call(['DEL', this.#nameKey]);
    throw new ChatError(`${this.#room.name} is full`);
  }

  /** Resets the TTL of the name key and the seat key, and returns their values. */
  #renewed(): Promise<unknown[]> {
    const keys = [this.#nameKey, this.#seatKey];
    return Promise.all(keys.map((key) => this.#call(['GETEX', key, 'EX', LEASE_SECONDS])));
  }

  /** Renews the lease. Returns false if it had expired and another client has taken the name. */
  async renew(): Promise<boolean> {
    const [owner, mark] = await this.#renewed();
    // Do not reclaim the keys if `leave` was called meanwhile.
    if (this.#hasLeft) return true;
    if (owner !== this.#token && (owner !== null || !(await this.#claim(this.#nameKey, this.#token)))) return false;
    if (mark !== this.#mark) await this.#sit();
    return true;
  }

  /** Deletes only the keys still owned. They are renewed first, so they cannot expire between check and delete. */
  async leave(): Promise<void> {
    this.#hasLeft = true;
    const [owner, mark] = await this.#renewed();
    if (mark === this.#mark) await this.#call(['DEL', this.#seatKey]);
    if (owner === this.#token) await this.#call(['DEL', this.#nameKey]);
    await this.#room.publish({ type: 'left', name: this.name });
  }
}

function hashOf(text: string): number {
  let sum = 0;
  for (let i = 0; i < text.length; i++) sum = (sum * 31 + text.charCodeAt(i)) % 9973;
  return sum;
}
