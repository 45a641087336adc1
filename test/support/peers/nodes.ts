/** Nodes that consist only of the peer transport and record everything they receive. */
import type { ControlValue } from '../../../src/consensus/peers/control.js';
import type { PeersOptions } from '../../../src/consensus/peers/options.js';
import { Peers } from '../../../src/consensus/peers/peers.js';
import type { Append, Heartbeat, Message } from '../../../src/consensus/raft/message.js';
import { ENTRY_HEADER } from '../../../src/rings/messages/log-entry.js';
import { freePort } from '../free-port.js';
import { Random } from '../random.js';
import { waitFor } from '../wait.js';

export class TestNode {
  readonly id: string;
  readonly address: string;
  readonly peers: Peers;
  readonly messages: Message[] = [];
  readonly forwarded: { readonly from: string; readonly data: readonly Uint8Array[] }[] = [];
  readonly controls: { readonly from: string; readonly value: ControlValue; readonly payload: Uint8Array }[] = [];
  readonly changes: string[] = [];
  readonly unreachable: string[] = [];
  readonly carried: [string, number][] = [];
  readonly lines: string[] = [];

  constructor(id: string, address: string, options: Partial<Omit<PeersOptions, 'own'>>, cluster = 'c1') {
    const random = new Random(id.charCodeAt(0));
    this.id = id;
    this.address = address;
    this.peers = new Peers(
      {
        own: {
          cluster,
          from: id,
          address,
          client: { host: `${id}.example`, port: 6379, tlsPort: 0, hostname: '' },
          level: 1,
          maxLevel: 10,
        },
        random: () => random.below(1000) / 1000,
        log: (level, message, fields) => this.lines.push(`${level} ${message} ${JSON.stringify(fields)}`),
        ...options,
      },
      {
        message: (message) => this.messages.push(message),
        forwarded: (from, data) => this.forwarded.push({ from, data }),
        control: (from, value, payload) => this.controls.push({ from, value, payload }),
        connected: (peer, isConnected) => this.changes.push(`${isConnected ? '+' : '-'}${peer}`),
        carrying: (peer, bytes) => this.carried.push([peer, bytes]),
        unreachable: (peer) => this.unreachable.push(peer),
      },
    );
  }

  listen(): Promise<void> {
    return new Promise((resolve, reject) => this.peers.listen((error) => (error ? reject(error) : resolve())));
  }

  heartbeat(to: string, tick: number): void {
    this.peers.send([heartbeat(this.id, to, tick)]);
  }

  /** Ticks of the heartbeats that have come from a node. */
  ticksFrom(from: string): number[] {
    return this.messages.flatMap((one) => (one.type === 'heartbeat' && one.from === from ? [one.tick] : []));
  }
}

export function heartbeat(from: string, to: string, tick: number): Heartbeat {
  return { type: 'heartbeat', from, to, term: 1, commit: 0, tick, round: 0 };
}

/** An append of one entry. */
export function appendOf(from: string, to: string, index: number, bytes: number): Append {
  const data = new Uint8Array(ENTRY_HEADER + bytes).fill(index);
  const entries = [{ index, term: 1, kind: 1 as const, data }];
  return { type: 'append', from, to, term: 1, prevIndex: index - 1, prevTerm: 1, commit: 0, entries };
}

/** Tracks a test's nodes and other resources, so that `end` can close them all. */
export class TestNodes {
  readonly #ends: (() => void)[] = [];

  add<T extends { close(): void }>(one: T): T {
    this.#ends.push(() => one.close());
    return one;
  }

  async node(id: string, options: Partial<Omit<PeersOptions, 'own'>> = {}, cluster?: string): Promise<TestNode> {
    const node = new TestNode(id, `127.0.0.1:${await freePort()}`, options, cluster);
    this.add(node.peers);
    await node.listen();
    return node;
  }

  /** Nodes that all know each other, and are connected. */
  async mesh(ids: readonly string[], options: Partial<Omit<PeersOptions, 'own'>> = {}): Promise<TestNode[]> {
    const nodes = await Promise.all(ids.map((id) => this.node(id, options)));
    for (const { peers } of nodes) peers.setPeers(nodes.map(({ id, address }) => ({ id, address })));
    await waitFor(() =>
      nodes.every(({ id, peers }) => nodes.every((other) => other.id === id || peers.isConnected(other.id))),
    );
    return nodes;
  }

  end(): void {
    for (const end of this.#ends.splice(0)) end();
  }
}
