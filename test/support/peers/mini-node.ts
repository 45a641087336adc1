/** A node without shards or disk: the Raft core on an in-memory log, real sockets, and cluster administration. */
import { Duties } from '../../../src/consensus/group/duties.js';
import { Peers } from '../../../src/consensus/peers/peers.js';
import { Pending } from '../../../src/consensus/propose/pending.js';
import type { Entry, SnapshotMeta } from '../../../src/consensus/raft/entry.js';
import type { LogView } from '../../../src/consensus/raft/log-view.js';
import { RaftNode } from '../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../src/consensus/raft/options.js';
import type { RaftStatus } from '../../../src/consensus/raft/status.js';
import type { AdminAction, FromConsensus } from '../../../src/rings/messages/consensus.js';
import { ENTRY_HEADER } from '../../../src/rings/messages/log-entry.js';
import { Random } from '../random.js';

const TICK_MS = 10;

class MemoryLog implements LogView {
  readonly snapshot: SnapshotMeta;
  readonly #entries: Entry[] = [];

  constructor(voters: readonly string[]) {
    const lists = { voters: [...voters].sort(), outgoing: [], learners: [], learnersNext: [] };
    this.snapshot = { index: 0, term: 0, membership: { ...lists, autoLeave: true } };
  }

  readonly firstIndex = 1;

  get lastIndex(): number {
    return this.#entries.length;
  }

  term(index: number): number {
    return index === 0 ? 0 : (this.#entries[index - 1]?.term ?? -1);
  }

  entries(from: number, to: number, maxBytes: number): Entry[] {
    let bytes = 0;
    return this.#entries.slice(from - 1, to).filter(({ data }, i) => {
      bytes += data.byteLength;
      return i === 0 || bytes <= maxBytes;
    });
  }

  append(entries: readonly Entry[]): void {
    const [first] = entries;
    if (first !== undefined) this.#entries.length = first.index - 1;
    this.#entries.push(...entries);
  }
}

export interface Place {
  readonly id: string;
  readonly address: string;
}

export class MiniNode {
  readonly id: string;
  readonly peers: Peers;
  readonly raft: RaftNode;
  readonly duties: Duties;
  readonly lines: string[] = [];
  applied = 0;
  readonly #log: MemoryLog;
  readonly #pending = new Pending();
  readonly #answers = new Map<number, (message: FromConsensus) => void>();
  readonly #timer: NodeJS.Timeout;
  #number = 1;

  /** `places`: the known addresses, including this node's. `voters`: the initial membership. */
  constructor(id: string, places: readonly Place[], voters: readonly string[]) {
    const random = new Random(id.charCodeAt(0));
    const chance = () => random.below(2 ** 20) / 2 ** 20;
    const address = places.find((place) => place.id === id)?.address as string;
    const line = (message: string, fields: object) => this.lines.push(`${message} ${JSON.stringify(fields)}`);
    this.id = id;
    this.#log = new MemoryLog(voters);
    this.raft = new RaftNode({
      ...RAFT_DEFAULTS,
      id,
      log: this.#log,
      hardState: { term: 0, votedFor: '', commit: 0 },
      applied: 0,
      random: chance,
    });
    this.peers = new Peers(
      {
        own: {
          cluster: 'c1',
          from: id,
          address,
          client: { host: `${id}.example`, port: 6379, tlsPort: 0, hostname: '' },
          level: 1,
          maxLevel: 10,
        },
        random: chance,
        log: (_, message, fields) => line(message, fields),
      },
      {
        message: (message) => {
          if (this.duties.heard(message)) this.raft.step(message);
          this.round();
        },
        forwarded: () => {},
        control: (from, value) => {
          this.duties.take(from, value);
          this.round();
        },
        connected: (peer, isConnected) => {
          if (!isConnected) this.raft.reportUnreachable(peer);
        },
        carrying: () => {},
        unreachable: (peer) => this.raft.reportUnreachable(peer),
      },
    );
    this.duties = new Duties({
      id,
      raft: this.raft,
      transport: this.peers,
      pending: this.#pending,
      neededLevel: () => 1,
      writeQuorum: 0,
      applied: () => this.applied,
      addresses: new Map(places.map((place) => [place.id, place.address])),
      monotonic: () => performance.now(),
      post: (message) => this.#take(message, line),
      firstNumber: random.below(2 ** 30),
    });
    this.#timer = setInterval(() => {
      if (!this.duties.isRemoved && !this.duties.isBlank) this.raft.tick();
      this.round();
    }, TICK_MS);
  }

  get status(): RaftStatus {
    return this.raft.status;
  }

  listen(): Promise<void> {
    return new Promise((resolve, reject) => this.peers.listen((error) => (error ? reject(error) : resolve())));
  }

  round(): void {
    this.#serve();
    this.duties.work();
    this.#serve();
  }

  #serve(): void {
    for (let ready = this.raft.ready(); ready !== undefined; ready = this.raft.ready()) {
      this.peers.send(ready.messages);
      if (ready.append !== undefined) {
        this.#log.append(ready.append.entries);
        this.raft.advance({ type: 'appended', sequence: ready.append.sequence });
        this.peers.send(ready.append.messages);
      }
      const last = ready.apply?.entries.at(-1);
      if (last === undefined) continue;
      this.applied = last.index;
      this.raft.advance({ type: 'applied', index: last.index });
    }
  }

  /** Proposes `count` entries. The node must be the leader. */
  write(count: number): void {
    this.raft.propose(Array.from({ length: count }, () => new Uint8Array(ENTRY_HEADER + 100)));
    this.round();
  }

  /** Resolves to undefined on success, otherwise to the error or the reason for a delay. */
  administer(action: AdminAction): Promise<string | undefined> {
    return this.#ask((number) => this.duties.administer({ ...action, type: 'admin', number })).then((message) =>
      message.type === 'admin-result' ? (message.error ?? message.later) : 'no answer',
    );
  }

  wait(replicas: number, timeoutMs: number): Promise<number> {
    return this.#ask((number) => this.duties.wait({ type: 'wait', number, replicas, timeoutMs })).then((message) =>
      message.type === 'wait-result' ? message.replicas : -1,
    );
  }

  #ask(begin: (number: number) => void): Promise<FromConsensus> {
    const number = this.#number++;
    return new Promise((resolve) => {
      this.#answers.set(number, resolve);
      begin(number);
      this.round();
    });
  }

  #take(message: FromConsensus, line: (message: string, fields: object) => void): void {
    if (message.type === 'log') line(message.message, message.fields);
    else if ('number' in message) this.#answers.get(message.number)?.(message);
  }

  close(): void {
    clearInterval(this.#timer);
    this.peers.close();
  }
}
