/**
 * Stops the commands of clients that cannot be redirected. It looks at what is about to be sent, so a request that a mock
 * answers is left alone. It is loaded with redirect.ts, outside any sandbox.
 */
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { type Address, type AddressOptions, addressOf, LOCALHOST, textOf } from './address.js';
import { isServerCalling } from './callers.js';
import { intercept } from './intercept.js';
import { current, redirects } from './scopes.js';
import { BODY_START_BYTES, headOf, isUpstashRequest } from './upstash-request.js';

const RESP_REQUEST = /^\*\d+\r\n/;
const REQUEST_LINE = /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n/;
/** Its groups are the head, and the body without the size of a first chunk. */
const HTTP_REQUEST = /^(.*?)\r\n\r\n(?:[\da-f]+\r\n)?(.*)/is;
/** Node's own limit for a head. */
const CHUNK_START_BYTES = 16 * 1024;
const WRITES = ['_write', '_writev'];

const warnedOf = new Set<string>();
const addresses = new WeakMap<Socket, Address>();
/** The sockets whose first write is still to be checked for the Redis protocol. */
const unchecked = new WeakSet<Socket>();
/** What each socket has sent of an HTTP request that may still turn out to be Upstash's. */
const requests = new WeakMap<Socket, string>();

function isGuarded(address: Address): boolean {
  return current?.hasEnded === false && !current.localPorts.has(address.host) && redirects(current, address);
}

/** It is a warning too, because many clients hide the errors of their sockets and try again. */
function refusalOf(address: Address): Error {
  const where = textOf(address);
  const message =
    `ringshard has kept this test from sending a Redis command to ${where}, by a client that it cannot redirect. ` +
    `Give the client the address of a test server, or call allowRealServer('${where}')`;
  if (!warnedOf.has(where)) process.emitWarning(message, 'RingshardWarning');
  warnedOf.add(where);
  return new Error(message);
}

function startOf(data: unknown): string {
  if (!ArrayBuffer.isView(data)) return typeof data === 'string' ? data.slice(0, CHUNK_START_BYTES) : '';
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('latin1', 0, CHUNK_START_BYTES);
}

/** `data` is the first argument of `_write` or `_writev`. */
function startsOf(data: unknown): string[] {
  return Array.isArray(data) ? data.map(({ chunk }) => startOf(chunk)) : [startOf(data)];
}

function optionsOf(first: unknown, second: unknown): AddressOptions {
  if (typeof first === 'object') return first ?? {};
  if (Number.isNaN(Number(first))) return { path: String(first) };
  return { port: Number(first), host: typeof second === 'string' ? second : undefined };
}

function noteConnect(args: unknown[], socket: Socket): void {
  if (current === undefined || current.hasEnded) return;
  // `net.connect` passes its arguments as one array.
  const [first, second] = args.flat();
  const options = optionsOf(first, second);
  const port = current.localPorts.get(options.host ?? '');
  if (port !== undefined) Object.assign(options, { host: LOCALHOST, port });
  const address = addressOf(options);
  addresses.set(socket, address);
  if (isGuarded(address) && !isServerCalling()) unchecked.add(socket);
}

/** Returns the head of the request that this chunk belongs to, if that is Upstash's. */
function upstashHeadOf(socket: Socket, chunk: string): string | undefined {
  const earlier = REQUEST_LINE.test(chunk) ? '' : requests.get(socket);
  if (earlier === undefined) return undefined;
  const text = earlier + chunk;
  const [, head = text, body = ''] = HTTP_REQUEST.exec(text) ?? [];
  if (body.length < BODY_START_BYTES && text.length < 2 * CHUNK_START_BYTES) requests.set(socket, text);
  else requests.delete(socket);
  return isUpstashRequest(head, body) ? head : undefined;
}

/** For a socket that was open before the guard, or goes through a proxy's tunnel. Standard output has no port. */
function addressInHead(socket: Socket, head: string): Address | undefined {
  const url = `${'encrypted' in socket ? 'https' : 'http'}://${/\r\nhost: *(\S+)/i.exec(head)?.[1] ?? ''}`;
  return socket.remotePort !== undefined && URL.canParse(url) ? addressOf(url) : undefined;
}

/** HTTP clients keep a connection for later requests, even for those of the next test file. So each one is checked. */
function checkWrite([data]: unknown[], socket: Socket): unknown {
  if (current?.hasEnded !== false) return undefined;
  const [chunks, known] = [startsOf(data), addresses.get(socket)];
  if (known !== undefined && unchecked.delete(socket) && RESP_REQUEST.test(chunks.join('')))
    return socket.destroy(refusalOf(known));
  for (const chunk of chunks) {
    const head = upstashHeadOf(socket, chunk);
    const address = head === undefined ? undefined : (known ?? addressInHead(socket, head));
    if (address !== undefined && isGuarded(address)) return socket.destroy(refusalOf(address));
  }
  return undefined;
}

function guardBody(stream: Duplex, head: string, address: Address): void {
  let body = '';
  const check = ([data]: unknown[]): unknown => {
    if (body.length >= BODY_START_BYTES) return undefined;
    body += startsOf(data).join('');
    return isUpstashRequest(head, body) ? stream.destroy(refusalOf(address)) : undefined;
  };
  for (const name of WRITES) intercept(stream, name, check);
}

/** HTTP/2 writes to its socket from native code. */
function guardSession([authority]: unknown[], _: unknown, connect: () => unknown): ClientHttp2Session {
  const session = connect() as ClientHttp2Session;
  if (!URL.canParse(String(authority))) return session;
  const address = addressOf(String(authority));
  intercept(session, 'request', ([headers], _, request) => {
    if (!isGuarded(address)) return undefined;
    const head = headOf(Object.entries(headers ?? {}));
    if (isUpstashRequest(head, '')) throw refusalOf(address);
    const stream = request() as ClientHttp2Stream;
    guardBody(stream, head, address);
    return stream;
  });
  return session;
}

/** The `fetch` of Bun and Deno has no sockets of node:net. Upstash's client passes it only texts and plain objects. */
function checkNativeFetch([url, options]: unknown[]): Promise<never> | undefined {
  const { headers, body } = (options ?? {}) as RequestInit;
  if (!headers || !/^https?:/.test(String(url)) || !URL.canParse(String(url))) return undefined;
  const address = addressOf(String(url));
  const isRefused = isGuarded(address) && isUpstashRequest(headOf(Object.entries(headers)), startOf(body));
  return isRefused ? Promise.reject(refusalOf(address)) : undefined;
}

export function installGuard(): void {
  const { prototype } = process.getBuiltinModule('node:net').Socket;
  intercept(prototype, 'connect', noteConnect);
  for (const name of WRITES) if (Reflect.get(prototype, name)) intercept(prototype, name, checkWrite);
  intercept(process.getBuiltinModule('node:http2'), 'connect', guardSession);
  if (process.versions.bun ?? process.versions.deno) intercept(globalThis, 'fetch', checkNativeFetch);
}
