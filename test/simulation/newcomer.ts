/** The server's readmission of nodes with empty disks, wired as in src/consensus/group/duties.ts. */

import { AdminJobs, readAction } from '../../src/consensus/group/admin.js';
import { Blank } from '../../src/consensus/group/blank.js';
import { type CallBody, Calls } from '../../src/consensus/group/calls.js';
import { Survey } from '../../src/consensus/group/survey.js';
import type { ControlValue } from '../../src/consensus/peers/control.js';
import type { NodeId } from '../../src/consensus/raft/entry.js';
import type { Message } from '../../src/consensus/raft/message.js';
import type { RaftNode } from '../../src/consensus/raft/node.js';
import { ALONE } from '../../src/consensus/transport.js';

/** Simulated ticks are this many times shorter than a server's, so timeouts are scaled too. */
const TIME_SCALE = 5;

/** A control frame. */
export interface ControlPacket {
  readonly type: 'note';
  readonly from: NodeId;
  readonly to: NodeId;
  readonly value: ControlValue;
}

export interface NewcomerParts {
  readonly id: NodeId;
  readonly raft: RaftNode;
  readonly send: (note: ControlPacket) => void;
  /** Milliseconds of the node's clock. */
  readonly clock: () => number;
  readonly firstNumber: number;
}

export class Newcomer {
  readonly #now: () => number;
  readonly #calls: Calls;
  readonly #admin: AdminJobs;
  readonly #survey: Survey;
  readonly #blank: Blank;
  readonly #raft: RaftNode;

  constructor({ id, raft, send, clock, firstNumber }: NewcomerParts) {
    const monotonic = () => clock() * TIME_SCALE;
    const control = (to: NodeId, value: ControlValue): boolean => {
      send({ type: 'note', from: id, to, value });
      return true;
    };
    const own = () => {
      const { lastIndex: index, lastTerm: term } = raft.status;
      return { index, term, isBlank: this.#blank.isOn };
    };
    this.#now = monotonic;
    this.#raft = raft;
    this.#calls = new Calls({ ...ALONE, control }, firstNumber, (from, body, answer) =>
      this.#asked(from, body, answer),
    );
    this.#admin = new AdminJobs(raft, ALONE, () => 1);
    const ask: Calls['ask'] = (...question) => this.#calls.ask(...question);
    this.#survey = new Survey({ id, status: () => raft.status, own, ask, monotonic });
    this.#blank = new Blank({
      ...{ id, raft, ask, monotonic, survey: this.#survey },
      isConnected: () => false,
      log: () => {},
      hadData: false,
      writeQuorum: raft.status.membership.writeQuorum ?? 0,
      readmitted: () => {},
    });
  }

  get isBlank(): boolean {
    return this.#blank.isOn;
  }

  /** Returns whether to pass the message to the core. */
  heard(message: Message): boolean {
    this.#survey.heard(message);
    if (this.#blank.isOn) this.#blank.heard(message);
    return !this.#blank.isOn && !this.#blank.isOutdated(message);
  }

  take({ from, value }: ControlPacket): void {
    this.#calls.take(from, value);
  }

  work(): void {
    this.#survey.work(this.#raft.leader);
    this.#blank.work();
    this.#admin.work(this.#now());
    this.#calls.review(this.#now());
  }

  #asked(from: NodeId, body: CallBody, answer: (body: CallBody) => void): void {
    if (this.#survey.asked(from, body, answer)) return;
    const action = readAction((body.action ?? {}) as CallBody);
    if (action !== undefined) this.#admin.begin(action, this.#now(), (outcome) => answer({ ...outcome }));
  }
}
