/** What proposers and acceptors send each other. Any message may be lost, repeated, delayed or overtaken. */
import type { Configuration } from './configuration.js';
import type { Register } from './register.js';

export interface Request {
  /**
   * - prepare, accept: the two phases of `ballot`. To accept a ballot also promises the next one.
   * - read: asks for the register, and promises nothing. lease: also asks that it stay as it is for a while.
   * - release: gives up the lease that request `number` has asked for. Not answered.
   * - inspect: a read that is refused while the receiver's own proposer works on the key.
   * - forget: removes a tombstone whose ballot is at most `ballot`. Not answered.
   */
  readonly type: 'prepare' | 'accept' | 'read' | 'lease' | 'release' | 'inspect' | 'forget';
  /** Repeated in the answer. */
  readonly number: number;
  readonly key: string;
  readonly ballot: number;
  /** The proposed content. Only `accept` uses it. */
  readonly content: Uint8Array;
}

/** Only answers to prepare, read, lease and inspect have the content. */
export interface Answer extends Register {
  /** leased: done, and the lease is granted. */
  readonly type: 'done' | 'leased' | 'refused';
  readonly number: number;
  /** For how long a lease will refuse the request. */
  readonly waitMs: number;
}

export interface List {
  readonly type: 'list';
  readonly number: number;
  readonly cursor: number;
}

export interface Page {
  readonly type: 'page';
  readonly number: number;
  /** 0 on the last page. */
  readonly cursor: number;
  /** The highest promise among the page's registers and the forgotten ones. */
  readonly highest: number;
  readonly entries: readonly (readonly [key: string, accepted: number])[];
}

export type Message = Request | Answer | List | Page;

/** All messages of one round for one node. They count only if both sides are in the same epoch. */
export interface Packet {
  readonly epoch: number;
  /** The sender's; 0 if it is no member. */
  readonly seat: number;
  /** The store of a sender that applies for a seat; otherwise 0. */
  readonly store: number;
  /** Included until the receiver is known to have it. */
  readonly configuration: Configuration | undefined;
  readonly messages: readonly Message[];
}
