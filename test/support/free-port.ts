/**
 * Ports that stay free until a server starts. They and their default peer ports, 10000 higher, are below the ephemeral
 * range, so no outgoing connection can take them. Each test worker cycles through a range of its own.
 */
import { createServer } from 'node:net';

const RANGES = 50;
const RANGE_PORTS = 200;
const { VITEST_POOL_ID } = process.env;
const WORKER = VITEST_POOL_ID === undefined ? process.pid : process.ppid + Number(VITEST_POOL_ID);
const FIRST = 12_000 + (WORKER % RANGES) * RANGE_PORTS;
/** The range, for a program that finds its own ports. */
export const PORT_RANGE = `${FIRST}-${FIRST + RANGE_PORTS - 1}`;
/** Starts at random, because a process of another run may have the same range. */
let next = Math.floor(Math.random() * RANGE_PORTS);

export async function freePort(): Promise<number> {
  for (let tries = 0; tries < RANGE_PORTS; tries++) {
    const port = FIRST + (next++ % RANGE_PORTS);
    if (await isFree(port)) return port;
  }
  throw new Error(`no port of ${PORT_RANGE} is free`);
}

function isFree(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
