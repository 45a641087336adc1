/** A Raft group in which a script controls message delivery, disk syncs and time. */
import type { Entry, NodeId } from '../../../src/consensus/raft/entry.js';
import { NO_MEMBERS } from '../../../src/consensus/raft/membership.js';
import type { Message } from '../../../src/consensus/raft/message.js';
import { RaftNode } from '../../../src/consensus/raft/node.js';
import { RAFT_DEFAULTS } from '../../../src/consensus/raft/options.js';
import type { Ready, StorageAppend } from '../../../src/consensus/raft/ready.js';
import { RULES, type Rules } from '../../../src/consensus/raft/rules.js';
import { StoredLog } from '../../simulation/stored-log.js';
import { appendText, entryText, messageText } from './text.js';

const CHUNK_BYTES = 4;
export const ELECTION_TICKS = 10;

interface Member {
  readonly stored: StoredLog;
  node: RaftNode | undefined;
  /** Appends handed to the disk and not yet synced. */
  unsynced: StorageAppend[];
  /** A slow disk syncs only when it is told to. */
  isSlow: boolean;
  /** The applied commands, concatenated. */
  state: string;
  received: Uint8Array[];
}

export class Group {
  readonly members: Map<NodeId, Member> = new Map();
  /** Sent and not delivered. */
  sent: Message[] = [];
  /** Output of the current command. */
  lines: string[] = [];
  rules: Rules = RULES;
  maxMessageBytes: number = RAFT_DEFAULTS.maxMessageBytes;
  #requests = 0;

  create(ids: readonly NodeId[], voters: readonly NodeId[]): void {
    const membership = { ...NO_MEMBERS, voters };
    for (const id of ids) {
      const stored = new StoredLog({ index: 0, term: 0, membership }, new Uint8Array(0));
      this.members.set(id, { stored, node: undefined, unsynced: [], isSlow: false, state: '', received: [] });
      this.start(id);
    }
  }

  start(id: NodeId): void {
    const member = this.member(id);
    const { stored } = member;
    member.state = Buffer.from(stored.snapshotData).toString();
    const { maxMessageBytes, rules } = this;
    // No randomness: a node's position in the group determines its election timeout.
    const place = [...this.members.keys()].indexOf(id);
    member.node = new RaftNode({
      ...RAFT_DEFAULTS,
      electionTicks: ELECTION_TICKS,
      maxMessageBytes,
      id,
      log: stored,
      hardState: stored.hardState,
      applied: stored.snapshot.index,
      random: () => place / 10,
      rules,
    });
  }

  /** Loses all unsynced appends. */
  crash(id: NodeId): void {
    const member = this.member(id);
    member.node = undefined;
    member.unsynced = [];
    this.sent = this.sent.filter(({ from }) => from !== id);
  }

  member(id: NodeId): Member {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`there is no node '${id}'`);
    return member;
  }

  node(id: NodeId): RaftNode {
    const { node } = this.member(id);
    if (node === undefined) throw new Error(`node '${id}' is down`);
    return node;
  }

  nextRequest(): number {
    return ++this.#requests;
  }

  /** Carries out all pending work except message delivery. */
  settle(): void {
    for (let isBusy = true; isBusy;) {
      isBusy = false;
      for (const id of this.members.keys()) if (this.#settleOne(id)) isBusy = true;
    }
  }

  #settleOne(id: NodeId): boolean {
    const member = this.member(id);
    const ready = member.node?.ready();
    if (ready !== undefined) this.#carryOut(id, member, ready);
    const isSynced = !member.isSlow && this.sync(id);
    return ready !== undefined || isSynced;
  }

  #carryOut(id: NodeId, member: Member, { messages, append, apply, chunks, reads }: Ready): void {
    for (const message of messages) this.#send(message);
    if (append !== undefined) {
      this.lines.push(`${id} writes ${append.sequence}: ${appendText(append)}`);
      member.unsynced.push(append);
    }
    if (apply !== undefined) {
      if (apply.snapshot !== undefined) member.state = Buffer.from(member.stored.snapshotData).toString();
      for (const entry of apply.entries) member.state += commandOf(entry);
      const snapshot = apply.snapshot === undefined ? '' : `snapshot ${apply.snapshot.term}/${apply.snapshot.index} `;
      this.lines.push(`${id} applies ${snapshot}[${apply.entries.map(entryText).join(', ')}]`);
      const index = apply.entries.at(-1)?.index ?? apply.snapshot?.index ?? 0;
      member.node?.advance({ type: 'applied', index });
    }
    for (const { to, term, meta, offset } of chunks) {
      const data = member.stored.snapshotData.slice(offset, offset + CHUNK_BYTES);
      const isLast = offset + CHUNK_BYTES >= member.stored.snapshotData.byteLength;
      this.#send({ type: 'snapshot', from: id, to, term, meta, offset, data, isLast });
    }
    for (const { request, index } of reads) this.lines.push(`${id} read ${request}: index ${index}`);
  }

  #send(message: Message): void {
    this.lines.push(messageText(message));
    this.sent.push(message);
  }

  /** Completes the node's pending appends. Returns whether there were any. */
  sync(id: NodeId): boolean {
    const member = this.member(id);
    const appends = member.unsynced.splice(0);
    for (const append of appends) {
      const { chunk, sequence, messages } = append;
      if (chunk?.offset === 0) member.received = [];
      if (chunk !== undefined) member.received.push(...chunk.pieces);
      member.stored.write(append, Buffer.concat(member.received));
      for (const message of messages) this.#send(message);
      member.node?.advance({ type: 'appended', sequence });
    }
    return appends.length > 0;
  }
}

function commandOf({ kind, data }: Entry): string {
  return kind === 1 ? Buffer.from(data).toString() : '';
}
