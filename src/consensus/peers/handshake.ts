/**
 * The two sides of the handshake. If both nodes have a secret, each proves it:
 *
 *   dialling node                          accepting node
 *   HELLO, with a nonce      ─────────►
 *                            ◄─────────    CHALLENGE: a nonce
 *   PROOF of both frames     ─────────►
 *                            ◄─────────    PROOF of both frames and the next; HELLO
 *
 * Otherwise they exchange only the HELLOs. The dialling node proves first, so whoever merely reaches the port gets
 * nothing to test guesses against.
 */
import { randomBytes } from 'node:crypto';
import { OTHER_SECRET, prove, provenKey } from '../../config/cluster-secret.js';
import { type Address, type PeerSecrets, parseAddress } from '../../rings/messages/peer-address.js';
import { type ConnectionEvents, PeerConnection } from './connection.js';
import { CHALLENGE, HELLO, Malformed, PROOF, REFUSAL } from './frame.js';
import { encodeHello, type Hello, readHello, readRefusal } from './hello.js';
import type { PeersOptions } from './options.js';
import { dial } from './sockets.js';

const NONCE_BYTES = 32;
const NO_SECRETS: PeerSecrets = { keys: [], isRequired: false };

const lacksSecret = ({ from }: Hello): string => `node ${from} has no cluster-secret`;

export interface DialEvents extends ConnectionEvents {
  /** Called when the socket has connected. */
  readonly hello: () => Hello;
  /** The other node has answered, with a proof if one is due. `frame` gets what follows. */
  readonly answered: (hello: Hello) => void;
}

export function dialPeer(
  address: string,
  { tls, secrets: { keys, isRequired } = NO_SECRETS }: PeersOptions,
  events: DialEvents,
): PeerConnection {
  let own: Uint8Array;
  let challenge: Uint8Array | undefined;
  let proof: Uint8Array = new Uint8Array(0);
  const socket = dial(parseAddress(address) as Address, tls, () => {
    const nonce = keys.length === 0 ? undefined : randomBytes(NONCE_BYTES).toString('hex');
    own = encodeHello({ ...events.hello(), nonce });
    connection.writeFrame(HELLO, own);
  });
  const takeHello = (body: Uint8Array): void => {
    const hello = readHello(body);
    if (challenge === undefined && isRequired) connection.close(lacksSecret(hello));
    else if (challenge !== undefined && provenKey(keys, ['accept', own, challenge, body], proof) === undefined)
      connection.close(OTHER_SECRET);
    else events.answered(hello);
  };
  const connection: PeerConnection = new PeerConnection(socket, {
    closed: events.closed,
    frame: (type, body) => {
      if (connection.isTrusted) events.frame(type, body);
      else if (type === REFUSAL) connection.close(`refused: ${readRefusal(body)}`);
      else if (type === HELLO) takeHello(body);
      else if (type === PROOF) proof = body;
      else if (challenge !== undefined) throw new Malformed('it has sent a second challenge');
      else {
        challenge = body;
        connection.writeFrame(PROOF, prove(keys, ['dial', own, challenge]));
      }
    },
  });
  return connection;
}

/** The accepting side, from the other node's HELLO on. */
export class Greeting {
  readonly hello: Hello;
  readonly #connection: PeerConnection;
  readonly #body: Uint8Array;
  readonly #secrets: PeerSecrets;
  #challenge: Uint8Array | undefined;
  #key: string | undefined;

  constructor(connection: PeerConnection, body: Uint8Array, secrets: PeerSecrets = NO_SECRETS) {
    this.hello = readHello(body);
    this.#connection = connection;
    this.#body = body;
    this.#secrets = secrets;
  }

  /** Asks for a proof if both nodes have a secret. Returns whether it did. */
  challenge(): boolean {
    if (this.hello.nonce === undefined || this.#secrets.keys.length === 0) return false;
    this.#challenge = randomBytes(NONCE_BYTES);
    this.#connection.writeFrame(CHALLENGE, this.#challenge);
    return true;
  }

  takeProof(proof: Uint8Array): void {
    this.#key = this.#challenge && provenKey(this.#secrets.keys, ['dial', this.#body, this.#challenge], proof);
  }

  /** Why the node counts as a stranger, if it does. */
  get problem(): string | undefined {
    if (this.#challenge !== undefined) return this.#key === undefined ? OTHER_SECRET : undefined;
    return this.#secrets.isRequired ? lacksSecret(this.hello) : undefined;
  }

  accept(answer: Hello): void {
    if (this.problem !== undefined) throw new Error('a stranger is about to be trusted');
    const body = encodeHello(answer);
    if (this.#key !== undefined && this.#challenge !== undefined)
      this.#connection.writeFrame(PROOF, prove([this.#key], ['accept', this.#body, this.#challenge, body]));
    this.#connection.writeFrame(HELLO, body);
    this.#connection.trust();
  }
}
