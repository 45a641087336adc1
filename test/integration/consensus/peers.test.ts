/** Nodes that talk to each other over real sockets. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { preamble } from '../../../src/consensus/peers/frame.js';
import { ENTRY_HEADER } from '../../../src/rings/messages/log-entry.js';
import { Link } from '../../support/cluster/link.js';
import { appendOf, heartbeat, type TestNode, TestNodes } from '../../support/peers/nodes.js';
import { waitFor } from '../../support/wait.js';

const nodes = new TestNodes();
afterEach(() => nodes.end());

/** Node a connects to b through a proxy that can inject faults. */
async function overLink(options = {}): Promise<{ a: TestNode; b: TestNode; link: Link }> {
  const a = await nodes.node('a', options);
  const b = await nodes.node('b', options);
  const link = nodes.add(await Link.open('a', 'b', Number(b.address.split(':')[1])));
  a.peers.setPeers([{ id: 'b', address: `127.0.0.1:${link.port}` }]);
  await waitFor(() => a.peers.isConnected('b'));
  return { a, b, link };
}

describe('nodes', () => {
  it('send each other messages in order', async () => {
    const [a, b, c] = (await nodes.mesh(['a', 'b', 'c'])) as [TestNode, TestNode, TestNode];
    for (let tick = 0; tick < 200; tick++) {
      a.peers.send([heartbeat('a', 'b', tick), heartbeat('a', 'c', tick), appendOf('a', 'b', tick + 1, tick * 100)]);
      b.heartbeat('a', tick);
    }
    const expected = Array.from({ length: 200 }, (_, tick) => tick);
    await waitFor(() => b.messages.length === 400 && c.messages.length === 200 && a.messages.length === 200);
    expect(b.ticksFrom('a')).toEqual(expected);
    expect(c.ticksFrom('a')).toEqual(expected);
    expect(a.ticksFrom('b')).toEqual(expected);
    const appends = b.messages.flatMap((one) => (one.type === 'append' ? [one.entries[0]] : []));
    appends.forEach((entry, tick) => {
      const [sent] = appendOf('a', 'b', tick + 1, tick * 100).entries;
      expect(entry?.index).toBe(tick + 1);
      expect(Buffer.compare(entry?.data as Uint8Array, sent?.data as Uint8Array)).toBe(0);
    });
  });

  it('reach a node that an old membership has as a guest', async () => {
    const [a, b] = [await nodes.node('a'), await nodes.node('b')];
    b.peers.requireGroup('55b0a021');
    a.peers.setPeers([{ id: 'b', address: `${b.address}/55b0a021` }]);
    await waitFor(() => a.peers.isConnected('b'));
    a.heartbeat('b', 7);
    await expect.poll(() => b.ticksFrom('a')).toEqual([7]);
  });

  it('exchange their client addresses', async () => {
    const [a, b] = (await nodes.mesh(['a', 'b'])) as [TestNode, TestNode];
    expect(a.peers.clientAddress('b')).toMatchObject({ host: 'b.example', port: 6379 });
    expect(a.peers.clientAddress('a')).toMatchObject({ host: 'a.example', port: 6379 });
    expect(b.peers.peerAddress('a')).toBe(a.address);
    expect(a.peers.clientAddress('z')).toMatchObject({ host: '', port: 0 });
    const moved = { host: 'fe80::1', port: 1, tlsPort: 2, hostname: 'new.example' };
    b.peers.serveClientsAt(moved);
    await waitFor(() => a.peers.clientAddress('b').port === 1);
    expect([a.peers.clientAddress('b'), b.peers.clientAddress('b')]).toEqual([moved, moved]);
  });

  it('forward entries and send control messages', async () => {
    const [a, b, c] = (await nodes.mesh(['a', 'b', 'c'])) as [TestNode, TestNode, TestNode];
    const data = [new Uint8Array(ENTRY_HEADER).fill(1), new Uint8Array(200_000).fill(2)];
    expect(a.peers.forward('b', data)).toBe(true);
    expect(a.peers.forward('z', data)).toBe(false);
    expect(a.peers.broadcast({ kind: 'x', text: 'hé' }, Uint8Array.of(1, 2))).toBe(2);
    expect(a.peers.control('c', { kind: 'y' })).toBe(true);
    await waitFor(() => b.forwarded.length === 1 && b.controls.length === 1 && c.controls.length === 2);
    expect(b.forwarded[0]?.from).toBe('a');
    // Comparing long arrays element by element would take seconds.
    expect(b.forwarded[0]?.data.map((one, i) => Buffer.compare(one, data[i] as Uint8Array))).toEqual([0, 0]);
    expect(b.controls).toEqual([{ from: 'a', value: { kind: 'x', text: 'hé' }, payload: Uint8Array.of(1, 2) }]);
    expect(c.controls[1]).toEqual({ from: 'a', value: { kind: 'y' }, payload: new Uint8Array(0) });
  });

  it('connect back to an unlisted peer while it stays connected', async () => {
    const a = await nodes.node('a');
    const b = await nodes.node('b');
    a.peers.setPeers([{ id: 'b', address: b.address }]);
    await waitFor(() => b.peers.isConnected('a'));
    b.heartbeat('a', 5);
    await waitFor(() => a.ticksFrom('b').length === 1);
    a.peers.setPeers([]);
    await waitFor(() => !a.peers.isConnected('b') && !b.peers.isConnected('a'));
  });

  it('follow a node to another address', async () => {
    const a = await nodes.node('a');
    const b = await nodes.node('b');
    a.peers.setPeers([{ id: 'b', address: b.address }]);
    await waitFor(() => a.peers.isConnected('b'));
    b.peers.close();
    const moved = await nodes.node('b');
    a.peers.setPeers([{ id: 'b', address: moved.address }]);
    await waitFor(() => a.peers.isConnected('b'));
    a.heartbeat('b', 1);
    await waitFor(() => moved.ticksFrom('a').length === 1);
  });
});

