/** Encodes a membership as JSON, which keeps log dumps readable. Ids are ASCII, so each character is one byte. */

import { isNodeId } from '../../base/node-id.js';
import type { Membership, NodeId } from './entry.js';

export function encodeMembership(membership: Membership): Uint8Array {
  const { voters, outgoing, learners, learnersNext, autoLeave, nominees, addresses } = membership;
  const { writeQuorum, outgoingQuorum } = membership;
  const optional = { nominees, addresses, writeQuorum, outgoingQuorum };
  const text = JSON.stringify({ voters, outgoing, learners, learnersNext, autoLeave, ...optional });
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

/** Throws a one-line RangeError on invalid input. */
export function decodeMembership(bytes: Uint8Array): Membership {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  const value = parse(text);
  const [voters, outgoing, learners, learnersNext] = LISTS.map((name) => ids(value[name]));
  const { autoLeave, addresses, writeQuorum, outgoingQuorum } = value;
  if (!voters || !outgoing || !learners || !learnersNext || typeof autoLeave !== 'boolean') throw invalid(text);
  const nominees = value.nominees === undefined ? undefined : ids(value.nominees);
  if (value.nominees !== undefined && nominees === undefined) throw invalid(text);
  if (addresses !== undefined && !isAddresses(addresses)) throw invalid(text);
  if (!isQuorum(writeQuorum) || !isQuorum(outgoingQuorum)) throw invalid(text);
  return {
    ...{ voters, outgoing, learners, learnersNext, autoLeave },
    ...(nominees === undefined ? {} : { nominees }),
    ...(addresses === undefined ? {} : { addresses }),
    ...(writeQuorum === undefined ? {} : { writeQuorum }),
    ...(outgoingQuorum === undefined ? {} : { outgoingQuorum }),
  };
}

const LISTS = ['voters', 'outgoing', 'learners', 'learnersNext'] as const;

function parse(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  } catch {
    // Falls through to the common error.
  }
  throw invalid(text);
}

function ids(value: unknown): NodeId[] | undefined {
  if (!Array.isArray(value)) return undefined;
  return value.every((id) => typeof id === 'string' && isNodeId(id)) ? value : undefined;
}

function isAddresses(value: unknown): value is Readonly<Record<NodeId, string>> {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).every(([id, address]) => isNodeId(id) && typeof address === 'string');
}

function isQuorum(value: unknown): value is number | undefined {
  return value === undefined || (Number.isSafeInteger(value) && (value as number) >= 0);
}

function invalid(text: string): RangeError {
  return new RangeError(`an entry holds no membership: ${JSON.stringify(text.slice(0, 80))}`);
}
