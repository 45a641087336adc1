/** An application's HTTP server for the duration of a test. */
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { closing } from './library.js';

/** Returns its URL. */
export async function listen(server: Server): Promise<string> {
  closing(server, () => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
