/**
 * Connects the Paxos core (src/consensus/paxos) to the main thread's requests, the peers, the registers' files and
 * Raft.
 */

import type { FromConsensus } from '../../rings/messages/consensus.js';
import type { PaxosStatus, RegisterCommand, RegisterRequest } from '../../rings/messages/registers.js';
import type { Failure } from '../paxos/batch.js';
import { nodesOf } from '../paxos/configuration.js';
import type { Packet } from '../paxos/message.js';
import { PaxosNode } from '../paxos/node.js';
import { readContent, readRegister } from '../paxos/register.js';
import { readPacket, writePacket } from '../paxos/wire.js';
import { Malformed } from '../peers/frame.js';
import type { Transport } from '../transport.js';
import { Audit } from './audit.js';
import type { Registers } from './files/registers.js';
import { Membership, type MembershipParts } from './membership.js';
import { WholeDatabase } from './values/database.js';
import type { ValueMachine } from './values/machine.js';

/** Kind of the control frames that carry packets. */
export const PAXOS = 'paxos';
const FRAME = { kind: PAXOS };
/** And of those that carry the pages of audit.ts. */
export const AUDIT = 'audit';
/** A longer key is shortened in reports. */
const SHOWN_KEY = 100;

const UNKNOWN =
  '-UNKNOWNOUTCOME most nodes of the leaderless database have not answered: the write may or may not take effect\r\n';

export interface ServiceParts extends Omit<MembershipParts, 'node' | 'isConnected'> {
  readonly registers: Registers;
  readonly machine: ValueMachine;
  readonly transport: Transport;
  readonly post: (message: FromConsensus) => void;
  readonly monotonic: () => number;
  readonly suspendedMs?: () => number;
  readonly random: () => number;
  readonly timeoutMs: number;
  /** Whether an answer from a Raft leader is overdue. */
  readonly isCutOff: () => boolean;
  /** Interval between comparisons of the registers; 0 disables them. */
  readonly compareMs: number;
  readonly noteMismatch: (text: string) => void;
}

export class PaxosService {
  readonly #parts: ServiceParts;
  readonly #node: PaxosNode<RegisterCommand, string>;
  readonly membership: Membership;
  readonly #whole: WholeDatabase;
  readonly #audit: Audit;
  #numbers: number[] = [];
  #replies: string[] = [];
  #reportedEpoch: number;
  #reportedFailure: Error | undefined;

  constructor(parts: ServiceParts) {
    const { registers: store, transport } = parts;
    const send = (to: string, packet: Packet): void => {
      for (const bytes of writePacket(packet)) transport.control(to, FRAME, bytes);
    };
    this.#parts = parts;
    this.#node = new PaxosNode({ ...parts, store, send });
    this.membership = new Membership({ ...parts, node: this.#node, isConnected: (id) => transport.isConnected(id) });
    this.#reportedEpoch = this.#node.configuration.epoch;
    this.#audit = new Audit(store, parts.compareMs, parts.monotonic());
    this.#whole = new WholeDatabase({
      machine: parts.machine,
      random: parts.random,
      keysFrom: (rank) => store.keysFrom(rank),
      storedValue: (key) => {
        const bytes = store.get(key);
        return bytes && readContent(readRegister(bytes)).value;
      },
      catchUp: (done) => this.#node.catchUp((isDone) => done(isDone ? undefined : this.#errorFor('unavailable'))),
      change: (key, command, done) => this.#submit(key, command, false, done),
    });
  }

  get status(): PaxosStatus {
    const { database, registers } = this.#parts;
    const { configuration, counters } = this.#node;
    return {
      ...counters,
      database,
      epoch: configuration.epoch,
      acceptors: nodesOf(configuration, configuration.voters),
      nextAcceptors: nodesOf(configuration, configuration.nextVoters),
      problem: this.membership.problem || (registers.failure?.message ?? ''),
      registers: registers.count,
      memoryBytes: registers.memoryBytes,
      diskBytes: registers.diskBytes,
      syncs: registers.syncs,
    };
  }

