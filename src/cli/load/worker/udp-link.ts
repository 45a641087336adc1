/** A UDP socket. Reassembles multi-datagram replies before the engine parses them. */

import { createSocket, type Socket } from 'node:dgram';
import type { Address } from '../../shared/dialer.js';
import type { Link, LinkOwner } from './link.js';
import type { LoadEngine } from './load-engine.js';
import type { WritePool } from './write-pool.js';

const HEADER = 8;
/** Socket buffer size, large enough that a burst of replies is not dropped on this side. */
const BUFFER_BYTES = 4 * 1024 * 1024;
/** Limit on replies under reassembly. The oldest is evicted first. */
const PARTIAL_MAX = 1024;

interface PartialReply {
  readonly fragments: (Buffer | undefined)[];
  missing: number;
  /** Microseconds since the run began. */
  readonly since: number;
}

export interface UdpOptions {
  readonly engine: LoadEngine;
  readonly pool: WritePool;
  readonly owner: LinkOwner;
  readonly readAt: number;
  readonly readBytes: number;
  /** Request timeout in microseconds. An older partial reply is discarded. */
  readonly timeout: number;
}

export class UdpLink implements Link {
  readonly number: number;
  readonly #options: UdpOptions;
  readonly #address: Address;
  readonly #partial = new Map<number, PartialReply>();
  #socket: Socket | undefined;

  constructor(number: number, address: Address, options: UdpOptions) {
    this.number = number;
    this.#address = address;
    this.#options = options;
  }

  open(): void {
    const { engine, owner } = this.#options;
    const { host, port } = this.#address;
    const socket = createSocket({ type: host.includes(':') ? 'udp6' : 'udp4' });
    this.#socket = socket;
    // A closed port causes an ICMP error. The requests themselves then time out.
    socket.on('error', (error) => owner.onRefused(this, error));
    socket.on('message', (message) => this.#onMessage(message));
    socket.on('connect', () => {
      try {
        socket.setRecvBufferSize(BUFFER_BYTES);
        socket.setSendBufferSize(BUFFER_BYTES);
      } catch {
        // Keep the system's default size.
      }
      engine.exports.opened(this.number, 0, 0, owner.time());
      owner.onOpen(this);
    });
    socket.connect(port, host);
  }

  #onMessage(message: Buffer): void {
    const { owner, engine } = this.#options;
    if (message.length < HEADER) {
      this.#receive(0x10000, Buffer.alloc(0));
      return;
    }
    const id = message.readUInt16BE(0);
    const count = message.readUInt16BE(4);
    const body = message.subarray(HEADER);
    if (count <= 1 || engine.exports.awaits(this.number, id) === 0) this.#receive(id, body);
    else this.#collect(id, message.readUInt16BE(2), count, body);
    owner.onReceived(this);
  }

  #collect(id: number, sequence: number, count: number, body: Buffer): void {
    const now = this.#options.owner.time();
    let partial = this.#partial.get(id);
    // Request ids wrap around, so fragments may remain from an earlier, incomplete reply.
    if (partial === undefined || partial.fragments.length !== count || now - partial.since > this.#options.timeout) {
      partial = { fragments: Array.from({ length: count }, () => undefined), missing: count, since: now };
      this.#partial.delete(id);
      this.#partial.set(id, partial);
      if (this.#partial.size > PARTIAL_MAX) this.#partial.delete(this.#partial.keys().next().value as number);
    }
    if (sequence >= count || partial.fragments[sequence] !== undefined) return;
    partial.fragments[sequence] = Buffer.from(body);
    if (--partial.missing !== 0) return;
    this.#partial.delete(id);
    this.#receive(id, Buffer.concat(partial.fragments as Buffer[]));
  }

  #receive(id: number, body: Buffer): void {
    const { engine, owner, readAt, readBytes } = this.#options;
    const length = Math.min(body.length, readBytes);
    engine.bytes.set(body.subarray(0, length), readAt);
    engine.exports.receivedDatagram(this.number, id, readAt, length, owner.time());
  }

  flush(): void {
    const { engine, pool } = this.#options;
    const socket = this.#socket;
    if (socket === undefined) return;
    while (engine.exports.hasUnbuilt(this.number) !== 0) {
      const length = engine.exports.build(this.number, pool.current, pool.size);
      if (length === 0) return;
      // Copy, because the send is asynchronous and the region is reused at once.
      socket.send(Buffer.from(engine.bytes.slice(pool.current, pool.current + length)));
    }
  }

  abandon(): void {}

  close(): void {
    this.#socket?.close();
    this.#socket = undefined;
  }
}
