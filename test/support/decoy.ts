/** Stands where a real Redis would, and notes what reaches it. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect } from 'vitest';
import { waitFor } from './wait.js';

/** Sets `env.DECOY_PORT`. A test fails on any connection, unless it takes what they have sent with the returned function. */
export function useDecoy(env: Record<string, string | undefined>): () => Promise<string[]> {
  const seen: { port: number | undefined; sent: Promise<string> }[] = [];
  const server = createServer((socket) => seen.push({ port: socket.remotePort, sent: text(socket).catch(String) }));
  async function take(): Promise<string[]> {
    // Connections are accepted in order, so this one is the last.
    const last = connect(Number(env.DECOY_PORT), '127.0.0.1');
    await once(last, 'connect');
    await waitFor(() => seen.at(-1)?.port === last.localPort);
    last.destroy();
    return Promise.all(
      seen
        .splice(0)
        .slice(0, -1)
        .map(({ sent }) => sent),
    );
  }
  beforeAll(async () => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    env.DECOY_PORT = String((server.address() as AddressInfo).port);
  });
  afterEach(async () => expect(await take()).toEqual([]));
  afterAll(() => void server.close());
  return take;
}
