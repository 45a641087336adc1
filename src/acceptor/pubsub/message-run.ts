/** A run of messages to one channel, which the framer has already encoded in RESP2 (engine/wire/publish.ts). */
import { DIRECT_IN } from '../../engine/layout/memory.js';
import {
  PUBLISH_CHANNEL,
  PUBLISH_COUNT,
  PUBLISH_END,
  PUBLISH_HEAD,
  PUBLISH_TEXTS,
} from '../../engine/layout/publish.js';
import { copyBytes } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';

const PUSH = 0x3e;
/** Up to this length, a byte loop is faster than a call. */
const LOOP_MAX = 128;

export class MessageRun {
  readonly #engine: Engine;
  readonly start = DIRECT_IN + PUBLISH_TEXTS;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  #word(at: number): number {
    return this.#engine.low.unsigned[(DIRECT_IN + at) >> 2] as number;
  }

  get count(): number {
    return this.#word(PUBLISH_COUNT);
  }

  get end(): number {
    return this.#word(PUBLISH_END);
  }

  get channelBytes(): number {
    return this.#word(PUBLISH_CHANNEL);
  }

  /** Address of the channel name in the first message. Its offset is the same in all of them. */
  get channelAt(): number {
    const { channelBytes } = this;
    const digits = channelBytes < 10 ? 1 : channelBytes < 100 ? 2 : String(channelBytes).length;
    return this.start + PUBLISH_HEAD + digits + 2;
  }

  /** Calls `found` with each message's address and payload range. */
  each(found: (text: number, payload: number, end: number) => void): void {
    const { end } = this;
    const { bytes } = this.#engine.low;
    const toLength = this.channelAt + this.channelBytes + 3 - this.start;
    for (let text = this.start; text < end;) {
      let length = 0;
      let at = text + toLength;
      for (; bytes[at] !== 0x0d; at++) length = length * 10 + (bytes[at] as number) - 0x30;
      found(text, at + 2, at + 2 + length);
      text = at + 2 + length + 2;
    }
  }

  /** Copies the messages, converting them to pushes for RESP3. */
  copyTo(to: Buffer, at: number, isResp3: boolean): void {
    const { start, end } = this;
    const { bytes } = this.#engine.low;
    if (end - start > LOOP_MAX) copyBytes(to, at, bytes, start, end - start);
    else for (let i = start, j = at; i < end; i++, j++) to[j] = bytes[i] as number;
    if (!isResp3) return;
    this.each((text) => {
      to[at + text - this.start] = PUSH;
    });
  }
}
