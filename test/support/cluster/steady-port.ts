/**
 * Ports that stay free while a node is down. They are below the ephemeral range, so no outgoing connection can take
 * them. Each test process has its own range, chosen by the last two digits of its pid.
 */
import { createServer } from 'node:net';

const RANGES = 100;
const RANGE_PORTS = 170;
const FIRST = 15_000 + (process.pid % RANGES) * RANGE_PORTS;
const TRIES = 1000;
/** Ports that this process has already handed out. */
const given = new Set<number>();

export async function steadyPort(): Promise<number> {
  for (let tries = 0; tries < TRIES; tries++) {
    const port = FIRST + Math.floor(Math.random() * RANGE_PORTS);
    if (given.has(port) || !(await isFree(port))) continue;
    given.add(port);
    return port;
  }
  throw new Error(`no port from ${FIRST} to ${FIRST + RANGE_PORTS - 1} is free`);
}

function isFree(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
