/** The set-up modules of the test runners: a server for a test file, redirected clients, and a reset before each test. */
import { randomUUID } from 'node:crypto';
import { Embedded, type EmbeddedServer, startServer } from '../embed/create-server.js';
import { type Reachable, replacementNotice, variablesOf, withoutKept } from '../embed/variables.js';
import { addressOf } from './address.js';
import { Hosted } from './hosted.js';
import { sayOnce, spareNodes } from './redirect.js';
import { currentScope } from './scope.js';
import { aroundVitestTests, type SuiteApi } from './vitest-hooks.js';

type Hook<Context = never> = (run: (context: Context) => unknown) => void;
type Hooks<Name extends string, Context = never> = Readonly<Record<Name, Hook<Context>>>;

/** The variables have these hosts until the server has its ports. They lead to it within this process, and nowhere else. */
const EARLY_HOST = 'ringshard.invalid';
const EARLY_UPSTASH_HOST = 'upstash.ringshard.invalid';
/** The variables of the application's one server. Clients that use others are redirected, unless the test allows them. */
const REPLACED = /^((REDIS|VALKEY)_?(UR[LI]|HOST|PORT|ADDR)|KV_\w+)$/;
/** Shows that inherited variables are a set-up module's, as in a worker of Mocha. */
const TOKEN_PREFIX = 'ringshard-test-';

/** `prefix` is the path from `server` to the object whose methods are watched. */
function watched<T extends object>(target: T, prefix: string): T {
  return new Proxy(target, {
    get(_, name): unknown {
      const value: unknown = Reflect.get(target, name);
      if (typeof value !== 'function') return value;
      const apply = (_: unknown, __: unknown, args: unknown[]): unknown => {
        currentScope().wrongServer.used(prefix + String(name));
        return Reflect.apply(value, target, args);
      };
      return new Proxy(value, { apply });
    },
  });
}

/** Stands for the current file's server, because CommonJS cannot wait for it before it exports. */
export const server = new Proxy({} as EmbeddedServer, {
  get(_, name): unknown {
    const { own } = currentScope();
    if (own?.server !== undefined) {
      own.isHandedOut = true;
      if (name === 'clock' || name === 'faults') return watched(own.server[name], `${name}.`);
      return Reflect.get(watched(own.server, ''), name);
    }
    if (typeof name === 'symbol' || name === 'then') return undefined;
    throw new Error('the test server is not running: use it within a test or a hook');
  },
});

export function redirectClients(): void {
  currentScope().redirect('always');
}

function variablesFor(reachable: Reachable): Record<string, string> {
  const inherited = Object.entries(process.env).filter(([name]) => REPLACED.test(name));
  return withoutKept(variablesOf(reachable, Object.fromEntries(inherited)), process.env);
}

/** The inherited variables, but for those that the set-up module of an earlier file or a parent process has set. */
function foreignVariables(): NodeJS.ProcessEnv {
  const { KV_URL: url = '', KV_REST_API_URL: upstashUrl, KV_REST_API_TOKEN: upstashToken } = process.env;
  if (!upstashToken?.startsWith(TOKEN_PREFIX) || !URL.canParse(url)) return process.env;
  const own = variablesFor({ url, port: addressOf(url).port, upstashUrl, upstashToken });
  return Object.fromEntries(Object.entries(process.env).filter(([name, value]) => own[name] !== value));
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
    const [early, upstashToken] = [addressOf(EARLY_HOST), spare?.upstashToken ?? TOKEN_PREFIX + randomUUID()];
    // The `fetch` of happy-dom obeys CORS. A request still needs the token.
    const options = { upstashPort: 'any', upstashToken, httpCorsOrigins: '*' };
    scope.own = scope.host(
      early,
      new Hosted(spare ? Promise.resolve(spare) : startServer(options, { isForTests: true }), scope),
    );
    const url = `redis://${early.host}:${early.port}`;
    const variables = variablesFor({ url, port: early.port, upstashUrl: `http://${EARLY_UPSTASH_HOST}`, upstashToken });
    const notice = replacementNotice(variables, foreignVariables());
    if (notice !== undefined) sayOnce(notice);
    Object.assign(process.env, variables);
  }
  const started = await scope.own.started;
  scope.host(addressOf(started.url), scope.own);
  scope.localPorts.set(EARLY_HOST, started.port).set(EARLY_UPSTASH_HOST, addressOf(started.upstashUrl).port);
  Object.assign(process.env, variablesFor(started));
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
    currentScope().surprises.hold();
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

const review = (): void => currentScope().review();

/** Also for Bun. Their hooks do not learn which test they run for. */
export function serveJest(hooks: Hooks<'beforeAll' | 'beforeEach' | 'afterEach' | 'afterAll'>): Promise<void> {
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
  hooks.afterAll(review);
  return tests.ready;
}

/** Clients are redirected at once, because the modules that follow do not wait for `suites`. */
export async function serveVitest(afterAll: Hook, suites: SuiteApi | Promise<SuiteApi>): Promise<void> {
  const tests = new Tests();
  afterAll(() => {
    review();
    currentScope().forgetFile();
  });
  const [api] = await Promise.all([suites, tests.ready]);
  aroundVitestTests(api, tests);
}

export function serveNodeTest(
  hooks: Hooks<'before' | 'beforeEach' | 'afterEach' | 'after', { readonly signal: AbortSignal }>,
): Promise<void> {
  const tests = new Tests();
  hooks.before(() => tests.ready);
  hooks.beforeEach(({ signal }) => tests.begin(signal, () => !signal.aborted));
  hooks.afterEach(({ signal }) => tests.end(signal));
  hooks.after(review);
  return tests.ready;
}

/** Returns the export `mochaHooks`, which Mocha awaits before it loads the tests. They never overlap. */
export function serveMocha(): () => Promise<object> {
  const tests = new Tests();
  const hooks = {
    beforeEach(this: { timeout?(ms: number): void } | undefined): unknown {
      // After an outage, the reset may take longer than Mocha's default of two seconds.
      this?.timeout?.(0);
      return tests.begin(undefined);
    },
    afterEach: () => tests.end(undefined),
    afterAll: review,
  };
  return () => tests.ready.then(() => hooks);
}
