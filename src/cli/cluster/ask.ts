/** Sends one command to a node on a new connection, and checks that the reply is of the expected kind. */
import type { Reply } from '../../acceptor/clients/in-process/reply-parser.js';
import { bytesOfText } from '../../config/index.js';
import type { ClusterDocument } from '../../coordinator/topology/document.js';
import type { Dialer } from '../shared/dialer.js';
import type { Address } from '../transfer/address.js';
import { Link } from '../transfer/link.js';
import { unexpectedReply } from '../transfer/link-errors.js';

const DEFAULT_TIMEOUT_MS = 15_000;

/** A node's client address and the dialer to connect with. */
export interface Target extends Address {
  readonly dialer: Dialer;
  /** Asks the node's guest of this group instead of the node itself. */
  readonly group?: string | undefined;
}

/** Resolves to what `read` makes of the reply, and rejects if that is undefined. `timeoutMs` 0 means no timeout. */
export async function ask<T>(
  target: Target,
  words: readonly string[],
  read: (reply: Reply) => T | undefined,
  timeoutMs = DEFAULT_TIMEOUT_MS,
): Promise<T> {
  // Even a command that may take any time must not wait for ever at a port that says nothing.
  const link = new Link(target, target.dialer, Math.min(timeoutMs || DEFAULT_TIMEOUT_MS, DEFAULT_TIMEOUT_MS));
  try {
    await link.logIn(target);
    if (target.database) await link.call('SELECT', target.database);
    if (target.group !== undefined) await link.call('GROUP', 'ENTER', target.group);
    // Any answer will do: the user may have no right to PING.
    if (timeoutMs === 0 || timeoutMs > DEFAULT_TIMEOUT_MS) await link.callAll([['PING']]);
    link.allowSilence(timeoutMs);
    const reply = await link.call(...words.map(bytesOfText));
    const value = read(reply);
    if (value === undefined) throw unexpectedReply(link.name, words.slice(0, 2).join(' '), reply);
    return value;
  } finally {
    link.close();
  }
}

/** Resolves to '' if the change is complete, or else to the node's words for what goes on in the background. */
export function askChange(target: Target, words: readonly string[], timeoutMs?: number): Promise<string> {
  return ask(target, words, (reply) => (reply === 'OK' ? '' : /^LATER (.+)/.exec(String(reply))?.[1]), timeoutMs);
}

export function askStatus(target: Target, timeoutMs?: number): Promise<ClusterDocument> {
  return ask(target, ['RAFT', 'STATUS'], (reply) => documentIn<ClusterDocument>(reply, 'nodes'), timeoutMs);
}

/** Undefined unless the reply is a JSON object with the array `list`. */
export function documentIn<T>(reply: Reply, list: keyof T): T | undefined {
  try {
    const document = JSON.parse(String(reply)) as T;
    return Array.isArray(document[list]) ? document : undefined;
  } catch {
    return undefined;
  }
}
