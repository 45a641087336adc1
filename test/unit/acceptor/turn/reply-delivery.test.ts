/** Each reply record reaches its connection. */
import { beforeEach, expect, it } from 'vitest';
import { Connection } from '../../../../src/acceptor/connection/connection.js';
import { Exchange } from '../../../../src/acceptor/connection/exchange.js';
import type { Gatherer } from '../../../../src/acceptor/connection/gather.js';
import { WritePool } from '../../../../src/acceptor/connection/write-pool.js';
import { INTERNAL } from '../../../../src/acceptor/shards/internal-connection.js';
import type { ShardPort } from '../../../../src/acceptor/shards/shard-port.js';
import { type InternalReply, ReplyDelivery } from '../../../../src/acceptor/turn/reply-delivery.js';
import {
  REFERENCE_BLOB,
  REFERENCE_SIZE,
  REPLY_BYTES,
  REPLY_CONNECTION,
  REPLY_COUNT,
  REPLY_EXCHANGE,
  REPLY_FLAGS,
  REPLY_HEADER,
  REPLY_LAST,
  REPLY_REFERENCES,
} from '../../../../src/engine/layout/reply.js';
import { FakeSocket } from '../../../support/fake-socket.js';

const CLIENT = 1;
const RECORD = 64;

let socket: FakeSocket;
let client: Connection;
let internal: InternalReply[];
let unread: number[];
let deliver: (exchange: number, text: string, record?: Partial<Answer>) => void;

interface Answer {
  readonly connection: number;
  readonly count: number;
  readonly last: boolean;
  /** Address of a value that has stayed in the shard's memory. */
  readonly blob: number;
}

beforeEach(() => {
  socket = new FakeSocket();
  client = new Connection(CLIENT, socket.asSocket, new WritePool());
  internal = [];
  unread = [];
  const delivery = new ReplyDelivery({
    gatherer: {} as Gatherer,
    connections: [undefined, client],
    onInternal: (reply) => internal.push(reply),
  });
  const bytes = Buffer.alloc(1024);
  const engine = {
    bytes,
    unsigned: new Uint32Array(bytes.buffer),
    halves: new Uint16Array(bytes.buffer),
  };
  const port = {
    shard: 0,
    epoch: 0,
    engine: { ...engine, low: engine },
    releaseBlob: (blob: number) => unread.push(blob),
  } as unknown as ShardPort;
  deliver = (exchange, text, { connection = CLIENT, count = 1, last = true, blob = 0 } = {}) => {
    bytes.writeUInt32LE(connection, RECORD + REPLY_CONNECTION);
    bytes.writeUInt32LE(exchange, RECORD + REPLY_EXCHANGE);
    bytes.writeUInt16LE(last ? REPLY_LAST : 0, RECORD + REPLY_FLAGS);
    bytes.writeUInt16LE(count, RECORD + REPLY_COUNT);
    bytes.writeUInt32LE(text.length, RECORD + REPLY_BYTES);
    bytes.writeUInt32LE(blob === 0 ? 0 : 1, RECORD + REPLY_REFERENCES);
    bytes.write(text, RECORD + REPLY_HEADER);
    const reference = (RECORD + REPLY_HEADER + text.length + 7) & ~7;
    bytes.fill(0, reference, reference + REFERENCE_SIZE);
    bytes.writeUInt32LE(blob, reference + REFERENCE_BLOB);
    delivery.deliver(port, RECORD);
  };
});

it('sends replies of an unopened exchange immediately, and tracks its progress', () => {
  deliver(1, '+a\r\n', { count: 2, last: false });
  expect([client.delivered, client.deliveredPart]).toEqual([-1, 2]);
  deliver(1, '+b\r\n');
  expect([client.delivered, client.deliveredPart]).toEqual([1, 0]);
  expect(socket.take().toString()).toBe('+a\r\n+b\r\n');
});

it('buffers replies until earlier exchanges have ended', () => {
  client.open(new Exchange(1, 1, 1, 0, false));
  client.open(new Exchange(2, 1, 1, 0, false));
  deliver(2, '+second\r\n');
  expect(socket.take()).toHaveLength(0);
  deliver(1, '+first\r\n');
  expect(socket.take().toString()).toBe('+first\r\n+second\r\n');
  expect(client.exchanges).toHaveLength(0);
});

it('forwards replies to internal requests', () => {
  deliver(7, '+OK\r\n', { connection: INTERNAL });
  expect(internal).toMatchObject([{ exchange: 7, count: 1, last: true, isPart: false }]);
});

it('releases values meant for a closed connection', () => {
  deliver(1, '', { connection: CLIENT + 1, blob: 8 });
  expect(unread).toEqual([8]);
  expect(socket.take()).toHaveLength(0);
});
