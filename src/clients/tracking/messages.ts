/** RESP encoding of client tracking messages, as latin1. */
import type { Name } from '../../pubsub/delivery.js';

const PUSH_HEAD = `>2\r\n${bulk('invalidate')}`;
const MESSAGE_HEAD = `*3\r\n${bulk('message')}${bulk('__redis__:invalidate')}`;

/** Encodes a push in RESP3. In RESP2, encodes a pub/sub message for a redirect target. */
export function invalidationText(keys: Keys, isResp3: boolean): string {
  const head = isResp3 ? PUSH_HEAD : MESSAGE_HEAD;
  const none = isResp3 ? '_\r\n' : '$-1\r\n';
  const list = keys === null ? none : `*${keys.length}\r\n${keys.map(bulk).join('')}`;
  return head + list;
}

export function brokenRedirectText(client: number): string {
  return `>2\r\n${bulk('tracking-redir-broken')}:${client}\r\n`;
}

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** Invalidated keys; null means all keys. */
export type Keys = readonly Name[] | null;
