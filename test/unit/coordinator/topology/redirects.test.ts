import { describe, expect, it } from 'vitest';
import type { ConsensusStatus } from '../../../../src/rings/messages/consensus.js';
import { statusOf } from '../../../support/consensus-status.js';
import { request } from '../../../support/resp.js';
import { Stack, type StackOptions } from '../../../support/stack.js';
import type { TestClient } from '../../../support/test-client.js';

const MOVED = '-MOVED 12182 10.0.0.1:6379\r\n';

class Node {
  status: ConsensusStatus = statusOf('b', 'a');
  readonly stack: Stack;

  constructor(options: StackOptions = {}) {
    this.stack = new Stack({ clusterEnabled: true, nodeId: 'b', shards: 2, ...options, status: () => this.status });
    this.stack.redirects.review();
  }

  async ask(client: TestClient, ...requests: string[][]): Promise<string[]> {
    client.send(Buffer.concat(requests.map((words) => request(...words))));
    await this.stack.settle();
    return client.takeReplies().map((reply) => reply.toString());
  }
}

describe('redirection to the leader', () => {
  it('auto: redirects only cluster-aware clients', async () => {
    const node = new Node();
    const plain = node.stack.connect();
    const aware = node.stack.connect();
    expect(await node.ask(plain, ['SET', 'foo', '1'])).toEqual(['+OK\r\n']);
    const replies = await node.ask(
      aware,
      ['GET', 'foo'],
      ['CLUSTER', 'SLOTS'],
      ['GET', 'foo'],
      ['PING'],
      ['MGET', 'foo', 'x'],
    );
    expect(replies[0]).toBe('$1\r\n1\r\n');
    expect(replies[1]).toContain('10.0.0.1');
    expect(replies.slice(2)).toEqual([MOVED, '+PONG\r\n', MOVED]);
    expect(await node.ask(plain, ['GET', 'foo'])).toEqual(['$1\r\n1\r\n']);
  });

  it('always: redirects all clients; never: redirects none', async () => {
    const always = new Node({ clusterRedirect: 'always' });
    const client = always.stack.connect();
    expect(await always.ask(client, ['GET', 'foo'], ['DBSIZE'], ['OBJECT', 'ENCODING', 'foo'])).toEqual([
      MOVED,
      ':0\r\n',
      MOVED,
    ]);
    const never = new Node({ clusterRedirect: 'never' });
    const other = never.stack.connect();
    expect((await never.ask(other, ['CLUSTER', 'SLOTS'], ['GET', 'foo'])).at(-1)).toBe('$-1\r\n');
  });

  it('redirects WATCH and queued commands, which fails their transaction', async () => {
    const node = new Node({ clusterRedirect: 'always' });
    const replies = await node.ask(node.stack.connect(), ['WATCH', 'foo'], ['MULTI'], ['INCR', 'foo'], ['EXEC']);
    expect(replies).toEqual([MOVED, '+OK\r\n', MOVED, expect.stringMatching(/^-EXECABORT/)]);
  });

  it('serves the reads of a READONLY client and redirects its writes', async () => {
    const node = new Node();
    const client = node.stack.connect();
    const replies = await node.ask(
      client,
      ['READONLY'],
      ['GET', 'foo'],
      ['SET', 'foo', '1'],
      ['READWRITE'],
      ['GET', 'foo'],
    );
    expect(replies).toEqual(['+OK\r\n', '$-1\r\n', MOVED, '+OK\r\n', MOVED]);
  });

  it('stops while this node leads or no leader is known, then resumes', async () => {
    const node = new Node({ clusterRedirect: 'always' });
    const client = node.stack.connect();
    expect(await node.ask(client, ['GET', 'foo'])).toEqual([MOVED]);
    for (const leader of ['b', '']) {
      node.status = statusOf('b', leader);
      node.stack.redirects.review();
      expect(await node.ask(client, ['GET', 'foo'])).toEqual(['$-1\r\n']);
    }
    node.status = statusOf('b', 'c');
    node.stack.redirects.review();
    expect(await node.ask(client, ['GET', 'foo'])).toEqual(['-MOVED 12182 10.0.0.3:6379\r\n']);
  });
});

