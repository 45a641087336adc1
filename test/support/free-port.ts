/**
 * Ports that stay free until a server starts. They and their default peer ports, 10000 higher, are below the ephemeral
 * range, so no outgoing connection can take them. Each process cycles through a range of its own.
 */
import { connect, createServer, type Server } from 'node:net';

const FIRST = 12_000;
const RANGES = 50;
const RANGE_PORTS = 200;
/** The default peer ports of this range are the fixed ports of test/released, which may run at the same time. */
const RESERVED = 17_200;

type Range = readonly [first: number, last: number];

let own: Promise<Range> | undefined;
let next = 0;

/** This process's range, also for a program that finds its own ports. */
export function portRange(): Promise<Range> {
  own ??= claimRange();
  return own;
}

/** Makes `from-to` this process's range. Returns false if that is invalid. */
export function usePorts(range: string): boolean {
  const [from = 0, to = 0] = (/^(\d+)-(\d+)$/.exec(range) ?? []).slice(1).map(Number);
  if (from === 0 || to < from || to > 65_535) return false;
  own = Promise.resolve([from, to]);
  return true;
}

/** A process keeps a range by listening on the port before it. Vitest's worker ids would not do: they can repeat. */
async function claimRange(): Promise<Range> {
  for (let i = 0; i < RANGES; i++) {
    const port = FIRST + ((process.pid + i) % RANGES) * RANGE_PORTS;
    if (port !== RESERVED && (await listen(port))?.unref() !== undefined) return [port + 1, port + RANGE_PORTS - 1];
  }
  throw new Error(`all ranges of ports from ${FIRST} on are taken`);
}

export async function freePort(): Promise<number> {
  const [first, last] = await portRange();
  for (let tries = first; tries <= last; tries++) {
    const port = first + (next++ % (last - first + 1));
    const server = await listen(port);
    if (server !== undefined) return new Promise((resolve) => server.close(() => resolve(port)));
  }
  throw new Error(`no port from ${first} to ${last} is free`);
}

export function canConnect(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  return new Promise<boolean>((resolve) => {
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
  }).finally(() => socket.destroy());
}

/** Undefined if the port is taken. */
function listen(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve) => {
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