  /** Milliseconds until work() is due if no input arrives. */
  get untilNext(): number {
    if (this.#whole.isReady) return 0;
    return Math.max(0, Math.min(this.#node.dueAt, this.#audit.dueAt) - this.#parts.monotonic());
  }

  /** `isAllowed`: the shards have no key in the database. */
  allow(isAllowed: boolean): void {
    this.#node.isWilling = isAllowed;
  }

  request(request: RegisterRequest): void {
    const done = (reply: string): void => this.#reply(request.number, reply);
    if (this.#isDown || this.membership.hasLeft) done(this.#errorFor('unavailable'));
    else if (request.key === undefined) this.#whole.run(request, done);
    else this.#submit(request.key, request, request.isRead, done);
  }

  /** Paxos needs no leader. The lack of one only shows that the connections have been missing for more than a moment. */
  get #isDown(): boolean {
    const { id, transport, isCutOff } = this.#parts;
    if (!isCutOff()) return false;
    const { configuration } = this.#node;
    const nodes = nodesOf(configuration, configuration.voters);
    return 2 * nodes.filter((node) => node === id || transport.isConnected(node)).length <= nodes.length;
  }

  #submit(key: string, command: RegisterCommand, isRead: boolean, done: (reply: string) => void): void {
    this.#node.submit(key, command, isRead, (failure, reply) =>
      done(failure === undefined ? (reply as string) : this.#errorFor(failure)),
    );
  }

  /** Compares a peer's page of checksums. Throws Malformed if that is none. */
  compare(node: string, page: Uint8Array): void {
    let keys: string[];
    try {
      keys = this.#audit.differences(page);
    } catch (error) {
      throw new Malformed(`checksums of registers can't be read: ${(error as Error).message}`);
    }
    if (keys[0] === undefined) return;
    const key = keys[0].slice(0, SHOWN_KEY).replace(/[^!-+\--~]/g, '?');
    const action = 'see "Nodes differ" in docs/reference/leaderless.md';
    const message = 'two nodes have different values for one ballot in the leaderless database';
    this.#parts.noteMismatch(`register=${key},node=${node}`);
    this.#parts.post({ type: 'log', level: 'warning', message, fields: { key, node, keys: keys.length, action } });
  }

  #sendChecksums(now: number): void {
    const { id, transport } = this.#parts;
    const { configuration } = this.#node;
    const nodes = nodesOf(configuration, configuration.voters)
      .filter((node) => transport.isConnected(node) && node !== id)
      .sort();
    const next = nodes.find((node) => node > id) ?? nodes[0];
    const page = this.#audit.nextPage(now);
    if (next !== undefined && page.length !== 0) transport.control(next, { kind: AUDIT }, page);
  }

  /** Takes a peer's packet. Throws Malformed, which closes its connection, if that is none. */
  take(from: string, bytes: Uint8Array): void {
    let packet: Packet;
    try {
      packet = readPacket(bytes);
    } catch (error) {
      throw new Malformed(`a Paxos packet can't be read: ${(error as Error).message}`);
    }
    this.#node.take(from, packet);
  }

  /** Runs one round. Packets and replies leave before the sync, which may block this thread. */
  work(): void {
    const { registers, monotonic, post } = this.#parts;
    const now = monotonic();
    this.#parts.machine.nextRound();
    this.membership.work(now);
    if (now >= this.#audit.dueAt) this.#sendChecksums(now);
    this.#whole.work();
    this.#node.work();
    if (this.#numbers.length !== 0) {
      post({ type: 'register-replies', numbers: this.#numbers, replies: this.#replies });
      this.#numbers = [];
      this.#replies = [];
    }
    registers.work();
    if (this.#node.configuration.epoch !== this.#reportedEpoch) this.#reportEpoch();
    if (registers.failure !== this.#reportedFailure) this.#reportFailure(registers.failure);
  }

  close(done: () => void): void {
    this.#parts.registers.close(done);
  }

  #reply(number: number, reply: string): void {
    this.#numbers.push(number);
    this.#replies.push(reply);
  }

  #errorFor(failure: Failure): string {
    if (failure === 'unknown') return UNKNOWN;
    const reason = this.membership.problem || 'most of its nodes do not answer';
    return `-CLUSTERDOWN the leaderless database is not available: ${reason}\r\n`;
  }

  #reportEpoch(): void {
    const { epoch, acceptors, nextAcceptors } = this.status;
    const isJoint = nextAcceptors.length !== 0;
    const message = `the leaderless database ${isJoint ? 'is being copied to other acceptors' : 'has its acceptors'}`;
    const fields = { epoch, acceptors: (isJoint ? nextAcceptors : acceptors).join(' ') };
    this.#reportedEpoch = epoch;
    this.#parts.post({ type: 'log', level: 'notice', message, fields });
  }

  #reportFailure(failure: Error | undefined): void {
    const { post } = this.#parts;
    this.#reportedFailure = failure;
    if (failure === undefined) {
      post({ type: 'log', level: 'notice', message: 'the leaderless database can be written again', fields: {} });
      return;
    }
    const fields = { reason: failure.message, action: "make room on this node's disk, or check it" };
    post({ type: 'log', level: 'warning', message: 'this node does not count for the leaderless database', fields });
  }
}
