/** The way from a drop-in client to its server's clock and data. */
import type { EmbeddedServer } from '../embed/create-server.js';
import { addressOf, hostedAt } from './servers.js';

/**
 * The server to which `ringshard/ioredis` and `ringshard/redis` connect for a URL, or a host and port. The default is
 * theirs, `localhost:6379`.
 */
export function dropInServer(
  address?: string | { readonly host?: string; readonly port?: number },
): Promise<EmbeddedServer> {
  return hostedAt(addressOf(address)).started;
}
