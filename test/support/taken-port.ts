/**
 * Occupies a port. Where all of 127.0.0.0/8 is loopback, it uses a random address there, to avoid conflicts with other
 * tests and servers.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

export interface TakenPort {
  readonly host: string;
  readonly port: number;
  release(): void;
}

function ownAddress(): string {
  if (process.platform !== 'linux') return '127.0.0.1';
  const part = () => 1 + Math.floor(Math.random() * 254);
  return `127.${part()}.${part()}.${part()}`;
}

/** Occupies port `wanted` (0: any). Also succeeds if a server listening on all addresses already has it. */
export async function takePort(wanted: number): Promise<TakenPort> {
  const host = ownAddress();
  const server = createServer().listen(wanted, host);
  try {
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
  }
  const port = (server.address() as AddressInfo | null)?.port ?? wanted;
  return { host, port, release: () => void server.close() };
}