describe('a connection that', () => {
  it('is dropped is reestablished', async () => {
    const { a, b, link } = await overLink();
    for (let round = 1; round <= 3; round++) {
      link.reset();
      await waitFor(() => a.changes.length === 2 * round + 1);
      a.heartbeat('b', round);
      await waitFor(() => b.ticksFrom('a').includes(round));
    }
    expect(a.changes).toEqual(['+b', '-b', '+b', '-b', '+b', '-b', '+b']);
    expect(a.lines.some((line) => line.startsWith('warning the connection to a node has ended'))).toBe(true);
  });

  it('fails for two reasons in turn logs each once', async () => {
    let tries = 0;
    const server = createServer((socket) => {
      socket.on('error', () => {}).once('data', () => socket.end(tries++ % 2 === 0 ? '' : 'not a node of any cluster'));
    });
    await once(nodes.add(server).listen(0, '127.0.0.1'), 'listening');
    const a = await nodes.node('a');
    a.peers.setPeers([{ id: 'b', address: `127.0.0.1:${(server.address() as AddressInfo).port}` }]);
    await waitFor(() => tries >= 5);
    expect(a.lines.filter((line) => line.includes('can not be reached'))).toHaveLength(2);
  });

  it('is half-open times out and is reestablished', async () => {
    const { a, b, link } = await overLink({ aliveMs: 20 });
    await waitFor(() => b.peers.isConnected('a'));
    link.hold();
    await waitFor(() => a.changes.includes('-b'));
    link.clear();
    await waitFor(() => a.changes.at(-1) === '+b');
    expect(a.lines.join()).toContain('nothing has been heard of it');
    a.heartbeat('b', 1);
    await waitFor(() => b.ticksFrom('a').includes(1));
  });

  it('is idle stays open', async () => {
    const { a, link } = await overLink({ aliveMs: 20 });
    await waitFor(() => link.connections === 2);
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect(link.connections).toBe(2);
    expect(a.changes).toEqual(['+b']);
  });

  it('is stalled bounds its queue and reserves space for heartbeats', async () => {
    const { a, b, link } = await overLink({ queueBytes: 4_000_000, aliveMs: 100_000 });
    link.hold();
    // Bytes in the kernel's socket buffer do not count toward the queue.
    let sent = 0;
    while (a.peers.counters.dropped === 0) a.peers.send([appendOf('a', 'b', ++sent, 1_000_000)]);
    expect(a.unreachable).toEqual(['b']);
    a.peers.send([appendOf('a', 'b', 1000, 1_000_000), heartbeat('a', 'b', 7)]);
    expect(a.unreachable).toEqual(['b', 'b']);
    expect(a.peers.counters.dropped).toBe(2);
    expect(a.peers.forward('b', [new Uint8Array(1_000_000)])).toBe(false);
    link.clear();
    await waitFor(() => b.ticksFrom('a').length === 1 && b.messages.length === sent);
    const indexes = b.messages.flatMap((one) => (one.type === 'append' ? [one.prevIndex] : []));
    expect(indexes).toEqual(indexes.map((_, i) => i));
    a.peers.send([appendOf('a', 'b', 1000, 6_000_000)]);
    await waitFor(() => b.messages.at(-1)?.type === 'append' && b.messages.length === indexes.length + 2);
  });
});

it('a frame beyond the queue limit is overtaken by heartbeats, reports its progress, and crowds out nothing', async () => {
  const [a, b] = [await nodes.node('a', { queueBytes: 1_000_000 }), await nodes.node('b')];
  const link = nodes.add(await Link.open('a', 'b', Number(b.address.split(':')[1])));
  a.peers.setPeers([{ id: 'b', address: `127.0.0.1:${link.port}` }]);
  await waitFor(() => a.peers.isConnected('b'));
  link.slow({ bytesPerSecond: 50_000 });
  for (const [i, bytes] of [10, 20_000_000, 10].entries()) a.peers.send([appendOf('a', 'b', i + 1, bytes)]);
  const appends = () => b.messages.flatMap((one) => (one.type === 'append' ? [one.prevIndex] : []));
  await waitFor(() => {
    a.heartbeat('b', 1);
    return b.ticksFrom('a').length !== 0 && a.carried.length !== 0;
  });
  expect(appends()).toEqual([0]);
  expect([a.carried[0], b.carried[0]]).toEqual(['b', 'a'].map((id) => [id, expect.closeTo(20_000_000, -3)]));
  link.clear();
  await expect.poll(appends).toEqual([0, 1, 2]);
});

