/**
 * `ringshard/redis`: the user's own node-redis, whose clients connect to embedded servers. node-redis has no option for
 * a socket, but passes its `socket` options on to Node.js. So the functions that open sockets are wrapped, and act only
 * on options that have a mark.
 */
import { type Address, type AddressOptions, addressOf } from './servers.js';
import { DropInSocket } from './socket.js';

interface ClientOptions {
  readonly url?: string;
  readonly socket?: AddressOptions;
}

interface ClusterOptions {
  readonly rootNodes?: readonly ClientOptions[];
  readonly defaults?: ClientOptions;
}

interface Client {
  duplicate(overrides?: ClientOptions): Client;
}

/** What this file uses of the package. Version 4 has no pools. */
interface NodeRedis {
  createClient(options: ClientOptions): Client;
  createClientPool?(options: ClientOptions, poolOptions: unknown): unknown;
  createCluster(options: ClusterOptions): unknown;
  createSentinel?(): unknown;
}

/** Its value opens the socket. Jest loads this module many times, but Node's only once. */
const MARK = Symbol.for('ringshard.connect');
type Connect = ((...args: unknown[]) => unknown) & { [MARK]?: true };
type Marked = { readonly [MARK]?: (options: AddressOptions) => DropInSocket } & AddressOptions;

function wrapConnect(module: 'node:net' | 'node:tls', name: string): void {
  const owner = process.getBuiltinModule(module) as unknown as Record<string, Connect>;
  const real = owner[name] as Connect;
  if (real[MARK] === true) return;
  const connect: Connect = (...args) => (args[0] as Marked | undefined)?.[MARK]?.(args[0] as Marked) ?? real(...args);
  connect[MARK] = true;
  owner[name] = connect;
}

/** With `address`, the clients ignore their own. Maintenance notifications would look up the host. */
function marked(options: ClientOptions = {}, address?: Address): ClientOptions {
  const open = (own: AddressOptions): DropInSocket => new DropInSocket(address ?? addressOf(own));
  const extra = { maintNotifications: 'disabled', socket: { ...options.socket, [MARK]: open } };
  return { ...options, ...extra };
}

/** A duplicate with a `socket` of its own would lose the mark. */
function withMarkedDuplicates(client: Client): Client {
  const { duplicate } = client;
  function value(this: Client, overrides?: ClientOptions): Client {
    return withMarkedDuplicates(duplicate.call(this, overrides?.socket ? marked(overrides) : overrides));
  }
  return Object.defineProperty(client, 'duplicate', { value, writable: true, configurable: true });
}

export function wrapNodeRedis(real: NodeRedis): unknown {
  wrapConnect('node:net', 'connect');
  wrapConnect('node:net', 'createConnection');
  wrapConnect('node:tls', 'connect');
  const wrapped: Required<NodeRedis> = {
    createClient: (options) => withMarkedDuplicates(real.createClient(marked(options))),
    createClientPool: (options, poolOptions) => real.createClientPool?.(marked(options), poolOptions),
    createCluster: (options) => {
      const [first] = options.rootNodes ?? [];
      const address = addressOf(first?.url ?? first?.socket);
      return real.createCluster({ ...options, defaults: marked(options.defaults, address) });
    },
    createSentinel: () => {
      throw new Error('ringshard/redis has no createSentinel: use createClient');
    },
  };
  return { ...real, ...Object.fromEntries(Object.entries(wrapped).filter(([name]) => name in real)) };
}
