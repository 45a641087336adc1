/** What becomes of forwarded requests when their link breaks, hangs or brings a long reply. */
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import type { Connection } from '../../../../../../src/acceptor/connection/connection.js';
import type { Part } from '../../../../../../src/acceptor/connection/exchange.js';
import { Bundle } from '../../../../../../src/coordinator/partition/routing/bundle.js';
import { Call, sourceAdder } from '../../../../../../src/coordinator/partition/routing/call.js';
import { GROUP_DOWN, UNKNOWN_OUTCOME } from '../../../../../../src/coordinator/partition/routing/forwarded.js';
import { Relay } from '../../../../../../src/coordinator/partition/routing/relay.js';
import { WholeBundle } from '../../../../../../src/coordinator/partition/routing/whole-bundle.js';
import {
  PROTOCOL_MEMCACHED,
  PROTOCOL_MEMCACHED_BINARY,
  PROTOCOL_RESP2,
} from '../../../../../../src/engine/layout/batch.js';
import { GATHER_BYTES, GATHER_HEADER, GATHER_INDEX } from '../../../../../../src/engine/layout/reply.js';
import { BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY, MARK_WRITES } from '../../../../../../src/engine/layout/routes.js';
import { request } from '../../../../../support/raw-client.js';
import { waitFor } from '../../../../../support/wait.js';

const misses = { replaces: () => false, replyTo: () => undefined };

class Peer extends EventEmitter {
  received = '';
  writable = true;
  bytesRead = 0;
  bytesWritten = 0;
  writableLength = 0;
  write(bytes: Buffer | string): void {
    this.received += bytes;
  }
  unref(): void {}
  say(text: string): void {
    this.bytesRead += text.length;
    const lent = Buffer.from(text);
    this.emit('data', lent);
    lent.fill('?');
  }
  destroy(): void {
    this.writable = false;
    this.emit('close');
  }
}

/** Each letter is a request, and capitals write. */
function bundleOf(requests: string): string {
  const head = Buffer.alloc(BUNDLE_ENTRIES + requests.length * BUNDLE_ENTRY);
  head.writeUInt32LE(requests.length, BUNDLE_COUNT);
  for (const [i, letter] of [...requests].entries()) {
    head.writeUInt32LE(i | (letter < 'a' ? MARK_WRITES : 0), BUNDLE_ENTRIES + i * BUNDLE_ENTRY);
    head.writeUInt32LE(head.length + i + 1, BUNDLE_ENTRIES + i * BUNDLE_ENTRY + 4);
  }
  return head.toString('latin1') + requests;
}

function setUp(
  reachable = Number.POSITIVE_INFINITY,
  outcomes = Promise.resolve(),
  adder = () => (requests: string) => requests,
  protocol = PROTOCOL_RESP2,
) {
  const peers: Peer[] = [];
  const [onSlow, onScriptsLost] = [vi.fn(), vi.fn()];
  const connect = async () =>
    peers.length < reachable ? (peers[peers.push(new Peer()) - 1] as unknown as Socket) : undefined;
  const relay = new Relay({
    protocol,
    downError: () => GROUP_DOWN,
    elapsed: () => 0,
    afterTurn: queueMicrotask,
    connect,
    sharing: { onSlow, onScriptsLost, sourceAdder: adder },
    awaitOutcomes: () => outcomes,
  });
  /** Returns the replies, which fill in as they arrive. */
  const send = (requests: string, sender = {} as Connection): string[] => {
    const replies: string[] = [];
    const deliver = (_: Bundle, { from, start, end }: Part): void => {
      const bytes = from as Buffer;
      for (let at = start; at < end;) {
        const index = bytes.readUInt16LE(at + GATHER_INDEX);
        const next = at + GATHER_HEADER + bytes.readUInt32LE(at + GATHER_BYTES);
        replies[index] = (replies[index] ?? '') + bytes.toString('latin1', at + GATHER_HEADER, next);
        at = (next + 3) & ~3;
      }
    };
    relay.send(new Bundle({ deliver, misses }, sender, 0, 0, bundleOf(requests)));
    return replies;
  };
  const peer = async (number: number): Promise<Peer> => {
    await waitFor(() => Boolean(peers[number]?.received));
    return peers[number] as Peer;
  };
  return { relay, send, peer, onSlow, onScriptsLost };
}

