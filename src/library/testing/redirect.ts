/**
 * Wraps the functions of Node.js that open connections. A known Redis client gets a socket to an embedded server, and any
 * other is stopped before its first command. This module is loaded once, outside any sandbox
 * (scripts/bundle/unsandboxed.mjs), since all test files share those functions.
 */
import type { AddressInfo, Server, Socket } from 'node:net';
import { OPEN_SOCKET } from '../../base/open-socket.js';
import { ownListeners } from '../embed/own-listeners.js';
import { type Address, type AddressOptions, addressOf, LOCALHOST, textOf } from './address.js';
import { isClientCalling, isServerCalling } from './callers.js';
import { current, type Redirection, scopes } from './scopes.js';

// Code within a sandbox must get these from here.
export { scopeOf, spareNodes } from './scopes.js';
export { isClientCalling };

type Options = AddressOptions & { readonly [OPEN_SOCKET]?: (options: AddressOptions) => unknown };

/** A request in the Redis protocol, or of Upstash's client. */
const REDIS_REQUEST = /^\*\d+\r\n|\r\nupstash-(encoding|sync-token):/i;
const REQUEST_HEAD_BYTES = 2048;
/** One more function may have wrapped ours, as those of tracing agents do. */
const CALLER_DEPTH = 2;

let isInstalled = false;
const warnedOf = new Set<string>();

function redirects(scope: Redirection, address: Address): boolean {
  if (!scope.isRedirecting || scope.allows(address)) return false;
  return scope.hasEnded || !ownListeners.has(address.host === LOCALHOST ? address.port : address.host);
}

/** `replace` returns undefined to leave the call to the real function. */
function intercept<Self>(owner: object, name: string, replace: (args: unknown[], self: Self) => unknown): void {
  const apply = (real: () => unknown, self: Self, args: unknown[]): unknown =>
    replace(args, self) ?? Reflect.apply(real, self, args);
  Reflect.set(owner, name, new Proxy(Reflect.get(owner, name), { apply }));
}

/** The options show which sandbox the client is in. So a test file that has not asked is left alone. */
function openForClient([first]: unknown[]): unknown {
  if (typeof first !== 'object' || first === null) return undefined;
  const options: Options = first;
  if (options[OPEN_SOCKET] !== undefined) return options[OPEN_SOCKET](options);
  const [scope, address] = [scopes.get(Object.getPrototypeOf(options)), addressOf(options)];
  if (scope === undefined || !(redirects(scope, address) || scope.isOpenOwnServer(address))) return undefined;
  return OPEN_SOCKET in options || isClientCalling(CALLER_DEPTH) ? scope.open(address) : undefined;
}

function guardSocket(args: unknown[], socket: Socket): void {
  if (current === undefined || current.hasEnded) return;
  // `net.connect` passes its arguments as one array.
  const [first, second] = args.flat();
  const options = optionsOf(first, second);
  const port = current.localPorts.get(options.host ?? '');
  if (port !== undefined) Object.assign(options, { host: LOCALHOST, port });
  const address = addressOf(options);
  if (!redirects(current, address) || isServerCalling()) return;
  let isChecked = false;
  const check = ([data]: unknown[]): unknown => {
    const isRefused = !isChecked && isRedisRequest(Array.isArray(data) ? data[0].chunk : data);
    isChecked = true;
    return isRefused ? socket.destroy(refusalOf(address)) : undefined;
  };
  for (const name of ['_write', '_writev']) if (Reflect.get(socket, name)) intercept(socket, name, check);
}

function optionsOf(first: unknown, second: unknown): AddressOptions {
  if (typeof first === 'object') return first ?? {};
  if (Number.isNaN(Number(first))) return { path: String(first) };
  return { port: Number(first), host: typeof second === 'string' ? second : undefined };
}

function isRedisRequest(data: unknown): boolean {
  const bytes = ArrayBuffer.isView(data) ? Buffer.from(data.buffer, data.byteOffset, data.byteLength) : undefined;
  const text = bytes?.toString('latin1', 0, REQUEST_HEAD_BYTES) ?? data;
  return typeof text === 'string' && REDIS_REQUEST.test(text.slice(0, REQUEST_HEAD_BYTES));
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

function noteListener(_: unknown[], server: Server): void {
  const known = new WeakRef(server);
  const isOpen = (): boolean => known.deref()?.listening === true;
  server.prependOnceListener('listening', () => {
    const address = known.deref()?.address();
    if (address) ownListeners.set((address as AddressInfo).port ?? address, isOpen);
  });
}

/** Some clients look up a host before they connect. They get its name back, which need not exist. */
const skipsLookup = (): boolean => current?.isRedirecting === true && !current.hasEnded && isClientCalling(1);

export function installRedirect(): void {
  if (isInstalled) return;
  isInstalled = true;
  const [net, dns] = [process.getBuiltinModule('node:net'), process.getBuiltinModule('node:dns')];
  intercept(net, 'connect', openForClient);
  intercept(net, 'createConnection', openForClient);
  intercept(process.getBuiltinModule('node:tls'), 'connect', openForClient);
  intercept(net.Socket.prototype, 'connect', guardSocket);
  intercept(net.Server.prototype, 'listen', noteListener);
  intercept(dns.promises, 'lookup', ([address]) =>
    skipsLookup() ? Promise.resolve({ address, family: 4 }) : undefined,
  );
  intercept(dns, 'lookup', (args) =>
    skipsLookup() ? setImmediate(args.at(-1) as (...result: unknown[]) => void, null, args[0], 4) : undefined,
  );
}
