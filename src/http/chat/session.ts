/** One browser's chat session: list the rooms, enter one, send messages, leave. Closing the page leaves the room. */
import { randomUUID } from 'node:crypto';
import { performance } from 'node:perf_hooks';
import { z } from 'zod';
import type { Listener } from '../channels/listener.js';
import { nameOfText } from '../channels/names.js';
import { checkChannel } from '../channels/permission.js';
import { sendTo } from '../channels/web-socket.js';
import type { HttpContext } from '../context.js';
import { Problem } from '../problem.js';
import { explain } from '../validation.js';
import type { Hub, Member } from './hub.js';
import {
  type Call,
  ChatError,
  nameOf,
  RateLimit,
  RENEW_MS,
  Room,
  roomOf,
  roomsInUse,
  Seat,
  Unannounced,
} from './room/index.js';

const Request = z.discriminatedUnion(
  'type',
  [
    z.strictObject({ type: z.literal('enter'), room: z.string(), name: z.string() }),
    z.strictObject({ type: z.literal('say'), text: z.string(), id: z.number().optional() }),
    z.strictObject({ type: z.literal('leave') }),
    z.strictObject({ type: z.literal('rooms') }),
  ],
  { error: 'type must be enter, say, leave or rooms' },
);

/** The part of Chat that a session needs. */
interface Hubs {
  readonly call: Call;
  hub(room: string): Hub;
  release(hub: Hub): void;
}

export class Session implements Member {
  readonly #context: HttpContext;
  readonly #chat: Hubs;
  readonly #listener: Listener;
  readonly #rate = new RateLimit();
  readonly #listRate = new RateLimit();
  #hub: Hub | undefined;
  #seat: Seat | undefined;
  #renewals: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(context: HttpContext, chat: Hubs, listener: Listener) {
    this.#context = context;
    this.#chat = chat;
    this.#listener = listener;
  }

  send(document: object): void {
    sendTo(this.#listener, document);
  }

  /** Handles one request. Rejects with a Problem to refuse it. */
  async serve(document: unknown): Promise<void> {
    const parsed = Request.safeParse(document);
    if (!parsed.success) throw new Problem(400, explain(parsed.error));
    const request = parsed.data;
    try {
      if (request.type === 'leave') await this.#leave();
      else if (request.type === 'rooms') await this.#sendRooms();
      else {
        this.#rate.check(performance.now());
        if (request.type === 'enter') await this.#enter(roomOf(request.room), nameOf(request.name));
        else await this.#say(request.text, request.id);
      }
    } catch (error) {
      if (error instanceof Unannounced) throw new Problem(504, error.message, {}, 'UNKNOWNOUTCOME');
      throw error instanceof ChatError ? new Problem(422, error.message) : error;
    }
  }

  async #enter(room: string, name: string): Promise<void> {
    await this.#leave();
    const hub = this.#chat.hub(room);
    const channel = nameOfText(hub.room.channel);
    for (const access of ['subscribe', 'publish'] as const) {
      checkChannel(this.#context, access, 'channel', channel, this.#listener.user);
    }
    this.#hub = hub;
    // Subscribe before reading the history, so that no message falls between the two.
    hub.add(this);
    try {
      this.#seat = await Seat.take(this.#chat.call, hub.room, name, randomUUID());
      const [messages, rooms] = await Promise.all([hub.room.recent(), this.#rooms(), hub.refresh()]);
      this.send({ type: 'entered', room, name, people: hub.people, messages, rooms });
    } catch (error) {
      await this.#leave();
      throw error;
    }
    this.#renewals = setInterval(() => void this.#renew(), RENEW_MS);
    // The socket may have closed during the awaits.
    if (this.#hasEnded) await this.#leave();
  }

  /** The rooms in use that this user may read. */
  async #rooms(): Promise<string[]> {
    return (await roomsInUse(this.#chat.call)).filter((room) => {
      const channel = nameOfText(new Room(this.#chat.call, room).channel);
      try {
        checkChannel(this.#context, 'subscribe', 'channel', channel, this.#listener.user);
        return true;
      } catch {
        return false;
      }
    });
  }

  /** The page asks every few seconds. A failure gets no answer, because the user has asked for nothing. */
  async #sendRooms(): Promise<void> {
    try {
      this.#listRate.check(performance.now());
      this.send({ type: 'rooms', rooms: await this.#rooms() });
    } catch {
      // The next request tries again.
    }
  }

  /** A message with an `id` is confirmed to its sender. */
  async #say(text: string, id: number | undefined): Promise<void> {
    if (this.#hub === undefined || this.#seat === undefined) throw new ChatError('enter a room first');
    checkChannel(this.#context, 'publish', 'channel', nameOfText(this.#hub.room.channel), this.#listener.user);
    await this.#hub.room.say(this.#seat.name, text);
    if (id !== undefined) this.send({ type: 'said', id });
  }

  async #renew(): Promise<void> {
    try {
      if ((await this.#seat?.renew()) !== false) return;
      this.send({ type: 'error', status: 409, detail: 'somebody else has your name now: enter again' });
      await this.#leave();
    } catch (error) {
      this.#logFailure(error);
    }
  }

  async #leave(): Promise<void> {
    const [hub, seat] = [this.#hub, this.#seat];
    this.#hub = undefined;
    this.#seat = undefined;
    clearInterval(this.#renewals);
    if (hub !== undefined) {
      hub.remove(this);
      this.#chat.release(hub);
    }
    await seat?.leave();
  }

  /** Called when the socket closes. */
  async end(): Promise<void> {
    this.#hasEnded = true;
    try {
      await this.#leave();
    } catch (error) {
      this.#logFailure(error);
    }
  }

  #logFailure(error: unknown): void {
    const { isStopping, log } = this.#context.server;
    if (!isStopping()) log.warning('a chat session failed', { error: String(error) });
  }
}
