/** memcached over UDP (doc/protocol.txt, "UDP protocol"), with injected network faults. */
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isNth } from './faults.js';
import { answerText, frameText } from './memcached-text.js';
import { Store } from './store.js';

const HEADER = 8;

export interface UdpFaults {
  /** Every n-th reply is dropped. */
  loseEvery?: number;
  /** Every n-th reply comes twice. */
  twiceEvery?: number;
  /** Every n-th reply is delayed until the client's next request, which follows the timeout. */
  lateEvery?: number;
  /** Every n-th request also gets a reply with an unknown id. */
  strangeEvery?: number;
  /** Maximum payload of a datagram. A longer reply is split and sent in reverse order. */
  pieces?: number;
}

export class UdpServer {
  readonly faults: UdpFaults = {};
  readonly store = new Store({});
  /** Late replies, by the port of the client. */
  readonly #held = new Map<number, () => void>();
  #socket: Socket | undefined;
  port = 0;
  requests = 0;
  lost = 0;
  twice = 0;
  /** Number of delayed replies, and how many of those have been sent. */
  held = 0;
  late = 0;
  strange = 0;

  async start(): Promise<this> {
    const socket = createSocket('udp4');
    this.#socket = socket;
    socket.on('message', (message, from) => this.#onMessage(message, from));
    socket.bind(this.port, '127.0.0.1');
    await once(socket, 'listening');
    socket.setRecvBufferSize(1 << 20);
    this.port = socket.address().port;
    return this;
  }

  async stop(): Promise<void> {
    const socket = this.#socket;
    this.#socket = undefined;
    if (socket === undefined) return;
    socket.close();
    await once(socket, 'close');
  }

  #onMessage(message: Buffer, from: RemoteInfo): void {
    const id = message.readUInt16BE(0);
    const framed = frameText(message.subarray(HEADER), 0);
    if (framed === undefined) throw new Error('a request that is not whole');
    this.requests++;
    const datagrams = this.#datagramsOf(id, Buffer.from(answerText(this.store, framed.request)));
    const send = () => {
      for (const datagram of datagrams) this.#socket?.send(datagram, from.port, from.address);
    };
    const { loseEvery, twiceEvery, lateEvery, strangeEvery } = this.faults;
    const sendLate = this.#held.get(from.port);
    if (sendLate !== undefined) {
      this.#held.delete(from.port);
      this.late++;
      sendLate();
    }
    if (isNth(this.requests, strangeEvery)) {
      this.strange++;
      this.#socket?.send(frame(id ^ 0x8000, 0, 1, Buffer.from('END\r\n')), from.port, from.address);
    }
    if (isNth(this.requests, loseEvery)) {
      this.lost++;
    } else if (isNth(this.requests, lateEvery)) {
      this.held++;
      this.#held.set(from.port, send);
    } else {
      send();
      if (!isNth(this.requests, twiceEvery)) return;
      this.twice++;
      send();
    }
  }

  #datagramsOf(id: number, reply: Buffer): Buffer[] {
    const most = this.faults.pieces ?? reply.length;
    const count = Math.ceil(reply.length / most);
    const pieces = Array.from({ length: count }, (_, i) =>
      frame(id, i, count, reply.subarray(i * most, (i + 1) * most)),
    );
    return pieces.reverse();
  }
}

function frame(id: number, place: number, count: number, body: Buffer): Buffer {
  const header = Buffer.alloc(HEADER);
  header.writeUInt16BE(id, 0);
  header.writeUInt16BE(place, 2);
  header.writeUInt16BE(count, 4);
  return Buffer.concat([header, body]);
}
