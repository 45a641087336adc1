/**
 * The fast path of PUBLISH and SPUBLISH, tried before the router's usual steps. The payload is copied straight from the
 * framer's memory into the encoded message. The reply comes from quick-publish.ts and is coalesced like the messages.
 * Special cases fall back to handlers/pubsub.ts.
 *
 * Next: publisher.ts.
 */

import { performance } from 'node:perf_hooks';
import { type Command, commandById, commandId } from '../../config/commands/table.js';
import { ARG_EXTERNAL, FRAME_COMMAND, FRAME_HEADER, FRAME_SIZE } from '../../engine/layout/batch.js';
import { bufferOver } from '../../shards/wasm/buffer-over.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from '../connection/connection.js';
import { wholeOf } from '../connection/slab.js';
import { PUBLISH_BURST, QUICK_PUBLISH, type ServerStates } from '../connection/special-states.js';
import type { Name } from './delivery.js';
import { MessageRun } from './message-run.js';
import type { Posts } from './posts.js';
import type { PubSub } from './registry.js';

const ONCE: readonly Buffer[] = Array.from({ length: 256 }, (_, n) => Buffer.from(`:${n}\r\n`));
/** Longer runs are not cached. */
const KEPT_MAX = 256;

/** Runs are cached for the last number only, since it usually repeats. */
let number = 0;
let runs: (Buffer | undefined)[] = [];

/** Cached `:n\r\n` replies, single or repeated. The buffers are immutable, so a socket may keep them. */
function integerReplies(n: number, times: number): Buffer {
  if (times === 1) return ONCE[n] ?? Buffer.from(`:${n}\r\n`);
  if (n !== number) {
    number = n;
    runs = [];
  }
  const kept = runs[times];
  if (kept !== undefined) return kept;
  const made = Buffer.from(`:${n}\r\n`.repeat(times));
  if (times <= KEPT_MAX) runs[times] = made;
  return made;
}

export interface QuickPublishOptions {
  readonly engine: Engine;
  readonly publisher: Pick<PubSub, 'publish' | 'publishRun' | 'publishToShard'>;
  readonly posts: Posts;
  readonly states: ServerStates;
  /** Whether its user may use the channel. */
  readonly mayPublish: (connection: Connection, command: Command, channel: Name) => boolean;
  /** Records one call and its duration. `args` returns its arguments. */
  readonly note: (command: Command, connection: Connection, micros: number, args: () => Uint8Array[]) => void;
  /** Records `count` calls of `micros` each. */
  readonly noteMany: (command: Command, count: number, micros: number) => void;
  /** Whether a call of this duration must be recorded individually. */
  readonly mayBeSlow: (micros: number) => boolean;
}

/** Reading the clock costs as much as a small publish. Below MANY receivers, only one call in this many is timed. */
const TIME_EVERY = 16;
const MANY = 64;

/** Requests are not gathered if a call of this duration would count as slow. */
const GATHERED_MICROS = 1000;

const PUBLISH = commandId('publish');
const SPUBLISH = commandId('spublish');
const COMMANDS = { [PUBLISH]: commandById(PUBLISH) as Command, [SPUBLISH]: commandById(SPUBLISH) as Command };

export class QuickPublish {
  readonly #options: QuickPublishOptions;
  /** The framer's memory, as far as the current request needs it: one of the other two. */
  #bytes!: Buffer;
  #low!: Buffer;
  #whole!: Buffer;
  readonly #run: MessageRun;
  /** The last channel name, cached because it often repeats. */
  #channel = '';
  #untimed = 0;
  /** The last measured duration, and the last message's receiver count. */
  #micros = 0;
  #receivers = 0;

  constructor(options: QuickPublishOptions) {
    this.#options = options;
    const { engine } = options;
    this.#run = new MessageRun(engine);
    engine.follow(() => {
      this.#whole = bufferOver(engine.bytes);
      this.#low = this.#whole.subarray(0, engine.low.bytes.length);
      this.#bytes = this.#low;
    });
  }

