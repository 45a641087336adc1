/** Incoming peer connections. Only the newest from each node is kept, with the urgent one that follows it. */
import type { Duplex } from 'node:stream';
import type { NodeId } from '../raft/entry.js';
import { type ConnectionEvents, PeerConnection } from './connection.js';
import { HELLO, Malformed, PROGRESS, PROOF, REFUSAL } from './frame.js';
import { Greeting } from './handshake.js';
import { encodeRefusal, type Hello, hasOtherLog, NO_GUEST, problemWith } from './hello.js';
import type { Counters, PeersOptions } from './options.js';

/** Limit on connections still in the handshake. Further ones are closed at once. */
const HANDSHAKES_MAX = 64;
/** The same refusal is logged again after this many ticks. */
const LOG_AGAIN_TICKS = 120;

export interface IncomingEvents {
  readonly hello: (hello: Hello) => void;
  readonly frame: (from: NodeId, type: number, body: Uint8Array) => void;
  readonly read: (hasMore: boolean) => void;
  /** A slow frame of this size is arriving. */
  readonly carrying: (from: NodeId, bytes: number) => void;
  /** A node with another log was refused. */
  readonly foreign: (id: NodeId) => void;
  /** The node's incoming connection has closed. */
  readonly gone: (id: NodeId) => void;
  /** Returns where a connection goes that is for one of this node's guests. */
  readonly guestFor: (hello: Hello) => ((socket: Duplex, remote: string) => void) | undefined;
}

export class IncomingConnections {
  readonly #options: PeersOptions;
  readonly #counters: Counters;
  readonly #events: IncomingEvents;
  readonly #handshaking = new Set<PeerConnection>();
  readonly #nodes = new Map<NodeId, PeerConnection>();
  readonly #urgent = new Map<NodeId, PeerConnection>();
  readonly #hellos = new Map<NodeId, Hello>();
  readonly #logged = new Set<string>();
  #ticks = 0;

  constructor(options: PeersOptions, counters: Counters, events: IncomingEvents) {
    this.#options = options;
    this.#counters = counters;
    this.#events = events;
  }

  /** The hello of a connected node that has this node in its peer list. */
  initiatorHello(id: NodeId): Hello | undefined {
    const hello = this.#hellos.get(id);
    return hello?.isOwnWish === true ? hello : undefined;
  }

  accept(socket: Duplex, remote: string): void {
    if (this.#handshaking.size >= HANDSHAKES_MAX) {
      socket.destroy();
      return;
    }
    let id: NodeId | undefined;
    let greeting: Greeting | undefined;
    const events: ConnectionEvents = {
      read: this.#events.read,
      frame: (type, body) => {
        if (id !== undefined) this.#events.frame(id, type, body);
        else if (greeting === undefined && type === HELLO) {
          greeting = new Greeting(connection, body, this.#options.secrets);
          id = this.#greet(connection, greeting, remote);
        } else if (greeting !== undefined && type === PROOF) {
          greeting.takeProof(body);
          id = this.#answer(connection, greeting, remote);
        } else throw new Malformed('it has not said who it is');
      },
      closed: (reason, ending) => {
        if (ending === 'malformed') this.#counters.malformed++;
        this.#handshaking.delete(connection);
        if (id !== undefined) this.#ended(connection, id, reason, ending === 'malformed');
        else if (ending === 'version') this.#refuse({ address: remote, reason });
        else this.#log('verbose', 'a connection of no node', { address: remote, reason });
      },
    };
    const connection = new PeerConnection(socket, events, true);
    this.#handshaking.add(connection);
  }

  /** Returns the node's id if that completes the handshake. A guest checks the secret itself. */
  #greet(connection: PeerConnection, greeting: Greeting, remote: string): NodeId | undefined {
    const pass = this.#events.guestFor(greeting.hello);
    if (pass === undefined) return greeting.challenge() ? undefined : this.#answer(connection, greeting, remote);
    this.#handshaking.delete(connection);
    pass(connection.release(), remote);
    return undefined;
  }

