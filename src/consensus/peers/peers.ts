/**
 * The TCP transport between nodes (docs/internals/peers.md). Each node dials every other and sends only on the
 * connections it dialled. So nodes need not agree on who dials, each direction fails and recovers independently, and
 * "connected" means "can send". Received messages go to consensus/peer-messages.ts.
 */
import type { Server } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import type { MessagePort } from 'node:worker_threads';
import { type ClientAddress, NOWHERE } from '../../rings/messages/client-address.js';
import { guestGroupOf } from '../../rings/messages/guest-address.js';
import { type Address, type Peer, type PeerSecrets, parseAddress } from '../../rings/messages/peer-address.js';
import type { NodeId } from '../raft/entry.js';
import type { Message } from '../raft/message.js';
import type { Transport, TransportEvents } from '../transport.js';
import { type ControlValue, readControl, writeControl } from './control.js';
import { readForward, writeForward } from './forward.js';
import { CONTROL, FORWARD, Malformed, MESSAGE_BASE } from './frame.js';
import { FrameBatch } from './frame-batch.js';
import { type Hello, readClientAddress, writeClientAddress } from './hello.js';
import { IncomingConnections } from './incoming.js';
import { isUrgent } from './message-types.js';
import { ALIVE_MS, type Counters, type PeersOptions } from './options.js';
import { Outgoing, type Traffic } from './outgoing.js';
import { probeMaxLevel } from './probe.js';
import { readMessage } from './read-message.js';
import { replaceCertificates, serve } from './sockets.js';
import { acceptTunnels, openTunnel } from './tunnel.js';
import { sizeOf, writeMessage } from './write-message.js';

const NO_BYTES = new Uint8Array(0);
/** Kind of the control frame that announces a new client address. */
const CLIENTS = 'clients';

function trafficOf(message: Message): Traffic {
  if (isUrgent(message)) return 'urgent';
  return (message.type === 'append' && message.entries.length > 0) || message.type === 'snapshot' ? 'data' : 'small';
}

function shareConnection(one: Message, other: Message): boolean {
  return one.to === other.to && isUrgent(one) === isUrgent(other);
}

export class Peers implements Transport {
  readonly #options: PeersOptions;
  readonly #events: TransportEvents;
  readonly #outgoing = new Map<NodeId, Outgoing>();
  readonly #incoming: IncomingConnections;
  readonly #hellos = new Map<NodeId, Hello>();
  /** The way to each of this node's guests, by group. */
  readonly #guests = new Map<string, MessagePort>();
  readonly #server: Server;
  readonly #timer: NodeJS.Timeout;
  #members: ReadonlyMap<NodeId, string> = new Map();
  #isClosed = false;
  hasFasterPeer = false;
  readonly counters: Counters = { malformed: 0, refused: 0, dropped: 0 };

