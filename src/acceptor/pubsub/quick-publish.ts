/**
 * PUBLISH and SPUBLISH without detours: the message goes from the framer's memory into the text for the subscribers, and
 * the reply waits for the end of the turn like the messages. What is not ordinary about a request is left to the command
 * (commands/pubsub.ts).
 */
import { performance } from 'node:perf_hooks';
import { type Command, commandById, commandId } from '../../commands/table.js';
import { ARG_EXTERNAL, FRAME_COMMAND, FRAME_HEADER } from '../../engine/layout/batch.js';
import type { Engine } from '../../wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import { wholeOf } from '../connection/slab.js';
import type { Name } from './delivery.js';
import { integerReplies } from './integer-replies.js';
import type { Posts } from './posts.js';
import type { PubSub } from './registry.js';
import { Written } from './written.js';

export interface QuickPublishOptions {
  readonly engine: Engine;
  readonly publisher: Pick<PubSub, 'publish' | 'publishWritten' | 'publishToShard'>;
  readonly posts: Posts;
  /** Whether the connection may publish just so: it is not subscribed in RESP2, and clients are not paused. */
  readonly isOrdinary: (connection: Connection) => boolean;
  /** Whether its user may use the channel. */
  readonly mayPublish: (connection: Connection, command: Command, channel: Name) => boolean;
  /** Counts and times what was done; `words` are the request's. */
  readonly note: (command: Command, connection: Connection, micros: number, words: () => string[]) => void;
  /** Counts several that took so long each. */
  readonly noteMany: (command: Command, count: number, micros: number) => void;
  /** Whether a command that took so long must be noted by itself. */
  readonly mayBeSlow: (micros: number) => boolean;
}

/** A look at the clock costs as much as publishing to a few: of these, one in so many is timed. */
const TIME_EVERY = 16;
const MANY = 64;

/** Where commands that take so long must be noted, each is looked at by itself. */
const GATHERED_MICROS = 1000;

const PUBLISH = commandId('publish');
const SPUBLISH = commandId('spublish');
const COMMANDS = { [PUBLISH]: commandById(PUBLISH) as Command, [SPUBLISH]: commandById(SPUBLISH) as Command };

export class QuickPublish {
  readonly #options: QuickPublishOptions;
  /** The framer's memory. */
  readonly #bytes: Buffer;
  readonly #written: Written;
  /** The channel of the last message: often that of the next one too. */
  #channel = '';
  #untimed = 0;
  /** What the last one took, in microseconds, and how many it told. */
  #micros = 0;
  #told = 0;

  constructor(options: QuickPublishOptions) {
    this.#options = options;
    this.#written = new Written(options.engine);
    this.#bytes = this.#written.bytes;
  }

  #nameAt(at: number, length: number): Name {
    const name = this.#channel;
    let same = name.length === length;
    for (let i = 0; same && i < length; i++) same = this.#bytes[at + i] === name.charCodeAt(i);
    if (!same) this.#channel = this.#bytes.toString('latin1', at, at + length);
    return this.#channel;
  }

  /** Answers the request in the frame at that address; false if it is another one, or not an ordinary one. */
  take(connection: Connection, frame: number): boolean {
    const { engine, publisher, isOrdinary, mayPublish, note } = this.#options;
    const { halves, unsigned } = engine;
    const id = halves[(frame + FRAME_COMMAND) >> 1] as number;
    if ((id !== PUBLISH && id !== SPUBLISH) || !isOrdinary(connection)) return false;
    const channelAt = frame + FRAME_HEADER + 4;
    const channelBytes = unsigned[(channelAt - 4) >> 2] as number;
    if ((channelBytes & ARG_EXTERNAL) !== 0) return false;
    const start = channelAt + ((channelBytes + 3) & ~3) + 4;
    const length = unsigned[(start - 4) >> 2] as number;
    if ((length & ARG_EXTERNAL) !== 0) return false;
    const command = COMMANDS[id] as Command;
    const channel = this.#nameAt(channelAt, channelBytes);
    if (!mayPublish(connection, command, channel)) return false;
    const isTimed = this.#told >= MANY || ++this.#untimed >= TIME_EVERY;
    const began = isTimed ? performance.now() : 0;
    const end = start + length;
    const told =
      id === PUBLISH
        ? publisher.publish(channel, this.#bytes, start, end)
        : publisher.publishToShard(channel, this.#bytes, start, end);
    if (!connection.muted) this.#reply(connection, told, 1);
    this.#told = told;
    connection.publishes = id === PUBLISH;
    if (isTimed) {
      this.#untimed = 0;
      this.#micros = (performance.now() - began) * 1000;
    }
    note(command, connection, this.#micros, () => [
      command.name,
      this.#bytes.toString('utf8', channelAt, channelAt + channelBytes),
      this.#bytes.toString('utf8', start, end),
    ]);
    return true;
  }
  /** Id of the command whose next requests the framer may gather: the client has published, and may do so freely. */
  gathered(connection: Connection): number {
    const { isOrdinary, mayBeSlow } = this.#options;
    const isFree = connection.user?.isUnrestricted !== false && !connection.muted;
    return isFree && !mayBeSlow(GATHERED_MICROS) && isOrdinary(connection) ? PUBLISH : 0;
  }

  /** Answers what has been gathered; `isLast`: nothing else of the client waits to be taken. */
  takeGathered(connection: Connection, isLast: boolean): void {
    const { note, noteMany, mayBeSlow } = this.#options;
    const written = this.#written;
    const { count } = written;
    const command = COMMANDS[PUBLISH] as Command;
    this.#untimed += count;
    const isTimed = this.#told >= MANY || this.#untimed >= TIME_EVERY;
    const began = isTimed ? performance.now() : 0;
    const channel = this.#nameAt(written.channelAt, written.channelBytes);
    this.#told = this.#tellGathered(connection, channel, isLast);
    if (isTimed) {
      this.#untimed = 0;
      this.#micros = ((performance.now() - began) * 1000) / count;
    }
    const micros = this.#micros;
    if (!mayBeSlow(micros)) {
      noteMany(command, count, micros);
      return;
    }
    written.each((_, start, end) => {
      note(command, connection, micros, () => [command.name, channel, this.#bytes.toString('utf8', start, end)]);
    });
  }

  /** All of it together, or one after the other if somebody must be told so; returns how many were told. */
  #tellGathered(connection: Connection, channel: Name, isLast: boolean): number {
    const { publisher } = this.#options;
    const written = this.#written;
    const together = publisher.publishWritten(channel, written);
    if (together !== undefined) {
      const { count } = written;
      if (!isLast || !connection.answerAtOnce(integerReplies(together, count)))
        this.#reply(connection, together, count);
      return together;
    }
    let told = 0;
    written.each((_, start, end) => {
      told = publisher.publish(channel, this.#bytes, start, end);
      this.#reply(connection, told, 1);
    });
    return told;
  }

  /** To as many messages, which as many subscribers were told each. */
  #reply(connection: Connection, told: number, count: number): void {
    const { posts } = this.#options;
    connection.post(wholeOf(integerReplies(told, count)), posts);
    posts.hurry();
  }
}