const UNKNOWN = expect.stringMatching(/^-UNKNOWNOUTCOME/);
const DOWN = expect.stringMatching(/^-CLUSTERDOWN/);

test('after a break, asks again only the reads that no write of their client follows', async () => {
  const { send, peer } = setUp();
  const writer = {} as Connection;
  const [reads, before, writes] = [send('abc'), send('d', writer), send('eFg', writer)];
  const first = await peer(0);
  expect(first.received).toBe('abcdeFg');
  first.say(':1\r\n$4\r\nha');
  first.destroy();
  const second = await peer(1);
  expect(second.received).toBe('gbc');
  second.say(':7\r\n$2\r\no');
  second.say('k\r\n:3\r\n');
  expect([reads, before, writes]).toEqual([[':1\r\n', '$2\r\nok\r\n', ':3\r\n'], [DOWN], [DOWN, UNKNOWN, ':7\r\n']]);
});

test('after a break, sends the source of each script once, also while its first request is held', async () => {
  const [known, unknown, outcomes] = ['a'.repeat(40), 'b'.repeat(40), Promise.withResolvers<void>()];
  const adder = () => sourceAdder((sha) => (sha === known ? "return '$&'" : undefined));
  const { relay, peer, onScriptsLost } = setUp(2, outcomes.promise, adder);
  const call = (writes: boolean, ...requests: Buffer[]) =>
    relay.send(new Call({} as Connection, requests, { writes, count: requests.length }));
  const [named, other] = [request('EVALSHA_RO', known, 0), request('EVALSHA', unknown, 0)];
  const [whole, quoted] = [request('eval_RO', "return '$&'", 0), request('ECHO', named)];
  relay.scripts.add(known);
  call(true, request('INCR', 'held'));
  call(false, quoted, named, other);
  call(false, named);
  (await peer(0)).destroy();
  expect([relay.scripts.size, onScriptsLost.mock.calls.length]).toEqual([0, 1]);
  const second = await peer(1);
  const next = async (): Promise<string> => {
    second.received = '';
    call(false, named);
    return (await peer(1)).received;
  };
  expect(second.received).toBe([quoted, whole, other, named].join(''));
  expect(await next()).toBe(`${whole}`);
  outcomes.resolve();
  await new Promise(setImmediate);
  await next();
  expect(await next()).toBe(`${named}`);
});

test.each([PROTOCOL_MEMCACHED, PROTOCOL_MEMCACHED_BINARY])(
  'repeats requests of protocol %i unchanged',
  async (protocol) => {
    const { send, peer } = setUp(2, undefined, () => () => 'rewritten', protocol);
    send('abc');
    (await peer(0)).destroy();
    expect((await peer(1)).received).toBe('abc');
  },
);

test('lets a request wait for others only behind many', async () => {
  const { send, peer } = setUp();
  send('a');
  const other = await peer(0);
  for (const letter of 'bc') send(letter);
  await Promise.resolve();
  expect(other.received).toBe('abc');
  other.say(':1\r\n'.repeat(3));
  for (const letter of 'defg') send(letter);
  await waitFor(() => other.received === 'abcdefg');
  send('h');
  await new Promise(setImmediate);
  expect(other.received).toBe('abcdefg');
  other.say(':1\r\n'.repeat(4));
  await waitFor(() => other.received === 'abcdefgh');
});

