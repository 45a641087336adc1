/**
 * A node of a group with fixed peers: the real Raft core, log in memory, founding, readmission and outlook. Its state
 * machine is a map, and a snapshot is one message.
 */
import { Duties } from '../../../src/consensus/group/duties.js';
import { MemoryLog } from '../../../src/consensus/log/memory-log.js';
import { Pending } from '../../../src/consensus/propose/pending.js';
import { ENTRY_COMMANDS, type Entry } from '../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../src/consensus/raft/membership.js';
import type { Message } from '../../../src/consensus/raft/message.js';
import { RaftNode } from '../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../src/consensus/raft/options.js';
import type { Ready } from '../../../src/consensus/raft/ready.js';
import { ALONE } from '../../../src/consensus/transport.js';
import { must } from '../failure.js';
import { Process, type World } from './world.js';

const TICK_MS = 50;
/** A node that lags by more entries needs a snapshot. */
const TAIL = 30;

/** What must be the same on all nodes of a log: each term's leader, and each applied entry. */
export type Agreed = Map<string, string>;

export class PeerProcess extends Process {
  readonly #agreed: Agreed;
  #log!: MemoryLog;
  #raft!: RaftNode;
  #duties!: Duties;
  #group = '';
  #values = new Map<number, number>();
  #incoming = new Map<number, number>();
  #applied = 0;
  #tickedAt = this.now();
  #writes = new Map<number, { term: number; done: (value: number) => void }>();
  #reads = new Map<number, { index?: number; read: () => void }>();

  constructor(world: World, name: string, agreed: Agreed) {
    super(world, name);
    this.#agreed = agreed;
    this.#open();
    this.every(TICK_MS, () => this.#run(() => {}));
  }

  #open(): void {
    const { world, name: id } = this;
    this.#log = new MemoryLog({ index: 0, term: 0, membership: { ...NO_MEMBERS, voters: world.names } }, 0);
    const random = () => world.random.below(1000) / 1000;
    this.#raft = new RaftNode({
      ...RAFT_DEFAULTS,
      id,
      log: this.#log,
      hardState: this.#log.hardState,
      applied: 0,
      random,
    });
    this.#group = '';
    this.#values = new Map();
    this.#applied = 0;
    this.#writes = new Map();
    this.#reads = new Map();
    const enter = (group: string) => {
      this.#group = group;
    };
    this.#duties = new Duties({
      ...{ id, raft: this.#raft, pending: new Pending(), writeQuorum: 0, addresses: new Map(), monotonic: this.now },
      transport: { ...ALONE, control: (to, value) => this.#send(to, (peer) => peer.#duties.take(id, value)) },
      applied: () => this.#applied,
      neededLevel: () => 1,
      post: () => {},
      firstNumber: world.random.word(),
      diskless: { fixed: { nodes: world.names, randomId: this.randomId, enter } },
    });
  }

  /** As the handshake does, this keeps nodes with different logs apart. */
  #send(to: string, deliver: (peer: PeerProcess) => void): boolean {
    const group = this.#group;
    this.world.send<PeerProcess>(this.name, to, (peer) =>
      peer.#run(() => {
        const isForeign = group !== '' && peer.#group !== '' && group !== peer.#group;
        if (isForeign && this.world.canary !== 'logs-are-not-told-apart') peer.#duties.noteForeign(this.name);
        else deliver(peer);
      }),
    );
    return true;
  }

  #sendMessage(message: Message): void {
    this.#send(message.to, (peer) => {
      if (!peer.#duties.heard(message)) return;
      if (message.type === 'snapshot') peer.#incoming = new Map(JSON.parse(Buffer.from(message.data).toString()));
      peer.#raft.step(message);
    });
  }

  #run(action: () => void): void {
    const due = Math.floor((this.now() - this.#tickedAt) / TICK_MS);
    this.#tickedAt += due * TICK_MS;
    if (due > 2) this.#raft.distrustClock();
    for (let i = 0; i < Math.min(due, 2) && !this.#duties.isBlank; i++) this.#raft.tick();
    action();
    this.#pump();
    this.#duties.work();
    this.#pump();
    if (this.#duties.outlook !== 'lost') return;
    this.world.counts.forgotten++;
    this.#open();
  }

  #pump(): void {
    const raft = this.#raft;
    for (let ready = raft.ready(); ready !== undefined; ready = raft.ready()) this.#carryOut(ready);
    if (raft.role === 'leader') this.#agree(`the leader of term ${raft.term}`, this.name);
    for (const [request, { index, read }] of this.#reads) {
      if (index === undefined || index > this.#applied) continue;
      this.#reads.delete(request);
      if (index >= 0) read();
    }
    this.#log.compact(Math.max(0, this.#applied - TAIL), this.#applied);
  }

  #agree(what: string, value: string): void {
    const key = `${what} in log ${this.#group}`;
    const known = this.#agreed.get(key) ?? value;
    must(known === value, () => `${key} is ${known} and ${value}`);
    this.#agreed.set(key, value);
  }

  #carryOut({ messages, append, apply, reads, chunks }: Ready): void {
    const raft = this.#raft;
    for (const message of messages) this.#sendMessage(message);
    if (apply !== undefined) {
      if (apply.snapshot !== undefined) this.#values = this.#incoming;
      for (const entry of apply.entries) this.#apply(entry);
      this.#applied = apply.entries.at(-1)?.index ?? apply.snapshot?.index ?? 0;
      raft.advance({ type: 'applied', index: this.#applied });
    }
    if (append !== undefined) {
      this.#log.append(append, () => raft.advance({ type: 'appended', sequence: append.sequence }));
      for (const message of append.messages) this.#sendMessage(message);
    }
    for (const { request, index } of reads) Object.assign(this.#reads.get(request) ?? {}, { index });
    for (const { to, term } of chunks) {
      const data = Buffer.from(JSON.stringify([...this.#values]));
      const meta = raft.snapshotMeta(this.#applied);
      this.#sendMessage({ type: 'snapshot', from: this.name, to, term, meta, offset: 0, data, isLast: true });
    }
  }

  #apply({ index, term, kind, data }: Entry): void {
    this.#agree(`entry ${index}`, `${term} ${data.join()}`);
    if (kind !== ENTRY_COMMANDS) return;
    const [key, value] = JSON.parse(Buffer.from(data).toString());
    this.#values.set(key, value);
    const write = this.#writes.get(index);
    if (write?.term === term) write.done(value);
    this.#writes.delete(index);
  }

  serve(key: number, value: number | undefined, done: (value: number) => void): void {
    this.#run(() => {
      const raft = this.#raft;
      if (value !== undefined) {
        const index = raft.propose([Buffer.from(JSON.stringify([key, value]))]);
        if (index > 0) this.#writes.set(index, { term: raft.term, done });
        return;
      }
      const request = this.world.random.word();
      const read = () => done(this.#values.get(key) ?? 0);
      this.#reads.set(request, { read, ...(raft.leaseTicksLeft > 0 && { index: raft.commit }) });
      if (raft.leaseTicksLeft === 0) raft.readIndex(request);
    });
  }
}
