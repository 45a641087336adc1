/** What the system tells a server that listens on port 0. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';

/** Whether a name or address is one of this machine now. A container's name may lag behind its address. */
export async function isOwnHost(host: string): Promise<boolean> {
  const server = createServer().listen(0, host);
  try {
    await once(server, 'listening');
  } catch {
    return false;
  }
  await once(server.close(), 'close');
  return true;
}

/**
 * A free port for a server that listens later. Linux picks ports at random, and would give this one to the next program
 * that asks. It skips a port with a connection in TIME_WAIT, for a minute, while a server that names the port still gets it.
 */
export async function reservePort(): Promise<number> {
  // TIME_WAIT falls to the end that closes first.
  const server = createServer((socket) => socket.destroy()).listen(0);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  // If the connection fails, the port is free all the same.
  await once(connect(port, '127.0.0.1').resume(), 'close').catch(() => {});
  await once(server.close(), 'close');
  return port;
}
