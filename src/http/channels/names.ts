/**
 * Encoding of channel names and messages, which are arbitrary bytes. In a path they are percent-encoded. In JSON they
 * are strings or, if not valid UTF-8, base64 in a field with the suffix `Base64`.
 */
import { isUtf8 } from 'node:buffer';
import type { Name } from '../../acceptor/pubsub/delivery.js';
import { Problem } from '../problem.js';
import { decodeBytes } from '../target.js';

export const CHANNELS_PATH = '/v1/channels/';

export function nameOfPath(path: string): Name {
  const name = decodeBytes(path.slice(CHANNELS_PATH.length)).toString('latin1');
  if (name === '') throw new Problem(400, 'the name of a channel is missing');
  return name;
}

export function nameOfText(text: string): Name {
  return Buffer.from(text).toString('latin1');
}

/** The registry stores names as latin1 strings. */
export function bytesOfName(name: Name): Buffer {
  return Buffer.from(name, 'latin1');
}

/** A JSON field: `{"channel": "news"}` or `{"channelBase64": "/w=="}`. */
export function field(name: string, bytes: Buffer): Readonly<Record<string, string>> {
  return isUtf8(bytes) ? { [name]: bytes.toString() } : { [`${name}Base64`]: bytes.toString('base64') };
}
