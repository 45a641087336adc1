/** The handshake of nodes with secrets, over real sockets. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { MessageChannel } from 'node:worker_threads';
import { afterEach, describe, expect, it } from 'vitest';
import { prove } from '../../../src/config/cluster-secret.js';
import { PeerConnection } from '../../../src/consensus/peers/connection.js';
import { CHALLENGE, CONTROL, HELLO, PROOF, REFUSAL } from '../../../src/consensus/peers/frame.js';
import { encodeHello, type Hello } from '../../../src/consensus/peers/hello.js';
import { NOWHERE } from '../../../src/rings/messages/client-address.js';
import { guestAddress } from '../../../src/rings/messages/guest-address.js';
import { type Address, type PeerSecrets, parseAddress } from '../../../src/rings/messages/peer-address.js';
import { TestNode, TestNodes } from '../../support/peers/nodes.js';
import { waitFor } from '../../support/wait.js';

const nodes = new TestNodes();
afterEach(() => nodes.end());

const [OLD, NEW] = ['the-old-secret-of-all', 'the-new-secret-of-all'];
const required = (...keys: string[]): PeerSecrets => ({ keys, isRequired: true });
const optional = (...keys: string[]): PeerSecrets => ({ keys, isRequired: false });
const hasFailed = ({ lines }: TestNode) => lines.some((line) => /not be reached.*cluster-secret/.test(line));

async function connects(a: TestNode, { id, address }: TestNode): Promise<boolean> {
  a.peers.setPeers([{ id, address }]);
  await waitFor(() => a.peers.isConnected(id) || hasFailed(a));
  return a.peers.isConnected(id);
}

function helloOf(from: string, to: string, more: Partial<Hello> = {}): Uint8Array {
  const fixed = { cluster: 'c1', address: '127.0.0.1:1', client: NOWHERE, level: 1, maxLevel: 10, isOwnWish: false };
  return encodeHello({ ...fixed, from, to, nonce: 'always-the-same', ...more });
}

it.each([
  ['the same secret', required(OLD), required(OLD), true],
  ['both secrets and the old one', required(NEW, OLD), required(OLD), true],
  ['both secrets and the new one', required(NEW, OLD), required(NEW), true],
  ['an optional secret and none', optional(OLD), optional(), true],
  ['an optional and a required secret', optional(OLD), required(OLD), true],
  ['a required secret and none', required(OLD), optional(), false],
  ['different secrets', required(OLD), required(NEW), false],
  ['different optional secrets', optional(OLD), optional(NEW), false],
])('decides alike for probes and in both directions, with %s', async (_, one, other, isAccepted) => {
  for (const [own, secrets] of [
    [one, other],
    [other, one],
  ] as const) {
    const [a, b] = [await nodes.node('a', { secrets: own }), await nodes.node('b', { secrets })];
    expect(await new Promise((done) => a.peers.askMaxLevel('b', b.address, done))).toBe(isAccepted ? 10 : undefined);
    expect(await connects(a, b)).toBe(isAccepted);
    expect([...a.lines, ...b.lines].join()).not.toContain('secret-of-all');
  }
});

it.each([
  [required(OLD), true],
  [required(NEW), false],
  [optional(), false],
])('guards a guest: %j', async (secrets, isAccepted) => {
  const host = await nodes.node('b', { secrets: required(OLD) });
  const guest = new TestNode('b', guestAddress(host.address, 'abcd1234'), { secrets: required(OLD) });
  const { port1, port2 } = new MessageChannel();
  host.peers.connectThreads('abcd1234', nodes.add(port1));
  nodes.add(guest.peers).connectThreads('abcd1234', port2);
  expect(await connects(await nodes.node('a', { secrets }), guest)).toBe(isAccepted);
});

it('ends the connections that a former secret has let in', async () => {
  const [a, b] = (await nodes.mesh(['a', 'b'], { secrets: required(OLD) })) as [TestNode, TestNode];
  a.peers.useSecrets(required(NEW));
  await waitFor(() => hasFailed(a) && hasFailed(b));
  b.peers.useSecrets(required(NEW));
  await waitFor(() => a.peers.isConnected('b') && b.peers.isConnected('a'));
});

describe('a node with a secret', () => {
  /** Resolves to the types of the frames that the node sends. */
  function dial(node: TestNode, hello: Uint8Array, respond: (challenge: Uint8Array) => [number, Uint8Array]) {
    const types: number[] = [];
    return new Promise((resolve) => {
      const connection = new PeerConnection(connect(parseAddress(node.address) as Address), {
        frame: (type, body) => {
          types.push(type);
          if (type === CHALLENGE) connection.writeFrame(...respond(body));
          if (type === HELLO) connection.close('done');
        },
        closed: () => resolve(types),
      });
      connection.writeFrame(HELLO, hello);
    });
  }

  it('takes a proof only for its own challenge and hello, and nothing in its place', async () => {
    const b = await nodes.node('b', { secrets: required(OLD) });
    const hello = helloOf('a', 'b');
    let last = Buffer.alloc(0) as Uint8Array;
    const honest = (challenge: Uint8Array): [number, Uint8Array] => {
      last = prove([OLD], ['dial', hello, challenge]);
      return [PROOF, last];
    };
    expect(await dial(b, hello, () => [PROOF, last])).toEqual([CHALLENGE, REFUSAL]);
    expect(await dial(b, hello, honest)).toEqual([CHALLENGE, PROOF, HELLO]);
    expect(await dial(b, hello, () => [PROOF, last])).toEqual([CHALLENGE, REFUSAL]);
    expect(await dial(b, helloOf('c', 'b'), honest)).toEqual([CHALLENGE, REFUSAL]);
    expect(await dial(b, helloOf('a', 'b', { isUrgent: true, nonce: undefined }), honest)).toEqual([REFUSAL]);
    for (const type of [HELLO, CONTROL]) expect(await dial(b, hello, () => [type, hello])).toEqual([CHALLENGE]);
  });

  it.each([true, false])('does not trust a listener that returns its proof (%s) or none', async (echoes) => {
    const server = createServer((socket) => {
      const connection = new PeerConnection(socket, {
        frame: (type, body) => {
          if (type === HELLO) return connection.writeFrame(CHALLENGE, Buffer.alloc(32));
          if (echoes) connection.writeFrame(PROOF, body);
          connection.writeFrame(HELLO, helloOf('b', 'a'));
        },
        closed: () => {},
      });
    });
    await once(nodes.add(server).listen(0, '127.0.0.1'), 'listening');
    const listener = { id: 'b', address: `127.0.0.1:${(server.address() as AddressInfo).port}` } as TestNode;
    expect(await connects(await nodes.node('a', { secrets: required(OLD) }), listener)).toBe(false);
  });
});
