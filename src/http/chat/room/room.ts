/**
 * A chat room made of ordinary keys and a channel, so that any client can take part. Every step is one atomic
 * command, so concurrent writers are safe:
 *
 *   chat:{room}                 channel    messages, joins and leaves, as JSON
 *   chat:{room}:count           integer    number of the last message
 *   chat:{room}:message:<n>     JSON       a message; writing it deletes message n - 50
 *   chat:{room}:name:<name>     token      the name's owner; expires unless renewed
 *   chat:{room}:seat:<0..63>    token name a member; expires unless renewed
 *
 * The braces are literal: a hash tag that puts a room's keys in one cluster slot.
 */
import { type ChatEvent, type ChatMessage, messageOf } from './events.js';
import { textOf } from './rules.js';

/** Runs a command. The reply is a string, an integer, null or an array of these. */
export type Call = (words: readonly (string | number)[]) => Promise<unknown>;

/** The number of messages in the history. */
const KEPT = 50;
/** The TTL of each message. */
const KEPT_SECONDS = 30 * 24 * 3600;
/** The counter outlives the messages, so that numbering does not restart while any exist. */
const COUNT_SECONDS = KEPT_SECONDS + 24 * 3600;
/** The maximum number of members in a room. */
export const SEATS = 64;

/** The pattern of all rooms' channels. */
const ROOMS = 'chat:{*}';

/** A message is in the history, but its publication has failed. Saying it again would repeat it. */
export class Unannounced extends Error {
  override readonly name = 'Unannounced';

  constructor(cause: unknown) {
    super('the message is stored, but may not have reached the others', { cause });
  }
}

export class Room {
  readonly #call: Call;
  readonly name: string;
  readonly channel: string;

  /** `name` must come from `roomOf`. */
  constructor(call: Call, name: string) {
    this.#call = call;
    this.name = name;
    this.channel = `chat:{${name}}`;
  }

  messageKey(n: number): string {
    return `${this.channel}:message:${n}`;
  }

  nameKey(identity: string): string {
    return `${this.channel}:name:${identity}`;
  }

  seatKey(seat: number): string {
    return `${this.channel}:seat:${seat}`;
  }

  get countKey(): string {
    return `${this.channel}:count`;
  }

  /**
   * Stores and publishes a message. Throws a `ChatError` if the text is invalid, and `Unannounced` if the message is
   * only stored. Any other error says whether it was stored: the commands before the SET merely take a number.
   */
  async say(name: string, text: string): Promise<ChatMessage> {
    const said = textOf(text);
    const [n, , time] = (await Promise.all([
      this.#call(['INCR', this.countKey]),
      this.#call(['EXPIRE', this.countKey, COUNT_SECONDS]),
      this.#call(['TIME']),
    ])) as [number, number, [string, string]];
    const at = Number(time[0]) * 1000 + Math.floor(Number(time[1]) / 1000);
    const message: ChatMessage = { type: 'message', n, name, text: said, at };
    await this.#call(['SET', this.messageKey(n), JSON.stringify(message), 'EX', KEPT_SECONDS]);
    // A message that is not deleted expires, and the history does not show it.
    const [, published] = await Promise.allSettled([this.#trim(n), this.publish(message)]);
    if (published.status === 'rejected') throw new Unannounced(published.reason);
    return message;
  }

  /** Deletes what message `n` pushes out of the history. */
  async #trim(n: number): Promise<void> {
    const [last] = await Promise.all([
      this.#call(['GET', this.countKey]),
      this.#call(['DEL', this.messageKey(n - KEPT)]),
    ]);
    // The writer of message n + KEPT may have deleted this key before it was set.
    if (Number(last) >= n + KEPT) await this.#call(['DEL', this.messageKey(n)]);
  }

  async publish(event: ChatEvent): Promise<void> {
    await this.#call(['PUBLISH', this.channel, JSON.stringify(event)]);
  }

  /** The last messages, the oldest first. */
  async recent(): Promise<ChatMessage[]> {
    const last = Number((await this.#call(['GET', this.countKey])) ?? 0);
    const first = Math.max(1, last - KEPT + 1);
    if (!(last >= first)) return [];
    const keys = Array.from({ length: last - first + 1 }, (_, i) => this.messageKey(first + i));
    const texts = (await this.#call(['MGET', ...keys])) as (string | null)[];
    return texts.flatMap((text) => messageOf(text ?? '') ?? []);
  }

  /** Each seat's value: `token name`, or null if it is free. */
  async seats(): Promise<(string | null)[]> {
    const keys = Array.from({ length: SEATS }, (_, i) => this.seatKey(i));
    return (await this.#call(['MGET', ...keys])) as (string | null)[];
  }

  /** The members' names, sorted. */
  async people(): Promise<string[]> {
    const seats = await this.seats();
    const names = seats.flatMap((seat) => (seat === null ? [] : [seat.slice(seat.indexOf(' ') + 1)]));
    return [...new Set(names)].sort((a, b) => a.localeCompare(b));
  }
}

/** The rooms whose channel has a subscriber. */
export async function roomsInUse(call: Call): Promise<string[]> {
  const channels = (await call(['PUBSUB', 'CHANNELS', ROOMS])) as string[];
  return channels.flatMap((channel) => /^chat:\{([a-z0-9][a-z0-9-]*)\}$/.exec(channel)?.[1] ?? []).sort();
}
