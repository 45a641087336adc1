/**
 * A chat session over the Redis protocol: one connection for commands, and one subscribed to the room's channel.
 * Reports each message once, and reports joins and leaves.
 */
import { randomUUID } from 'node:crypto';
import { createClient } from 'redis';
import {
  eventOf,
  movesBetween,
  nameOf,
  RateLimit,
  RENEW_MS,
  Room,
  roomOf,
  roomsInUse,
  Seat,
} from '../../dist/lib/chat.js';

/** How often the member list is polled, in addition to a refresh on every join or leave event. */
const POLL_MS = 5000;
const CONNECT_MS = 5000;

export class Visit {
  #client;
  #listener;
  #room;
  #seat;
  #on;
  #timers = [];
  #shown = new Set();
  #rate = new RateLimit();
  people = [];

  /** `on` has message(message), moves({come, gone}) and trouble(text). */
  static async begin(url, room, name, on) {
    const visit = new Visit();
    visit.#on = on;
    const socket = {
      connectTimeout: CONNECT_MS,
      reconnectStrategy: (retries) => visit.#seat !== undefined && Math.min(5000, 100 * 2 ** retries),
    };
    visit.#client = createClient({ url, socket });
    visit.#listener = visit.#client.duplicate();
    for (const client of [visit.#client, visit.#listener]) client.on('error', (error) => visit.#fail(error));
    try {
      await Promise.all([visit.#client.connect(), visit.#listener.connect()]);
      await visit.#enter(roomOf(room), nameOf(name));
      return visit;
    } catch (error) {
      visit.#close();
      throw error;
    }
  }

  #call = (words) => this.#client.sendCommand(words.map(String));

  get room() {
    return this.#room.name;
  }

  get name() {
    return this.#seat.name;
  }

  async #enter(room, name) {
    this.#room = new Room(this.#call, room);
    // Subscribe before reading the history, so that no message falls in between.
    await this.#listener.subscribe(this.#room.channel, (text) => this.#onEvent(text));
    this.#seat = await Seat.take(this.#call, this.#room, name, randomUUID());
    for (const message of await this.#room.recent()) this.#show(message);
    this.people = await this.#room.people();
    this.#timers = [
      setInterval(() => this.#try(this.refreshPeople()), POLL_MS),
      setInterval(() => this.#try(this.#renew()), RENEW_MS),
    ];
  }

  #onEvent(text) {
    const event = eventOf(text);
    if (event?.type === 'message') this.#show(event);
    else if (event !== undefined) this.#try(this.refreshPeople());
  }

  #show(message) {
    // Message numbers may restart with the server, so include the time.
    const id = `${message.n} ${message.at}`;
    if (this.#shown.has(id)) return;
    this.#shown.add(id);
    this.#on.message(message);
  }

  /** Fetches the member list and reports any changes. */
  async refreshPeople() {
    const people = await this.#room.people();
    const moves = movesBetween(this.people, people);
    this.people = people;
    if (this.#timers.length > 0 && moves.come.length + moves.gone.length > 0) this.#on.moves(moves);
    return people;
  }

  async #renew() {
    if (!(await this.#seat.renew())) this.#fail(new Error('somebody else has your name now'));
  }

  #try(promise) {
    promise.catch((error) => this.#fail(error));
  }

  #fail(error) {
    if (this.#seat !== undefined) this.#on.trouble(error.message || error.code);
  }

  async say(text) {
    this.#rate.check(performance.now());
    await this.#room.say(this.#seat.name, text);
  }

  rooms() {
    return roomsInUse(this.#call);
  }

  async end() {
    for (const timer of this.#timers.splice(0)) clearInterval(timer);
    try {
      await this.#seat.leave();
    } finally {
      this.#close();
    }
  }

  #close() {
    for (const client of [this.#client, this.#listener]) if (client.isOpen) client.destroy();
  }
}