describe('a cluster without a leader', () => {
  it('reports this node as master, and redirects once a leader is known', async () => {
    const node = new Node();
    node.status = statusOf('b', '');
    node.stack.redirects.review();
    const client = node.stack.connect();
    const [slots, shards, read] = await node.ask(client, ['CLUSTER', 'SLOTS'], ['CLUSTER', 'SHARDS'], ['GET', 'foo']);
    expect(slots).toMatch(/^\*1\r\n\*5\r\n:0\r\n:16383\r\n\*4\r\n\$8\r\n10\.0\.0\.2\r\n:6379\r\n/);
    expect(shards).toMatch(/:0\r\n:16383\r\n/);
    expect(shards?.match(/master\r\n/g)).toHaveLength(1);
    expect(read).toBe('$-1\r\n');
    node.status = statusOf('b', 'a');
    node.stack.redirects.review();
    expect(await node.ask(client, ['GET', 'foo'])).toEqual([MOVED]);
  });
});

describe('a node that was removed', () => {
  it('redirects all clients to a voter, because it knows no leader', async () => {
    const node = new Node();
    const client = node.stack.connect();
    const { peers, ...status } = statusOf('b', '');
    node.status = { ...status, peers: peers.filter(({ id }) => id !== 'b') };
    node.stack.redirects.review();
    const [read, slots] = await node.ask(client, ['GET', 'foo'], ['CLUSTER', 'SLOTS']);
    expect(slots).toMatch(/^\*1\r\n\*\d\r\n:0\r\n:16383\r\n\*4\r\n\$8\r\n10\.0\.0\.1\r\n:6379\r\n/);
    expect(read).toBe(MOVED);
  });
});

describe('a follower', () => {
  it('reports its role and its leader', async () => {
    const node = new Node();
    const client = node.stack.connect();
    expect(await node.ask(client, ['ROLE'])).toEqual([
      '*5\r\n$5\r\nslave\r\n$8\r\n10.0.0.1\r\n:6379\r\n$9\r\nconnected\r\n:40\r\n',
    ]);
    const [shards] = await node.ask(client, ['CLUSTER', 'SHARDS']);
    expect(shards?.match(/replica\r\n/g)).toHaveLength(2);
  });

  it("reports unreachable nodes in Redis's format", async () => {
    const node = new Node();
    const { peers, ...status } = statusOf('b', 'a');
    node.status = { ...status, peers: peers.map((peer) => ({ ...peer, isConnected: peer.id !== 'c' })) };
    const [shards, nodes] = await node.ask(node.stack.connect(), ['CLUSTER', 'SHARDS'], ['CLUSTER', 'NODES']);
    expect(shards?.match(/(?<=health\r\n\$\d\r\n)\w+/g)).toEqual(['online', 'online', 'fail']);
    expect(nodes).toMatch(/10\.0\.0\.3:\S+ slave,fail\? .* disconnected\n/);
  });
});

describe('the gate', () => {
  it('refuses data commands while the node is loading', async () => {
    const node = new Node();
    const client = node.stack.connect();
    node.stack.gate.set({ isLoading: true });
    const loading = '-LOADING Redis is loading the dataset in memory\r\n';
    const asked = [
      ['GET', 'a'],
      ['SET', 'a', 'b'],
      ['MSET', 'a', '1', 'b', '2'],
      ['DBSIZE'],
      ['OBJECT', 'ENCODING', 'a'],
      ['ECHO', 'x'],
    ];
    expect(await node.ask(client, ...asked)).toEqual([...Array(5).fill(loading), '$1\r\nx\r\n']);
    node.stack.gate.set({ isLoading: false });
    expect(await node.ask(client, ['SET', 'a', 'b'])).toEqual(['+OK\r\n']);
  });

  it('refuses commands that allocate while memory is full', async () => {
    const node = new Node();
    const client = node.stack.connect();
    node.stack.gate.set({ isFull: true });
    const oom = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
    const asked = [
      ['SET', 'a', 'b'],
      ['GET', 'a'],
      ['MSET', 'a', '1', 'b', '2'],
      ['DEL', 'a'],
      ['APPEND', 'a', 'b'],
    ];
    expect(await node.ask(client, ...asked)).toEqual([oom, '$-1\r\n', oom, ':0\r\n', oom]);
  });
});
