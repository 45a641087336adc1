/** Deliberately injected bugs of Paxos, with the fault plan that exposes each soonest. Some seed must detect each. */
import type { Message } from '../../../src/consensus/paxos/message.js';
import { readContent, writeContent } from '../../../src/consensus/paxos/register.js';
import type { Plan } from '../options.js';

export const PAXOS_CANARIES = {
  /** A crash loses the promises, but keeps the values. */
  'promise-forgotten': { plan: 'blinks' },
  /** An acceptor answers before its sync. */
  'answer-before-sync': { plan: 'blinks' },
  /** A tombstone goes although a member has missed it. */
  'tombstone-goes-early': { plan: 'all' },
  /** The change in one round trip repeats the last ballot. */
  'ballot-used-twice': { plan: 'all' },
  /** A proposer does not learn that another one has finished its change. */
  'marks-lost': { plan: 'all' },
  /** Acceptors claim to grant leases, and keep none. */
  'lease-not-kept': { plan: 'naps' },
  /** The voters change without a transfer. */
  'no-transfer': { plan: 'losses' },
  /** A node with a new disk takes its old seat. */
  'empty-disk-accepts': { plan: 'losses' },
} as const satisfies Record<string, { readonly plan: Plan }>;

export type PaxosCanary = keyof typeof PAXOS_CANARIES;

/** What a broken node makes of a message that it receives. `accepted`: its own ballot for a key. */
export function misread(canary: PaxosCanary | undefined, message: Message, accepted: (key: string) => number): Message {
  if (canary === 'no-transfer' && message.type === 'page') return { ...message, entries: [] };
  if (canary === 'lease-not-kept' && message.type === 'lease') return { ...message, type: 'read' };
  if (canary === 'lease-not-kept' && message.type === 'done') return { ...message, type: 'leased' };
  if (message.type !== 'accept') return message;
  const { key, ballot, content } = message;
  if (canary === 'ballot-used-twice' && ballot === accepted(key) + 1) return { ...message, ballot: ballot - 1 };
  if (canary !== 'marks-lost') return message;
  const { value } = readContent({ promised: ballot, accepted: ballot, content });
  return { ...message, content: writeContent({ value, marks: [] }, ballot) };
}
