/** The set-up modules of the test runners: a server for a test file, redirected clients, and a reset before each test. */
import { randomUUID } from 'node:crypto';
import { Embedded, type EmbeddedServer, startServer } from '../embed/create-server.js';
import { type Reachable, variablesOf } from '../embed/variables.js';
import { addressOf } from './address.js';
import { Hosted } from './hosted.js';
import { spareNodes } from './redirect.js';
import { currentScope } from './scope.js';

type Hook<Context = never> = (run: (context: Context) => unknown) => void;
type Hooks<Name extends string, Context = never> = Readonly<Record<Name, Hook<Context>>>;

/** The variables have these hosts until the server has its ports. They lead to it within this process, and nowhere else. */
const EARLY_HOST = 'ringshard.invalid';
const EARLY_UPSTASH_HOST = 'upstash.ringshard.invalid';
/** The variables of the application's one server. Clients that use others are redirected, unless the test allows them. */
const REPLACED = /^((REDIS|VALKEY)_?(UR[LI]|HOST|PORT|ADDR)|KV_\w+)$/;

/** Stands for the current file's server, because CommonJS cannot wait for it before it exports. */
export const server = new Proxy({} as EmbeddedServer, {
  get(_, name): unknown {
    const { own } = currentScope();
    if (own?.server !== undefined) {
      own.isHandedOut = true;
      const value: unknown = Reflect.get(own.server, name);
      return typeof value === 'function' ? value.bind(own.server) : value;
    }
    if (typeof name === 'symbol' || name === 'then') return undefined;
    throw new Error('the test server is not running: use it within a test or a hook');
  },
});

export function redirectClients(): void {
  currentScope().redirect('always');
}

function setVariables(reachable: Reachable): void {
  const inherited = Object.entries(process.env).filter(([name]) => REPLACED.test(name));
  Object.assign(process.env, variablesOf(reachable, Object.fromEntries(inherited)));
}

function takeSpare(): Embedded | undefined {
  const node = spareNodes.pop();
  const spare = node && new Embedded(node, true);
  if (spare?.hasHadClients !== true) return spare;
  // A child process of the last file has connected late.
  void spare.close();
  return undefined;
}

/** No hook closes the server, because the file's own hooks may run later and still use it. It ends with the scope. */
async function start(): Promise<void> {
  const scope = currentScope();
  redirectClients();
  if (scope.own === undefined || scope.own.server?.isClosed === true) {
    const spare = takeSpare();
    const [early, upstashToken] = [addressOf(EARLY_HOST), spare?.upstashToken ?? randomUUID()];
    // The `fetch` of happy-dom obeys CORS. A request still needs the token.
    const options = { upstashPort: 'any', upstashToken, httpCorsOrigins: '*' };
    scope.own = scope.host(
      early,
      new Hosted(spare ? Promise.resolve(spare) : startServer(options, { isForTests: true }), () => scope.isInTest()),
    );
    const url = `redis://${early.host}:${early.port}`;
    setVariables({ url, port: early.port, upstashUrl: `http://${EARLY_UPSTASH_HOST}`, upstashToken });
  }
  const started = await scope.own.started;
  scope.host(addressOf(started.url), scope.own);
  scope.localPorts.set(EARLY_HOST, started.port).set(EARLY_UPSTASH_HOST, addressOf(started.upstashUrl).port);
  setVariables(started);
}

/** Resets the servers before a test, unless that would take the data of a concurrent test or a parent. */
class Tests {
  /** Resolves when the server runs and the variables have its ports. */
  readonly ready = start();
  /** Runners leave out `afterEach` after a skip or a failed hook, so each test also has a way to ask. */
  readonly #running = new Map<unknown, () => boolean>();
  #reset: Promise<void> | undefined;

  constructor() {
    currentScope().isInTest = () => this.#isAnyRunning();
  }

  #isAnyRunning(): boolean {
    for (const [test, isRunning] of this.#running) if (!isRunning()) this.end(test);
    return this.#running.size !== 0;
  }

  begin(test: unknown, isRunning = (): boolean => true): Promise<void> | undefined {
    // It may be a retry.
    this.end(test);
    if (!this.#isAnyRunning()) this.#reset = this.ready.then(() => currentScope().reset());
    this.#running.set(test, isRunning);
    return this.#reset;
  }

  end(test: unknown): void {
    this.#running.delete(test);
  }
}

/** Also for Bun. Their hooks do not learn which test they run for. */
export function serveJest(hooks: Hooks<'beforeAll' | 'beforeEach' | 'afterEach'>): Promise<void> {
  // After `jest.resetModules()` a test may load the module again, where no hook can be added.
  const { own } = currentScope();
  if (own !== undefined) return own.started.then(() => {});
  const tests = new Tests();
  let running = 0;
  hooks.beforeAll(() => tests.ready);
  hooks.beforeEach(() => tests.begin(++running));
  hooks.afterEach(() => {
    if (running !== 0) tests.end(running--);
  });
  return tests.ready;
}

interface VitestContext {
  readonly task: { readonly result?: { readonly state: string } };
}

export function serveVitest(hooks: Hooks<'beforeEach' | 'afterAll', VitestContext>): Promise<void> {
  const tests = new Tests();
  hooks.beforeEach(({ task }) => tests.begin(task, () => task.result?.state === 'run'));
  hooks.afterAll(() => currentScope().forgetFile());
  return tests.ready;
}

export function serveNodeTest(
  hooks: Hooks<'before' | 'beforeEach' | 'afterEach', { readonly signal: AbortSignal }>,
): Promise<void> {
  const tests = new Tests();
  hooks.before(() => tests.ready);
  hooks.beforeEach(({ signal }) => tests.begin(signal, () => !signal.aborted));
  hooks.afterEach(({ signal }) => tests.end(signal));
  return tests.ready;
}

/** Returns the export `mochaHooks`, which Mocha awaits before it loads the tests. They never overlap. */
export function serveMocha(): () => Promise<object> {
  const tests = new Tests();
  const hooks = { beforeEach: () => tests.begin(undefined), afterEach: () => tests.end(undefined) };
  return () => tests.ready.then(() => hooks);
}