  #answer(connection: PeerConnection, greeting: Greeting, remote: string): NodeId | undefined {
    const { hello } = greeting;
    // The secret comes first: the other reasons tell names.
    const problem = greeting.problem ?? problemWith(hello, this.#options);
    if (problem !== undefined) {
      if (greeting.problem === undefined && hasOtherLog(hello, this.#options.own)) this.#events.foreign(hello.from);
      if (problem !== NO_GUEST) this.#refuse({ node: hello.from, address: remote, reason: problem });
      connection.writeFrame(REFUSAL, encodeRefusal(problem));
      connection.end('refused');
      return undefined;
    }
    if (hello.isUrgent && !this.#nodes.has(hello.from)) {
      // This node may have restarted, and a leader must know that before it sends a heartbeat (raft/progress.ts).
      connection.close('its first connection has ended');
      return undefined;
    }
    greeting.accept({ ...this.#options.own, to: hello.from, isOwnWish: false });
    this.#handshaking.delete(connection);
    this.#urgent.get(hello.from)?.close('the node has connected again');
    if (hello.isUrgent) this.#urgent.set(hello.from, connection);
    else this.#register(connection, hello, remote);
    return hello.from;
  }

  #register(connection: PeerConnection, hello: Hello, remote: string): void {
    const older = this.#nodes.get(hello.from);
    this.#nodes.set(hello.from, connection);
    this.#hellos.set(hello.from, hello);
    if (older !== undefined) {
      // The old connection may be half-open, or two nodes may share this id.
      this.#log('notice', 'a node has connected again', { node: hello.from, address: remote });
      older.close('the node has connected again');
    }
    this.#events.hello(hello);
  }

  #ended(connection: PeerConnection, id: NodeId, reason: string, isMalformed: boolean): void {
    if (isMalformed)
      this.#options.log('warning', 'a node has sent what is no frame', {
        node: id,
        reason,
        action: 'check the network between the nodes, and that only nodes use the peer port',
      });
    if (this.#urgent.get(id) === connection) this.#urgent.delete(id);
    if (this.#nodes.get(id) !== connection) return;
    this.#nodes.delete(id);
    this.#hellos.delete(id);
    this.#events.gone(id);
  }

  #refuse(fields: Readonly<Record<string, string>>): void {
    this.#counters.refused++;
    const action = 'give that node the cluster options of this one and a compatible version, or stop it';
    this.#log('warning', 'a node is not let in', { ...fields, action });
  }

  /** Suppresses repeated lines, because a refused node retries every second. */
  #log(level: 'verbose' | 'notice' | 'warning', message: string, fields: Readonly<Record<string, string>>): void {
    const line = JSON.stringify(fields);
    if (this.#logged.has(line)) return;
    if (this.#logged.size < HANDSHAKES_MAX) this.#logged.add(line);
    this.#options.log(level, message, fields);
  }

  tick(): void {
    if (++this.#ticks % LOG_AGAIN_TICKS === 0) this.#logged.clear();
    for (const connection of this.#all) connection.tick();
    for (const [id, connection] of this.#nodes) this.#reportProgress(id, connection);
  }

  /** The sender cannot see how far its frame has come, since its kernel takes megabytes at once. */
  #reportProgress(id: NodeId, connection: PeerConnection): void {
    const bytes = connection.slowFrameBytes();
    if (bytes === 0) return;
    this.#events.carrying(id, bytes);
    const body = Buffer.alloc(4);
    body.writeUInt32LE(bytes);
    connection.writeFrame(PROGRESS, body);
  }

  get #all(): PeerConnection[] {
    return [...this.#handshaking, ...this.#nodes.values(), ...this.#urgent.values()];
  }

  /** Closes the present connections. */
  close(): void {
    for (const connection of this.#all) connection.close('this node has closed it');
  }
}
