/** The embedded servers behind the drop-in clients: one for each address that a client is given. */
import { type Embedded, startServer } from '../embed/create-server.js';

/** As Redis clients take it. */
export interface AddressOptions {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly path?: string | null | undefined;
}

export interface Address {
  readonly host: string;
  readonly port: number;
}

const LOOPBACK: ReadonlySet<string> = new Set(['localhost', '::1', '[::1]', '']);
const REDIS_PORT = 6379;

/** A Unix socket's path counts as a host. */
export function addressOf(given: AddressOptions | string | number = {}): Address {
  if (typeof given === 'number') return addressOf({ port: given });
  if (typeof given === 'string') {
    if (given.startsWith('/')) return addressOf({ path: given });
    const { hostname, port } = new URL(given.includes('://') ? given : `redis://${given}`);
    return addressOf({ host: hostname, port });
  }
  const host = given.path || (given.host ?? '').toLowerCase();
  return { host: LOOPBACK.has(host) ? '127.0.0.1' : host, port: Number(given.port) || REDIS_PORT };
}

export class Hosted {
  /** Set once it has started. */
  server: Embedded | undefined;
  /** Its test file has ended, so its clients are told nothing more. */
  isAbandoned = false;
  readonly started: Promise<Embedded>;

  constructor(starting: Promise<Embedded>) {
    this.started = starting.then((server) => (this.server = server));
  }

  /** Calls `use` at once if the server has started. Calls keep their order. */
  whenStarted(use: (server: Embedded) => void, failed: (error: Error) => void): void {
    if (this.server === undefined) this.started.then(use, failed);
    else use(this.server);
  }
}

interface Registry {
  /** The global object of the code that uses these servers. */
  readonly scope: unknown;
  readonly servers: Map<string, Hosted>;
}

const REGISTRY = Symbol.for('ringshard.servers');

/**
 * Jest loads this module anew for each test file, with a new global object, and never says when a file has ended. So
 * the servers are kept on an object that all files share, and each file closes those of the one before.
 */
function servers(): Map<string, Hosted> {
  const shared = process.getBuiltinModule('node:worker_threads') as { [REGISTRY]?: Registry };
  const earlier = shared[REGISTRY];
  if (earlier?.scope === globalThis) return earlier.servers;
  for (const hosted of earlier?.servers.values() ?? []) abandon(hosted);
  shared[REGISTRY] = { scope: globalThis, servers: new Map() };
  return shared[REGISTRY].servers;
}

function abandon(hosted: Hosted): void {
  hosted.isAbandoned = true;
  hosted.started.then((server) => server.close()).catch(() => {});
}

const keyOf = ({ host, port }: Address): string => `${host}:${port}`;

/** Starts a server if the address has none, or its last one was closed. */
export function hostedAt(address: Address): Hosted {
  const found = servers().get(keyOf(address));
  return found !== undefined && found.server?.isClosed !== true ? found : host(address, startServer({}, true));
}

export function host(address: Address, starting: Promise<Embedded>): Hosted {
  const hosted = new Hosted(starting);
  servers().set(keyOf(address), hosted);
  return hosted;
}

export async function resetAll(): Promise<void> {
  const started = await Promise.all([...servers().values()].map((hosted) => hosted.started));
  await Promise.all(started.filter((server) => !server.isClosed).map((server) => server.reset()));
}
