import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** A port that is free now, at `host` or else at all addresses. Rejects if this machine can't listen there. */
export async function freePort(host?: string): Promise<number> {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
