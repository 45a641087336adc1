/** `ringshard/ioredis` and `ringshard/ioredis-mock`: the user's own ioredis, whose clients connect to embedded servers. */
import { type Address, type AddressOptions, type AnyAddress, addressOf } from './address.js';
import { currentScope } from './scope.js';
import { type SeedOptions, seedOf } from './seed.js';
import type { DropInSocket } from './socket.js';

interface Options extends AddressOptions, SeedOptions {
  readonly Connector?: unknown;
  readonly sentinels?: readonly AddressOptions[] | null;
  /** The master's name, with `sentinels`. */
  readonly name?: string;
}

interface ClusterOptions {
  readonly redisOptions?: Options;
}

/** What this file uses of the package. */
interface Ioredis {
  new (...args: unknown[]): { readonly options: Options; emit(event: 'error', error: Error): unknown };
  readonly Cluster: new (nodes: readonly AnyAddress[], options: object) => object;
}

/** Implements ioredis's `Connector` option. */
class EmbeddedConnector {
  readonly #options: Options;
  #socket: DropInSocket | undefined;

  constructor(options: Options) {
    this.#options = options;
  }

  get address(): Address {
    const options = this.#options;
    return addressOf(options.sentinels ? { host: options.name } : options);
  }

  check(): boolean {
    return true;
  }

  connect(): Promise<DropInSocket> {
    this.#socket = currentScope().openForDropIn(this.address);
    return Promise.resolve(this.#socket);
  }

  disconnect(): void {
    this.#socket?.end();
  }
}

/** Its servers follow fake timers, as ioredis-mock does. */
export function wrapIoredisAsMock(load: () => Ioredis): unknown {
  return wrapIoredis(load, true);
}

export function wrapIoredis(load: () => Ioredis, followsDate = false): unknown {
  const scope = currentScope();
  // First, because ioredis keeps the `dns.lookup` that it finds.
  scope.redirect('in tests');
  const Real = load();

  /** Only ioredis knows how to read its arguments. */
  function isAllowed(others: readonly unknown[], options: Options): boolean {
    if (scope.allowed.size === 0) return false;
    const parsed = new Real(...others, { ...options, lazyConnect: true }).options;
    return scope.allows(addressOf(parsed.sentinels?.[0] ?? parsed));
  }

  class Redis extends Real {
    static createClient(...args: unknown[]): Redis {
      return new Redis(...args);
    }

    constructor(...args: unknown[]) {
      const isOptions = (arg: unknown): arg is Options => typeof arg === 'object' && arg !== null;
      const { data, Connector, ...options } = args.find(isOptions) ?? {};
      const others = args.filter((arg) => arg != null && !isOptions(arg));
      const isReal = isAllowed(others, options);
      if (isReal && data !== undefined) throw new TypeError('`data` is not stored on a real server');
      // ioredis lets earlier arguments win, and takes three.
      super(
        ...others,
        isReal ? options : { ...options, Connector: isEmbedded(Connector) ? Connector : EmbeddedConnector },
      );
      if (isReal) return;
      const { address } = new EmbeddedConnector(this.options);
      if (followsDate) scope.hostedAt(address).followDate();
      if (data === undefined) return;
      const [seed, hosted] = [seedOf({ ...this.options, data }), scope.hostedAt(address)];
      const failed = (error: Error): unknown => this.emit('error', error);
      hosted.whenStarted((server) => void seed(server).catch(failed), failed);
      if (scope.own !== undefined && !scope.isInTest()) hosted.seeds.push(seed);
    }

    duplicate(override?: Options): Redis {
      return new Redis({ ...this.options, ...override });
    }
  }

  /** All of its nodes are the server of the first. */
  class Cluster extends Real.Cluster {
    constructor(nodes: readonly AnyAddress[], options: ClusterOptions = {}) {
      const address = addressOf(nodes[0]);
      class Connector extends EmbeddedConnector {
        constructor() {
          super(address);
        }
      }
      const dnsLookup = (host: string, done: (error: null, address: string) => void): void => done(null, host);
      const embedded = { dnsLookup, useSRVRecords: false, redisOptions: { ...options.redisOptions, Connector } };
      super(nodes, scope.allows(address) ? options : { ...options, ...embedded });
      if (scope.allows(address)) return;
      scope.clusterNode ??= address;
      if (followsDate) scope.hostedAt(address).followDate();
    }
  }

  for (const [name, descriptor] of Object.entries(Object.getOwnPropertyDescriptors(Real))) {
    const own = { default: Redis, Redis, Cluster }[name];
    if (own !== undefined) Object.defineProperty(Redis, name, { value: own, enumerable: true });
    else if (descriptor.enumerable && !Object.hasOwn(Redis, name)) Object.defineProperty(Redis, name, descriptor);
  }
  return Redis;
}

function isEmbedded(Connector: unknown): boolean {
  return typeof Connector === 'function' && Connector.prototype instanceof EmbeddedConnector;
}
