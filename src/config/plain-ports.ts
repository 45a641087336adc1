/** Which ports without TLS a server opens. */
import type { Config } from './options/table.js';
import { AUTO } from './types/port.js';

/** As in Redis, port 0 disables the port. If there is no other way in, the system chooses one instead. */
export function isPlainPortOff({ port, tlsPort, unixsocket }: Config): boolean {
  return port === 0 && (tlsPort !== 0 || unixsocket !== '');
}

/** Another protocol's port, or 0. A default port would bypass the socket's mode or the clients' certificates. */
export function plainPortOf(config: Config, protocol: 'httpPort' | 'memcachedPort'): Config['httpPort'] {
  return config[protocol] === AUTO && isPlainPortOff(config) ? 0 : config[protocol];
}
