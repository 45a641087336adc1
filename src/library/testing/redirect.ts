/**
 * Wraps the functions of Node.js that open connections. A known Redis client gets a socket to an embedded server, and any
 * other is stopped by guard.ts. This module is loaded once, outside any sandbox
 * (scripts/bundle/unsandboxed.mjs), since all test files share those functions.
 */
import type { AddressInfo, Server } from 'node:net';
import { OPEN_SOCKET } from '../../base/open-socket.js';
import { ownListeners } from '../embed/own-listeners.js';
import { type AddressOptions, addressOf } from './address.js';
import { isClientCalling } from './callers.js';
import { installGuard } from './guard.js';
import { intercept } from './intercept.js';
import { watchForClients } from './known-clients.js';
import { current, redirects, scopes } from './scopes.js';

// Code within a sandbox must get these from here.
export { sayOnce } from './say.js';
export { scopeOf, spareNodes } from './scopes.js';
export { isClientCalling };

type Options = AddressOptions & { readonly [OPEN_SOCKET]?: (options: AddressOptions) => unknown };

/** One more function may have wrapped ours, as those of tracing agents do. */
const CALLER_DEPTH = 2;

let isInstalled = false;

/** The options show which sandbox the client is in. So a test file that has not asked is left alone. */
function openForClient([first]: unknown[]): unknown {
  if (typeof first !== 'object' || first === null) return undefined;
  const options: Options = first;
  if (options[OPEN_SOCKET] !== undefined) return options[OPEN_SOCKET](options);
  const [scope, address] = [scopes.get(Object.getPrototypeOf(options)), addressOf(options)];
  if (scope === undefined || !(redirects(scope, address) || scope.isOpenOwnServer(address))) return undefined;
  return OPEN_SOCKET in options || isClientCalling(CALLER_DEPTH) ? scope.open(address) : undefined;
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
  installGuard();
  watchForClients();
  const [net, dns] = [process.getBuiltinModule('node:net'), process.getBuiltinModule('node:dns')];
  intercept(net, 'connect', openForClient);
  intercept(net, 'createConnection', openForClient);
  intercept(process.getBuiltinModule('node:tls'), 'connect', openForClient);
  intercept(net.Server.prototype, 'listen', noteListener);
  intercept(dns.promises, 'lookup', ([address]) =>
    skipsLookup() ? Promise.resolve({ address, family: 4 }) : undefined,
  );
  intercept(dns, 'lookup', (args) =>
    skipsLookup() ? setImmediate(args.at(-1) as (...result: unknown[]) => void, null, args[0], 4) : undefined,
  );
}
