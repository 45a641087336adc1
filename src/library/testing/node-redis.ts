/**
 * `ringshard/redis`: the user's own node-redis, whose clients connect to embedded servers. node-redis has no option for
 * a socket, but passes its `socket` options on to Node.js. So they get a mark, on which redirect.ts acts.
 */
import { OPEN_SOCKET } from '../../base/open-socket.js';
import { type Address, type AddressOptions, addressOf } from './address.js';
import { currentScope } from './scope.js';

interface ClientOptions {
  readonly url?: string;
  readonly socket?: AddressOptions;
}

interface ClusterOptions {
  readonly rootNodes?: readonly ClientOptions[];
  readonly defaults?: ClientOptions;
}

interface SentinelOptions {
  readonly nodeClientOptions?: ClientOptions;
  readonly sentinelClientOptions?: ClientOptions;
}

interface Client {
  duplicate(overrides?: ClientOptions): Client;
}

/** What this file uses of the package. Version 4 has no pools. */
interface NodeRedis {
  createClient(options: ClientOptions): Client;
  createClientPool?(options: ClientOptions, poolOptions: unknown): unknown;
  createCluster(options: ClusterOptions): unknown;
  createSentinel?(options: SentinelOptions): unknown;
}

/** With `address`, the clients ignore their own. Maintenance notifications would look up the host. */
function marked(options: ClientOptions = {}, address?: Address): ClientOptions {
  const open = (own: AddressOptions): unknown => {
    const [scope, meant] = [currentScope(), address ?? addressOf(own)];
    return scope.allows(meant) ? undefined : scope.openForDropIn(meant);
  };
  const extra = { maintNotifications: 'disabled', socket: { ...options.socket, [OPEN_SOCKET]: open } };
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

export function wrapNodeRedis(load: () => NodeRedis): unknown {
  const [scope, real] = [currentScope(), load()];
  scope.redirect('in tests');
  const wrapped: Required<NodeRedis> = {
    createClient: (options) => withMarkedDuplicates(real.createClient(marked(options))),
    createClientPool: (options, poolOptions) => real.createClientPool?.(marked(options), poolOptions),
    createCluster: (options) => {
      const [first] = options.rootNodes ?? [];
      const address = addressOf(first?.url ?? first?.socket);
      if (!scope.allows(address)) scope.clusterNode ??= address;
      return real.createCluster({ ...options, defaults: marked(options.defaults, address) });
    },
    createSentinel: (options) =>
      real.createSentinel?.({
        ...options,
        nodeClientOptions: marked(options.nodeClientOptions),
        sentinelClientOptions: marked(options.sentinelClientOptions),
      }),
  };
  return { ...real, ...Object.fromEntries(Object.entries(wrapped).filter(([name]) => name in real)) };
}
