/**
 * Forwards memcached's requests. Each frame (engine/layout/memcached.ts) is written as a request again, so the owner
 * parses and checks it like any client's. A no-op follows it, whose reply marks the end of the request's own.
 */

import { continues } from '../../../acceptor/clients/memcached-replies.js';
import { asBuffer } from '../../../base/system/bytes.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../../engine/layout/batch.js';
import * as M from '../../../engine/layout/memcached.js';
import * as B from '../../../engine/layout/memcached-binary.js';
import { BUNDLE_COUNT, BUNDLE_ENTRIES, BUNDLE_ENTRY } from '../../../engine/layout/routes.js';
import { readFrame } from '../../../rings/messages/frames.js';

/** In a request's mark: it is a key of a `get` that goes on, so the END of its reply is dropped. */
export const MARK_CONTINUES = 0x10000;

const STORES: readonly string[] = ['set', 'add', 'replace', 'append', 'prepend', 'cas'];
const META: Readonly<Record<string, string>> = { get: 'mg', change: 'mg', store: 'ms', delete: 'md', delta: 'ma' };
const NOT_MADE = 0xffffffff;
const DELETEQ = B.BINARY_DELETE - B.BINARY_SET + B.BINARY_SETQ;
const SERVER_ERROR = 'SERVER_ERROR ';
const END = 'END\r\n';
const TEXT_MARKER = Buffer.from('mn\r\n');
const BINARY_MARKER = binaryHead(B.BINARY_NOOP, 0, 0, 0);

/** A value that was too large is not stored, but a `set` of it removes the old one. */
export const isRefusal = ({ name }: Command): boolean => name.endsWith('|refused');

/** The request and its no-op. For a refusal, a quiet `delete`. */
export function encodeMemcached({ name }: Command, args: readonly Uint8Array[]): Uint8Array[] {
  const [key, options, ...rest] = args.map(asBuffer) as [Buffer, Buffer, ...Buffer[]];
  const [, family = '', kind = family] = name.split('|');
  if (family === 'binary') return [...binaryRequest(kind, key, options, rest[0]), BINARY_MARKER];
  const line = family === 'meta' ? metaLine(kind, key, options, rest) : textLine(kind, key, options, rest[0]);
  const value = kind === 'store' ? [rest.at(-1) as Buffer, Buffer.from('\r\n')] : [];
  // The space keeps a key that ends in CR from losing it.
  return [Buffer.from(`${line} \r\n`, 'latin1'), ...value, TEXT_MARKER];
}

function textLine(kind: string, keyBytes: Buffer, options: Buffer, value: Buffer | undefined): string {
  const key = keyBytes.toString('latin1');
  const bits = options.readUInt32LE(M.MC_BITS);
  const time = options.readInt32LE(M.MC_TIME);
  const quiet = (bits & M.MC_QUIET) === 0 ? '' : ' noreply';
  const withCas = (bits & M.MC_WITH_CAS) === 0 ? '' : 's';
  switch (kind) {
    case 'get':
      return `get${withCas} ${key}`;
    case 'gat':
      return `gat${withCas} ${time} ${key}`;
    case 'touch':
      return `touch ${key} ${time}${quiet}`;
    case 'delete':
      return `delete ${key}${quiet}`;
    case 'refused':
      return `delete ${key} noreply`;
    case 'delta':
      return `${(bits & M.MC_DOWN) === 0 ? 'incr' : 'decr'} ${key} ${options.readBigUInt64LE(M.MC_DELTA)}${quiet}`;
  }
  const mode = options.readUInt32LE(M.MC_MODE);
  const cas = mode === M.MODE_CAS ? ` ${options.readBigUInt64LE(M.MC_CAS)}` : '';
  return `${STORES[mode]} ${key} ${options.readUInt32LE(M.MC_FLAGS)} ${time} ${value?.length}${cas}${quiet}`;
}

function metaLine(kind: string, keyBytes: Buffer, options: Buffer, [flags, value]: readonly Buffer[]): string {
  const isEncoded = (options.readUInt32LE(M.MC_BITS) & M.MC_BASE64) !== 0;
  const key = keyBytes.toString(isEncoded ? 'base64' : 'latin1');
  if (kind === 'debug') return `me ${key}${isEncoded ? ' b' : ''}`;
  return `${META[kind]} ${key}${value === undefined ? '' : ` ${value.length}`} ${flags?.toString('latin1')}`;
}

