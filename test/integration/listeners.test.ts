/** Startup when a port is already in use. */
import { createServer } from 'ringshard';
import { afterEach, expect, it } from 'vitest';
import { type TakenPort, takePort } from '../support/taken-port.js';

const USUAL = 11211;

let undo: (() => unknown)[] = [];

afterEach(async () => {
  for (const step of undo.reverse()) await step();
  undo = [];
});

async function take(port: number): Promise<TakenPort> {
  const taken = await takePort(port);
  undo.push(taken.release);
  return taken;
}

it('warns and starts without memcached if its default port is in use', async () => {
  const { host } = await take(USUAL);
  const lines: string[] = [];
  const server = await createServer({ bind: [host], memcachedPort: 'auto', onLog: (line) => lines.push(line) });
  undo.push(() => server.close());
  expect(lines.join('')).toContain(`Port ${USUAL} is taken: going on without memcached's protocols there`);
  expect(await server.client().ping()).toBe('PONG');
});

it('fails to start if an explicit port is in use', async () => {
  const { host, port } = await take(0);
  for (const options of [{ port }, { memcachedPort: port }]) {
    await expect(createServer({ bind: [host], ...options })).rejects.toThrow(/EADDRINUSE|already in use/);
  }
});