describe('a node that connects twice', () => {
  it('has its older connection replaced, with a notice in the server log', async () => {
    const b = await nodes.node('b');
    const first = await nodes.node('a');
    first.peers.setPeers([{ id: 'b', address: b.address }]);
    await waitFor(() => first.peers.isConnected('b'));
    const second = await nodes.node('a');
    second.peers.setPeers([{ id: 'b', address: b.address }]);
    await waitFor(() => first.changes.includes('-b') && second.changes.includes('+b'));
    expect(b.lines.filter((line) => line.startsWith('notice a node has connected again')).length).toBe(1);
  });
});

describe('dropped messages', () => {
  it('are counted, and dropped appends report the peer as unreachable', async () => {
    const a = await nodes.node('a');
    a.peers.send([heartbeat('a', 'b', 1)]);
    expect(a.unreachable).toEqual([]);
    a.peers.send([appendOf('a', 'b', 1, 10), appendOf('a', 'b', 2, 10)]);
    expect(a.unreachable).toEqual(['b']);
    expect(a.peers.counters.dropped).toBe(3);
    expect(a.peers.isConnected('b')).toBe(false);
  });
});

describe('a node refuses', () => {
  it('a peer from another cluster, and both log it', async () => {
    const a = await nodes.node('a', {}, 'other');
    const b = await nodes.node('b');
    a.peers.setPeers([{ id: 'b', address: b.address }]);
    const reason = "node a belongs to cluster 'other', node b to 'c1'";
    await waitFor(() => a.lines.some((line) => line.includes(`refused: ${reason}`)));
    expect(b.lines.some((line) => line.startsWith('warning a node is not let in') && line.includes(reason))).toBe(true);
    await waitFor(() => b.peers.counters.refused >= 3);
    expect(b.lines.filter((line) => line.includes('not let in')).length).toBe(1);
    expect(a.lines.filter((line) => line.includes('refused')).length).toBe(1);
    expect(a.peers.isConnected('b') || b.peers.isConnected('a')).toBe(false);
  });

  it('a peer that expects a different node', async () => {
    const a = await nodes.node('a');
    const b = await nodes.node('b');
    a.peers.setPeers([{ id: 'c', address: b.address }]);
    await waitFor(() => a.lines.some((line) => line.includes('refused: node a expects node c where node b is')));
  });

  it('a peer with the same id', async () => {
    const first = await nodes.node('a');
    const second = await nodes.node('a');
    second.peers.setPeers([{ id: 'b', address: first.address }]);
    await waitFor(() => second.lines.some((line) => line.includes('there are two nodes with the id a')));
  });

  it('garbage, which is counted and changes nothing', async () => {
    const [a, b] = (await nodes.mesh(['a', 'b'])) as [TestNode, TestNode];
    const [host, port] = b.address.split(':') as [string, string];
    const pieces = [Buffer.from('GET / HTTP/1.0\r\n\r\n'), Buffer.concat([preamble(), Buffer.alloc(64, 0xff)])];
    for (const [i, piece] of pieces.entries()) {
      const socket = connect({ host, port: Number(port) });
      socket.on('error', () => {});
      socket.write(piece);
      await waitFor(() => b.peers.counters.malformed === i + 1 && socket.destroyed);
    }
    expect(b.messages).toEqual([]);
    a.heartbeat('b', 1);
    await waitFor(() => b.ticksFrom('a').length === 1);
    expect(b.changes).toEqual(['+a']);
  });

  it('a peer with another protocol version, and replies with its own', async () => {
    const b = await nodes.node('b');
    const [host, port] = b.address.split(':') as [string, string];
    const socket = connect({ host, port: Number(port) });
    const read: Buffer[] = [];
    socket.on('data', (chunk) => read.push(chunk));
    const newer = preamble();
    newer[6] = 3;
    socket.write(newer);
    await waitFor(() => socket.destroyed);
    expect(Buffer.concat(read)).toEqual(preamble());
    expect(
      b.lines.some((line) => /^warning a node is not let in .*version 3 .* is newer than version 2/.test(line)),
    ).toBe(true);
    expect(b.peers.counters).toEqual({ malformed: 0, refused: 1, dropped: 0 });
  });

  it('a silent connection', async () => {
    const b = await nodes.node('b', { aliveMs: 10 });
    const [host, port] = b.address.split(':') as [string, string];
    const socket = connect({ host, port: Number(port) });
    socket.on('error', () => {});
    socket.resume();
    await waitFor(() => socket.destroyed);
  });

  it('to listen on an address in use', async () => {
    const a = await nodes.node('a');
    const { TestNode: Node } = await import('../../support/peers/nodes.js');
    const other = nodes.add(new Node('b', a.address, {}).peers);
    const error = await new Promise<Error | undefined>((resolve) => other.listen(resolve));
    expect(error?.message).toContain('EADDRINUSE');
  });
});