  #nameAt(at: number, length: number): Name {
    const name = this.#channel;
    let same = name.length === length;
    for (let i = 0; same && i < length; i++) same = this.#bytes[at + i] === name.charCodeAt(i);
    if (!same) this.#channel = this.#bytes.toString('latin1', at, at + length);
    return this.#channel;
  }

  /** Answers the request at address `frame`. Returns false if the fast path does not apply. */
  take(connection: Connection, frame: number): boolean {
    const { engine, publisher, states, mayPublish, note } = this.#options;
    const frameEnd = frame + engine.wordAt(frame + FRAME_SIZE);
    const { halves, unsigned } = engine.viewsUpTo(frameEnd);
    this.#bytes = frameEnd <= this.#low.length ? this.#low : this.#whole;
    const id = halves[(frame + FRAME_COMMAND) >> 1] as number;
    if ((id !== PUBLISH && id !== SPUBLISH) || !states.allow(QUICK_PUBLISH, connection)) return false;
    const channelAt = frame + FRAME_HEADER + 4;
    const channelBytes = unsigned[(channelAt - 4) >> 2] as number;
    if ((channelBytes & ARG_EXTERNAL) !== 0) return false;
    const start = channelAt + ((channelBytes + 3) & ~3) + 4;
    const length = unsigned[(start - 4) >> 2] as number;
    if ((length & ARG_EXTERNAL) !== 0) return false;
    const command = COMMANDS[id] as Command;
    const channel = this.#nameAt(channelAt, channelBytes);
    if (!mayPublish(connection, command, channel)) return false;
    const isTimed = this.#receivers >= MANY || ++this.#untimed >= TIME_EVERY;
    const began = isTimed ? performance.now() : 0;
    const end = start + length;
    const receivers =
      id === PUBLISH
        ? publisher.publish(channel, this.#bytes, start, end)
        : publisher.publishToShard(channel, this.#bytes, start, end);
    if (!connection.replyMode.muted) this.#reply(connection, receivers, 1);
    this.#receivers = receivers;
    connection.publishes = id === PUBLISH;
    if (isTimed) {
      this.#untimed = 0;
      this.#micros = (performance.now() - began) * 1000;
    }
    note(command, connection, this.#micros, () => [
      this.#bytes.subarray(channelAt, channelAt + channelBytes),
      this.#bytes.subarray(start, end),
    ]);
    return true;
  }

  /** Returns PUBLISH's id if the framer may gather a run of this client's requests, or else 0. */
  gathered(connection: Connection): number {
    const { states, mayBeSlow } = this.#options;
    return states.allow(PUBLISH_BURST, connection) && !mayBeSlow(GATHERED_MICROS) ? PUBLISH : 0;
  }

  /** Answers a gathered run. `isLast`: no further input of the client is waiting. */
  takeGathered(connection: Connection, isLast: boolean): void {
    const { note, noteMany, mayBeSlow } = this.#options;
    const run = this.#run;
    const { count } = run;
    const command = COMMANDS[PUBLISH] as Command;
    this.#untimed += count;
    const isTimed = this.#receivers >= MANY || this.#untimed >= TIME_EVERY;
    const began = isTimed ? performance.now() : 0;
    const channel = this.#nameAt(run.channelAt, run.channelBytes);
    this.#receivers = this.#deliverGathered(connection, channel, isLast);
    if (isTimed) {
      this.#untimed = 0;
      this.#micros = ((performance.now() - began) * 1000) / count;
    }
    const micros = this.#micros;
    if (!mayBeSlow(micros)) {
      noteMany(command, count, micros);
      return;
    }
    run.each((_, start, end) => {
      note(command, connection, micros, () => [
        this.#bytes.subarray(run.channelAt, run.channelAt + run.channelBytes),
        this.#bytes.subarray(start, end),
      ]);
    });
  }

  /** Delivers the run at once, or message by message if required. Returns the receivers per message. */
  #deliverGathered(connection: Connection, channel: Name, isLast: boolean): number {
    const { publisher } = this.#options;
    const run = this.#run;
    const together = publisher.publishRun(channel, run);
    if (together !== undefined) {
      const { count } = run;
      if (!isLast || !connection.answerAtOnce(integerReplies(together, count)))
        this.#reply(connection, together, count);
      return together;
    }
    let receivers = 0;
    run.each((_, start, end) => {
      receivers = publisher.publish(channel, this.#bytes, start, end);
      this.#reply(connection, receivers, 1);
    });
    return receivers;
  }

  /** Posts `count` identical replies. */
  #reply(connection: Connection, receivers: number, count: number): void {
    const { posts } = this.#options;
    connection.post(wholeOf(integerReplies(receivers, count)), posts);
    posts.hurry();
  }
}
