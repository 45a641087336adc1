/** `ringshard/vitest`, `ringshard/jest` and `ringshard/node-test`: a server for a test file. */
import { type Embedded, type EmbeddedServer, startServer } from '../embed/create-server.js';
import { variablesOf } from '../embed/variables.js';
import { addressOf, host, resetAll } from './servers.js';

type Hook = (run: () => unknown) => void;

interface Hooks {
  readonly beforeAll: Hook;
  readonly beforeEach: Hook;
  readonly afterEach: Hook;
}

let current: Embedded | undefined;

/** Stands for the current file's server, because CommonJS cannot wait for it before it exports. */
export const server = new Proxy({} as EmbeddedServer, {
  get(_, name): unknown {
    if (current !== undefined) {
      const value: unknown = Reflect.get(current, name);
      return typeof value === 'function' ? value.bind(current) : value;
    }
    if (typeof name === 'symbol' || name === 'then') return undefined;
    throw new Error('the test server is not running: use it within a test or a hook');
  },
});

async function start(): Promise<void> {
  if (current === undefined || current.isClosed) current = await startServer({ upstashPort: 'any' }, false);
  host(addressOf(current.url), Promise.resolve(current));
  Object.assign(process.env, variablesOf(current));
}

/**
 * Resolves when the server runs and its environment variables are set. No hook closes it, because the file's own hooks
 * may run later and still use it. It ends with the process, or in Jest with the next file (servers.ts).
 */
export function serveTests(hooks: Hooks): Promise<void> {
  const ready = start();
  // Concurrent tests and subtests must not lose the data of one that runs.
  let running = 0;
  let reset: Promise<void> | undefined;
  hooks.beforeAll(() => ready);
  hooks.beforeEach(() => {
    if (running++ === 0) reset = ready.then(resetAll);
    return reset;
  });
  hooks.afterEach(() => {
    running = Math.max(0, running - 1);
  });
  return ready;
}
