/** What a test can say about an address. */
import type { EmbeddedServer } from '../embed/create-server.js';
import { type AnyAddress, addressOf, textOf } from './address.js';
import { currentScope } from './scope.js';

/** The server to which drop-in and redirected clients connect for an address. The default is theirs, `localhost:6379`. */
export function dropInServer(address?: AnyAddress): Promise<EmbeddedServer> {
  const [scope, where] = [currentScope(), addressOf(address)];
  const hosted = scope.hostedAt(where);
  scope.surprises.mean(where);
  hosted.isHandedOut = true;
  return hosted.started;
}

/** Lets the clients that this test file makes from now on connect to whatever is at these addresses. */
export function allowRealServer(...addresses: [AnyAddress, ...AnyAddress[]]): void {
  // An environment variable that is not set must not stand for localhost:6379.
  if (addresses.length === 0 || !addresses.every(Boolean)) throw new TypeError('allowRealServer needs an address');
  for (const address of addresses) currentScope().allowed.add(textOf(addressOf(address)));
}
