/**
 * Routes each reply record (engine/layout/reply.ts) from a shard to its connection.
 *
 * Next: connection/connection.ts, or internal/internal-requests.ts for the acceptor's own requests.
 */

import {
  REPLY_BYTES,
  REPLY_CONNECTION,
  REPLY_COUNT,
  REPLY_EXCHANGE,
  REPLY_FLAGS,
  REPLY_HEADER,
  REPLY_LAST,
  REPLY_PART,
  REPLY_READY,
  REPLY_REFERENCES,
} from '../../engine/layout/reply.js';
import { readReferences } from '../../rings/messages/reply-records.js';
import type { Connection } from '../connection/connection.js';
import { endsAmidReply, type Part } from '../connection/exchange.js';
import type { Gatherer } from '../connection/gather.js';
import { INTERNAL } from '../shards/internal-connection.js';
import { releaseReferences } from '../shards/reference.js';
import type { ShardView } from '../shards/shard-view.js';

/** A reply record for an internal request. */
export interface InternalReply {
  readonly exchange: number;
  readonly part: Part;
  readonly count: number;
  readonly isPart: boolean;
  /** The record is no reply, but the shard's signal that it is ready to start. */
  readonly isReady: boolean;
  readonly last: boolean;
}

export interface ReplyDeliveryOptions {
  readonly gatherer: Gatherer;
  /** By id. */
  readonly connections: readonly (Connection | undefined)[];
  readonly onInternal: (reply: InternalReply) => void;
}

const NO_REFERENCES: readonly never[] = [];

export class ReplyDelivery {
  readonly #options: ReplyDeliveryOptions;
  /** A reply ring or a locked shard is being read. */
  isDelivering = false;
  /** The replies and their bytes since the dispatcher last took these counts. */
  replies = 0;
  replyBytes = 0;

  constructor(options: ReplyDeliveryOptions) {
    this.#options = options;
  }

  /** Delivers the record at address `record` in the shard's memory. */
  readonly deliver = (port: ShardView, record: number): void => {
    this.isDelivering = true;
    try {
      this.#route(port, record);
    } finally {
      this.isDelivering = false;
    }
  };

  #route(port: ShardView, record: number): void {
    const { bytes, unsigned, halves } = port.engine.low;
    const id = unsigned[(record + REPLY_CONNECTION) >> 2] as number;
    const exchangeId = unsigned[(record + REPLY_EXCHANGE) >> 2] as number;
    const flags = halves[(record + REPLY_FLAGS) >> 1] as number;
    const start = record + REPLY_HEADER;
    const end = start + (unsigned[(record + REPLY_BYTES) >> 2] as number);
    const references = unsigned[(record + REPLY_REFERENCES) >> 2] === 0 ? NO_REFERENCES : readReferences(port, record);
    const last = (flags & REPLY_LAST) !== 0;
    const count = halves[(record + REPLY_COUNT) >> 1] as number;
    const connection = this.#options.connections[id];
    this.replies += count;
    this.replyBytes += end - start;
    connection?.noteReplies(count, end - start, references);
    const hasWholeReplies = connection !== undefined && count !== 0 && !connection.isAmidReply;
    if (hasWholeReplies && connection.exchanges.length === 0 && references.length === 0) {
      if (!connection.replyMode.muted) connection.sendBytes(bytes, start, end);
      connection.noteDelivered(exchangeId, count, last);
      return;
    }
    const part: Part = { shard: port.shard, from: bytes, start, end, references };
    if (id === INTERNAL) {
      const isPart = (flags & REPLY_PART) !== 0;
      this.#options.onInternal({
        exchange: exchangeId,
        part,
        count,
        isPart,
        isReady: (flags & REPLY_READY) !== 0,
        last,
      });
      return;
    }
    if (connection === undefined) {
      releaseReferences(references);
      return;
    }
    const exchange = connection.find(exchangeId);
    if (exchange === undefined) {
      connection.send(part, endsAmidReply(count, last));
      connection.noteDelivered(exchangeId, count, last);
      return;
    }
    connection.deliver(exchange, part, count, last, this.#options.gatherer);
  }
}
