/** Finds ports for the servers. */
import { connect, createServer } from 'node:net';

let first = 0;
let last = 0;
/** Ports are assigned round-robin, because one that was just closed may linger. */
let next = 0;

/** Restricts ports to the range `from-to`. Returns false if the range is invalid. */
export function usePorts(range: string): boolean {
  const [from, to] = (/^(\d+)-(\d+)$/.exec(range) ?? []).slice(1).map(Number);
  if (from === undefined || to === undefined || from === 0 || to < from || to > 65_535) return false;
  first = from;
  last = to;
  next = first;
  return true;
}

/** Returns a loopback port that is currently free. */
export async function freePort(): Promise<number> {
  if (last === 0) return (await tryPort(0)) as number;
  for (let tries = last - first; tries >= 0; tries--) {
    const port = await tryPort(next);
    next = next === last ? first : next + 1;
    if (port !== undefined) return port;
  }
  throw new Error('no port of the given range is free');
}

function tryPort(port: number): Promise<number | undefined> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(undefined));
    server.listen({ host: '127.0.0.1', port }, () => {
      const address = server.address();
      const found = typeof address === 'object' && address !== null ? address.port : undefined;
      server.close(() => resolve(found));
    });
  });
}

/** Whether a loopback port accepts connections. */
export function canConnect(port: number): Promise<boolean> {
  const socket = connect({ port, host: '127.0.0.1' });
  return new Promise((resolve) => {
    const end = (answer: boolean) => {
      socket.destroy();
      resolve(answer);
    };
    socket.once('connect', () => end(true));
    socket.once('error', () => end(false));
  });
}
