/**
 * A server in the test's own process, for tests that need no signals, exit codes or server log. It is cheaper than a
 * process, because the worker's earlier files have loaded and compiled its code.
 */

import { createServer, type EmbeddedServer } from 'ringshard';
import { IO_THREAD_OPTIONS } from './io-threads.js';
import type { Options } from './server-process.js';
import { type SharedServer, useShared } from './servers.js';

/** One server for all tests of a block. The options have the command line's names. */
export function useEmbeddedServer(options: Options = {}): SharedServer<EmbeddedServer> {
  const camelCase = (name: string) => name.replace(/-./g, (dashed) => dashed.slice(1).toUpperCase());
  const given = Object.fromEntries(Object.entries(options).map(([name, value]) => [camelCase(name), String(value)]));
  return useShared(
    () => createServer({ ...IO_THREAD_OPTIONS, ...given }),
    (server) => server.close(),
  );
}