test('holds the error and the later requests of a writer while its write may still take effect', async () => {
  let end = () => {};
  const { send, peer } = setUp(
    2,
    new Promise((resolve) => {
      end = resolve;
    }),
  );
  const writer = {} as Connection;
  const lost = send('A', writer);
  const first = await peer(0);
  send('B', writer);
  first.destroy();
  send('C', writer);
  send('D');
  const second = await peer(1);
  expect([second.received, lost]).toEqual(['D', []]);
  end();
  await waitFor(() => second.received !== 'D');
  expect([second.received, lost]).toEqual(['DBC', [UNKNOWN]]);
});

test('passes on only whole replies of a whole exchange, wherever the link breaks', async () => {
  const replies = [':1\r\n', '$4\r\nhalf\r\n', '+OK\r\n', '*1\r\n:4\r\n'];
  const all = replies.join('');
  for (let cut = 0; cut < all.length; cut++) {
    const { relay, peer } = setUp();
    const got = { text: '', replies: 0, ends: 0 };
    const deliver = (bundle: Bundle, { from, start, end }: Part, count: number): void => {
      got.text += (from as Buffer).toString('latin1', start, end);
      got.replies += count;
      if (bundle.isDone && count !== 0) got.ends++;
    };
    relay.send(new WholeBundle({ deliver, misses }, {} as Connection, 0, 0, bundleOf('abCd')));
    const first = await peer(0);
    first.say(all.slice(0, cut >> 1));
    first.say(all.slice(cut >> 1, cut));
    const answered = got.replies;
    expect(got.text).toBe(replies.slice(0, answered).join(''));
    first.destroy();
    (await peer(1)).say(replies[3] as string);
    const failures = [`-${GROUP_DOWN}\r\n`, `-${GROUP_DOWN}\r\n`, `-${UNKNOWN_OUTCOME}\r\n`];
    const text = replies.map((reply, i) => (i < answered ? reply : (failures[i] ?? reply))).join('');
    expect(got, `cut at ${cut}`).toEqual({ text, replies: 4, ends: 1 });
  }
});

test('keeps copies of the pieces of a reply that is awaited', async () => {
  const { relay, peer } = setUp();
  const call = new Call({} as Connection, [Buffer.from('a'), Buffer.alloc(20_000, 'b')], { writes: false });
  relay.send(call);
  const socket = await peer(0);
  expect(socket.received).toBe(`a${'b'.repeat(20_000)}`);
  socket.say('$4\r\nha');
  socket.say('lf\r\n');
  expect(Buffer.concat((await call.reply) as Buffer[]).toString()).toBe('$4\r\nhalf\r\n');
});

test('a write that was never sent has no unknown outcome', async () => {
  const replies = setUp(0).send('aB');
  await waitFor(() => replies.length === 2);
  expect(replies).toEqual([DOWN, DOWN]);
});

test('gives up a read that breaks every link', async () => {
  const { send, peer } = setUp();
  const replies = send('a');
  for (let i = 0; i < 3; i++) (await peer(i)).destroy();
  expect(replies).toEqual([DOWN]);
});

test('does not replace a link that holds watches', async () => {
  const { relay, send, peer } = setUp();
  relay.isPinned = true;
  const early = send('a');
  (await peer(0)).destroy();
  const late = send('B');
  await waitFor(() => late.length === 1);
  expect([early, late]).toEqual([[DOWN], [DOWN]]);
});

test('notices silence, and a reply that others should not queue behind', async () => {
  const { relay, send, peer, onSlow } = setUp();
  send('a');
  const socket = await peer(0);
  expect([0, 100].map((now) => relay.silentSocket(now, 100))).toEqual([undefined, undefined]);
  socket.say(`$9000000\r\n${'x'.repeat(5_000_000)}`);
  expect([200, 300, 301].map((now) => relay.silentSocket(now, 100))).toEqual([undefined, undefined, socket]);
  expect(onSlow).toHaveBeenCalledOnce();
});
