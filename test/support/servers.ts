/** Test fixtures that clean up their servers and clients. */
import { afterAll, afterEach, beforeAll } from 'vitest';
import { RawClient } from './raw-client.js';
import { type Launch, type Options, type ServerProcess, startServer } from './server-process.js';

export interface Servers {
  start(options?: Options, launch?: Launch): Promise<ServerProcess>;
  open(server: ServerProcess, host?: string): Promise<RawClient>;
  /** Registers a cleanup step. */
  later(undo: () => unknown): void;
}

/** To be called at the top of a test file. */
export function useServers(): Servers {
  const undo: (() => unknown)[] = [];
  afterEach(async () => {
    for (const step of undo.splice(0).reverse()) await step();
  });
  return {
    async start(options, launch) {
      const server = await startServer(options, launch);
      undo.push(() => server.kill());
      return server;
    },
    async open(server, host) {
      const client = await RawClient.open(server.port, host);
      undo.push(() => client.close());
      return client;
    },
    later: (step) => void undo.push(step),
  };
}

export interface SharedServer<Server> {
  server(): Server;
  open(): Promise<RawClient>;
}

/** One server for all tests of a block, and clients that are closed after each test. */
export function useShared<Server extends { readonly port: number }>(
  start: () => Promise<Server>,
  stop: (server: Server) => Promise<void>,
): SharedServer<Server> {
  let server: Server | undefined;
  const clients: RawClient[] = [];
  beforeAll(async () => {
    server = await start();
  });
  afterEach(() => {
    for (const client of clients.splice(0)) client.close();
  });
  afterAll(() => server && stop(server));
  const running = (): Server => server as Server;
  return {
    server: running,
    async open() {
      const client = await RawClient.open(running().port);
      clients.push(client);
      return client;
    },
  };
}

/** A shared server in a process of its own. Prefer embedded-server.ts, if the tests allow it. */
export function useServer(options?: Options, launch?: Launch): SharedServer<ServerProcess> {
  return useShared(
    () => startServer(options, launch),
    (server) => server.kill(),
  );
}