  constructor(options: PeersOptions, events: TransportEvents) {
    this.#options = { ...options };
    this.#events = events;
    this.#incoming = new IncomingConnections(this.#options, this.counters, {
      hello: (hello) => this.#greeted(hello),
      frame: (from, type, body) => this.#take(from, type, body),
      read: (hasMore) => events.read?.(hasMore),
      carrying: events.carrying,
      foreign: (id) => events.foreign?.(id),
      gone: (id) => this.#review(id),
      guestFor: ({ guest, group = '' }) => {
        const port = this.#guests.get(guest ?? group);
        return port && ((socket, remote) => openTunnel(port, socket, remote));
      },
    });
    this.#server = serve(options.tls, (socket) => this.#incoming.accept(socket, socket.remoteAddress ?? ''));
    this.#timer = setInterval(() => this.#tick(), options.aliveMs ?? ALIVE_MS);
  }

  get #isGuest(): boolean {
    return guestGroupOf(this.#options.own.address) !== undefined;
  }

  /** Listens on this node's peer address. A guest gets its connections from its host instead (`connectThreads`). */
  listen(done: (error?: Error) => void): void {
    if (this.#isGuest) {
      done();
      return;
    }
    const { host, port } = parseAddress(this.#options.own.address) as Address;
    this.#server.once('error', done);
    this.#server.listen({ host, port }, () => {
      this.#server.off('error', done);
      this.#server.on('error', (error) =>
        this.#options.log('warning', 'nodes can not connect', {
          reason: error.message,
          action: "if files have run out, raise 'ulimit -n' or LimitNOFILE",
        }),
      );
      done();
    });
  }

  /** `port` is one end of a channel between a host and its guest of `group`. */
  connectThreads(group: string, port: MessagePort): void {
    if (this.#isGuest) {
      acceptTunnels(port, (stream, remote) => this.#incoming.accept(stream, remote));
      return;
    }
    this.#guests.set(group, port);
    // A port reports its close only while it is being read.
    port.on('message', () => {}).on('close', () => this.#guests.get(group) === port && this.#guests.delete(group));
  }

  /** Uses new certificates for future connections. */
  useTls(tls: SecureContextOptions): void {
    this.#options.tls = tls;
    replaceCertificates(this.#server, tls);
  }

  /** Renews all connections, so that none outlasts the secret that let it in. */
  useSecrets(secrets: PeerSecrets): void {
    if (isDeepStrictEqual(secrets, this.#options.secrets)) return;
    this.#options.secrets = secrets;
    this.#reconnect('the cluster-secret options have changed');
  }

  #reconnect(reason: string): void {
    this.#incoming.close();
    for (const peer of this.#outgoing.values()) peer.reconnect(reason);
  }

  /** Advertises a new client address. */
  serveClientsAt(client: ClientAddress): void {
    this.#options.own = { ...this.#options.own, client };
    this.broadcast({ kind: CLIENTS, ...writeClientAddress(client) });
  }

  /** Sets the nodes to stay connected to. Any other node is dialled only while it is connected to this one. */
  setPeers(peers: readonly Peer[]): void {
    const others = peers.filter(({ id }) => id !== this.#options.own.from);
    this.#members = new Map(others.map(({ id, address }) => [id, address]));
    this.#compareTicks();
    this.#options.hasGuests = peers.some(({ address }) => guestGroupOf(address) !== undefined);
    for (const id of new Set([...this.#outgoing.keys(), ...this.#members.keys()])) this.#review(id);
  }

  send(messages: readonly Message[]): void {
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i] as Message;
      let earlier = i - 1;
      while (earlier >= 0 && !shareConnection(messages[earlier] as Message, message)) earlier--;
      if (earlier < 0) this.#sendFrom(i, messages);
    }
  }

  forward(to: NodeId, data: readonly Uint8Array[]): boolean {
    const bytes = data.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const peer = this.#outgoing.get(to);
    if (peer?.hasSpace(bytes, 'data') !== true) return false;
    const batch = new FrameBatch();
    writeForward(batch, data);
    peer.write(batch);
    return true;
  }

  control(to: NodeId, value: ControlValue, payload: Uint8Array = NO_BYTES, overtakes = false): boolean {
    const ordered = payload.byteLength > 0 ? 'data' : 'small';
    const peer = this.#outgoing.get(to);
    if (peer?.hasSpace(payload.byteLength, overtakes ? 'urgent' : ordered) !== true) return false;
    const batch = new FrameBatch();
    writeControl(batch, value, payload);
    peer.write(batch, overtakes);
    return true;
  }

  /** Sends to all connected members. Returns how many it was sent to. */
  broadcast(value: ControlValue, payload: Uint8Array = NO_BYTES): number {
    return [...this.#members.keys()].filter((id) => this.control(id, value, payload)).length;
  }

  isConnected(id: NodeId): boolean {
    return this.#outgoing.get(id)?.isOpen === true;
  }

  maxLevelOf(id: NodeId): number | undefined {
    const isThere = this.isConnected(id) || this.#incoming.initiatorHello(id) !== undefined;
    return isThere ? this.#hellos.get(id)?.maxLevel : undefined;
  }

  askMaxLevel(id: NodeId, address: string, done: (maxLevel: number | undefined) => void): void {
    const known = this.maxLevelOf(id);
    if (known === undefined) probeMaxLevel({ id, address }, this.#options, done);
    else done(known);
  }

  requireLevel(level: number): void {
    if (level !== this.#options.own.level) this.#options.own = { ...this.#options.own, level };
  }

  requireGroup(group: string): void {
    this.#options.own = { ...this.#options.own, group };
  }

  enterGroup(group: string): void {
    this.requireGroup(group);
    this.#reconnect('this node has a log now');
  }

  clientAddress(id: NodeId): ClientAddress {
    const { own } = this.#options;
    return id === own.from ? own.client : (this.#hellos.get(id)?.client ?? NOWHERE);
  }

  /** host:port where a node listens for nodes, '' if that is not known. */
  peerAddress(id: NodeId): string {
    const { own } = this.#options;
    return id === own.from ? own.address : (this.#members.get(id) ?? this.#hellos.get(id)?.address ?? '');
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#server.close();
    for (const peer of this.#outgoing.values()) peer.close();
    this.#outgoing.clear();
    this.#incoming.close();
  }

  /** Sends the message at `start` in one batch with the later ones for its connection. */
  #sendFrom(start: number, messages: readonly Message[]): void {
    const first = messages[start] as Message;
    const peer = this.#outgoing.get(first.to);
    const batch = new FrameBatch();
    let isDataLost = false;
    for (let i = start; i < messages.length; i++) {
      const message = messages[i] as Message;
      if (i !== start && !shareConnection(first, message)) continue;
      const traffic = trafficOf(message);
      if (peer?.hasSpace(sizeOf(message), traffic, batch.bytes) === true) writeMessage(batch, message);
      else {
        this.counters.dropped++;
        isDataLost ||= traffic === 'data';
      }
    }
    if (batch.bytes > 0) peer?.write(batch, isUrgent(first));
    if (isDataLost) this.#events.unreachable(first.to);
  }

  #take(from: NodeId, type: number, body: Uint8Array): void {
    switch (type) {
      case FORWARD:
        this.#events.forwarded(from, readForward(body));
        return;
      case CONTROL: {
        const { value, payload } = readControl(body);
        if (value.kind === CLIENTS) this.#moved(from, readClientAddress(value));
        else this.#events.control(from, value, payload);
        return;
      }
      default:
        if (type < MESSAGE_BASE) throw new Malformed(`a frame of type ${type} is out of place`);
        this.#events.message(readMessage(type, body, from, this.#options.own.from));
    }
  }

  #moved(from: NodeId, client: ClientAddress): void {
    const hello = this.#hellos.get(from);
    if (hello !== undefined) this.#hellos.set(from, { ...hello, client });
  }

  #noteHello(hello: Hello): void {
    this.#hellos.set(hello.from, hello);
    this.#compareTicks();
  }

  #compareTicks(): void {
    const { tickMs = 0 } = this.#options.own;
    const node = [...this.#members.keys()].find((id) => (this.#hellos.get(id)?.tickMs ?? tickMs) < tickMs);
    if (node !== undefined && !this.hasFasterPeer)
      this.#options.log('warning', 'another node has a shorter cluster-tick, so reads here use no lease', {
        node,
        action: 'give all nodes the same cluster-tick',
      });
    this.hasFasterPeer = node !== undefined;
  }

  #greeted(hello: Hello): void {
    this.#noteHello(hello);
    this.#review(hello.from);
    this.#outgoing.get(hello.from)?.retryNow();
  }

  /** Opens, replaces or closes the outgoing connection to a node, as needed. */
  #review(id: NodeId): void {
    if (this.#isClosed) return;
    const member = this.#members.get(id);
    const address = member ?? this.#incoming.initiatorHello(id)?.address;
    const isOwnWish = member !== undefined;
    const peer = this.#outgoing.get(id);
    if (peer?.destination.address === address && (peer === undefined || peer.destination.isOwnWish === isOwnWish))
      return;
    this.#outgoing.delete(id);
    peer?.close();
    if (address === undefined) return;
    const events = {
      connected: (isConnected: boolean, advertised: ClientAddress) => {
        const { client } = this.#options.own;
        // The address may have changed since the hello was sent.
        if (isConnected && advertised !== client) this.control(id, { kind: CLIENTS, ...writeClientAddress(client) });
        this.#events.connected(id, isConnected);
      },
      hello: (hello: Hello) => this.#noteHello(hello),
      carrying: (bytes: number) => this.#events.carrying(id, bytes),
    };
    this.#outgoing.set(id, new Outgoing({ id, address, isOwnWish }, this.#options, this.counters, events));
  }

  #tick(): void {
    for (const peer of this.#outgoing.values()) peer.tick();
    this.#incoming.tick();
  }
}
