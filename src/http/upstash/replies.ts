/** Writes RESP2 replies in the format that a request asks for. A bulk string is a Buffer, and a status is a string. */

import type { IncomingHttpHeaders } from 'node:http';
import { type Reply, ReplyError } from '../../acceptor/clients/in-process/reply-parser.js';
import type { Steps } from '../../acceptor/scheduling/slices.js';
import { type Encoding, JsonText } from '../json/reply-text.js';
import type { HttpResponse } from '../messages.js';
import { Problem, type ProblemFormat } from '../problem.js';

/** JSON with strings in that encoding, or RESP2. */
type Format = Encoding | 'resp2';

const JSON_TYPE = 'application/json';

export const ERRORS: ProblemFormat = {
  type: JSON_TYPE,
  bodyOf: ({ code, message }) => JSON.stringify({ error: code === undefined ? `ERR ${message}` : message }),
};

export function formatOf(headers: IncomingHttpHeaders, isTransaction: boolean): Format {
  const encoding = headers['upstash-encoding']?.toString().toLowerCase();
  const format = headers['upstash-response-format']?.toString().toLowerCase() ?? 'json';
  if (encoding !== undefined && encoding !== 'base64') throw new Problem(400, 'Upstash-Encoding can only be base64');
  if (format !== 'json' && format !== 'resp2') throw new Problem(400, 'Upstash-Response-Format must be json or resp2');
  if (format === 'resp2' && encoding !== undefined) throw new Problem(400, 'a resp2 response cannot be in base64');
  return format === 'resp2' && !isTransaction ? format : (encoding ?? 'utf8');
}

interface SendOptions {
  readonly status: number;
  readonly format: Format;
  /** The request was a pipeline or a transaction. */
  readonly isMany: boolean;
  readonly syncToken: number;
}

export function* sendReplies(
  res: HttpResponse,
  replies: readonly Reply[],
  { status, format, isMany, syncToken }: SendOptions,
): Steps<void> {
  const text = new JsonText();
  if (format === 'resp2') {
    for (const reply of replies) {
      yield* writeValue(text, reply, format);
      if (text.endsStep()) yield;
    }
  } else if (isMany) yield* text.list(replies, (reply) => writeOutcome(text, reply, format));
  else yield* writeOutcome(text, replies[0] as Reply, format);
  const parts = text.end();
  res.writeHead(status, {
    'Content-Type': format === 'resp2' ? 'application/octet-stream' : JSON_TYPE,
    'Content-Length': text.bytes,
    'Upstash-Sync-Token': syncToken,
  });
  for (const part of parts.slice(0, -1)) {
    res.write(part);
    yield;
  }
  res.end(parts.at(-1));
}

function* writeOutcome(text: JsonText, reply: Reply, encoding: Encoding): Steps<void> {
  if (reply instanceof ReplyError) return text.add(JSON.stringify({ error: reply.message }));
  // Clients take OK literally only here. They decode it like any other string inside an array.
  if (reply === 'OK') return text.add('{"result":"OK"}');
  text.add('{"result":');
  yield* writeValue(text, reply, encoding);
  text.add('}');
}

/** Keeps its own stack, because a script may return arrays that are thousands deep. */
function* writeValue(text: JsonText, reply: Reply, format: Format): Steps<void> {
  const isJson = format !== 'resp2';
  const [comma, close] = isJson ? [',', ']'] : ['', ''];
  const open: { readonly items: readonly Reply[]; next: number }[] = [];
  for (let value = reply; ;) {
    if (Array.isArray(value)) {
      text.add(isJson ? '[' : `*${value.length}\r\n`);
      open.push({ items: value, next: 0 });
    } else if (!tryAdd(text, value, format)) yield* text.long(bytesOf(value) as Buffer, format as Encoding);
    let inner = open.at(-1);
    for (; inner !== undefined && inner.next === inner.items.length; inner = open.at(-1)) {
      open.pop();
      text.add(close);
    }
    if (inner === undefined) return;
    if (inner.next !== 0) text.add(comma);
    value = inner.items[inner.next++] as Reply;
    if (text.endsStep()) yield;
  }
}

/** An error inside an array becomes a string. Undefined for a number or null. */
function bytesOf(reply: Reply): Buffer | undefined {
  if (Buffer.isBuffer(reply)) return reply;
  if (reply instanceof ReplyError) return Buffer.from(reply.message);
  return typeof reply === 'string' ? Buffer.from(reply) : undefined;
}

/** Writes anything but an array. Returns false for a long string in JSON. */
function tryAdd(text: JsonText, reply: Reply, format: Format): boolean {
  if (format === 'resp2') writeResp(text, reply);
  else {
    const bytes = bytesOf(reply);
    if (bytes !== undefined) return text.tryAdd(bytes, format);
    text.add(String(reply));
  }
  return true;
}

/** Writes anything but an array. */
function writeResp(text: JsonText, reply: Reply): void {
  if (Buffer.isBuffer(reply)) {
    text.add(`$${reply.length}\r\n`);
    text.addBytes(reply);
    text.add('\r\n');
  } else if (reply instanceof ReplyError) text.add(`-${reply.message.replace(/[\r\n]/g, ' ')}\r\n`);
  else if (reply === null) text.add('$-1\r\n');
  else text.add(`${typeof reply === 'string' ? '+' : ':'}${reply}\r\n`);
}