function binaryRequest(kind: string, key: Buffer, options: Buffer, value: Buffer = Buffer.alloc(0)): Buffer[] {
  if (kind === 'refused') return [binaryHead(DELETEQ, 0, key.length, 0), key];
  const mode = options.readUInt32LE(M.MC_MODE);
  const time = options.readUInt32LE(M.MC_TIME);
  const isWhole = kind === 'store' && mode !== M.MODE_APPEND && mode !== M.MODE_PREPEND;
  const extras = Buffer.alloc(kind === 'delta' ? 20 : isWhole ? 8 : kind === 'gat' ? 4 : 0);
  if (extras.length !== 0) extras.writeUInt32BE(time, extras.length - 4);
  if (isWhole) extras.writeUInt32BE(options.readUInt32LE(M.MC_FLAGS));
  if (kind === 'delta') {
    extras.writeBigUInt64BE(options.readBigUInt64LE(M.MC_DELTA));
    extras.writeBigUInt64BE(options.readBigUInt64LE(M.MC_INITIAL), 8);
    if ((options.readUInt32LE(M.MC_BITS) & M.MC_MAKE) === 0) extras.writeUInt32BE(NOT_MADE, 16);
  }
  const head = binaryHead(options.readUInt32LE(M.MC_OPCODE), extras.length, key.length, value.length);
  options.copy(head, 12, M.MC_OPAQUE, M.MC_OPAQUE + 4);
  head.writeBigUInt64BE(options.readBigUInt64LE(M.MC_CAS), 16);
  return [head, extras, key, value];
}

function binaryHead(opcode: number, extras: number, key: number, value: number): Buffer {
  const head = Buffer.alloc(B.BINARY_HEADER);
  head[0] = B.BINARY_REQUEST;
  head[1] = opcode;
  head.writeUInt16BE(key, 2);
  head[4] = extras;
  head.writeUInt32BE(extras + key + value, 8);
  return head;
}

/** Removes what the client must not see from the owner's reply. */
export function trimReply(reply: Buffer, protocol: number, isContinued: boolean): Buffer {
  const end = reply.length - (protocol === PROTOCOL_MEMCACHED_BINARY ? BINARY_MARKER : TEXT_MARKER).length;
  const dropsEnd = isContinued && reply.toString('latin1', end - END.length, end) === END;
  return reply.subarray(0, dropsEnd ? end - END.length : end);
}

/** The owner's error, if that is its trimmed reply for one key of a `get`. Anything else is empty or a VALUE. */
export function errorAmidValues(reply: Buffer): string | undefined {
  return reply[0] === SERVER_ERROR.charCodeAt(0) ? reply.toString('latin1', SERVER_ERROR.length).trimEnd() : undefined;
}

/** Whether a trimmed reply says that the owner cannot serve its keys at present. */
export function isOutage(reply: Buffer, protocol: number): boolean {
  if (protocol !== PROTOCOL_MEMCACHED_BINARY) return errorAmidValues(reply)?.startsWith('CLUSTERDOWN ') === true;
  return reply.length >= B.BINARY_HEADER && reply.readUInt16BE(6) === B.STATUS_TEMPORARY;
}

/** Turns a bundle of frames into one of requests. */
export function encodeBundle(frames: Buffer): Buffer {
  const count = frames.readUInt32LE(BUNDLE_COUNT);
  const head = Buffer.from(frames.subarray(0, BUNDLE_ENTRIES + count * BUNDLE_ENTRY));
  const chunks: Uint8Array[] = [head];
  for (let entry = BUNDLE_ENTRIES, at = head.length, size = at; entry < head.length; entry += BUNDLE_ENTRY) {
    const { command: id, args } = readFrame(frames, at);
    const command = commandById(id) as Command;
    for (const chunk of encodeMemcached(command, args)) {
      chunks.push(chunk);
      size += chunk.length;
    }
    at = head.readUInt32LE(entry + 4);
    if (continues(command, args)) head.writeUInt32LE(head.readUInt32LE(entry) | MARK_CONTINUES, entry);
    head.writeUInt32LE(size, entry + 4);
  }
  return Buffer.concat(chunks);
}
