/** `ringshard/ioredis`: the user's own ioredis, whose clients connect to embedded servers. */
import { type SeedOptions, seed } from './seed.js';
import { type Address, type AddressOptions, addressOf, hostedAt } from './servers.js';
import { DropInSocket } from './socket.js';

interface Options extends AddressOptions, SeedOptions {
  readonly Connector?: unknown;
  readonly sentinels?: unknown;
  /** The master's name, with `sentinels`. */
  readonly name?: string;
}

interface ClusterOptions {
  readonly redisOptions?: Options;
}

type StartupNode = AddressOptions | string | number;

/** What this file uses of the package. */
interface Ioredis {
  new (...args: unknown[]): { readonly options: Options; emit(event: 'error', error: Error): unknown };
  readonly Cluster: new (nodes: readonly StartupNode[], options: object) => object;
  readonly defaultOptions: object;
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
    this.#socket = new DropInSocket(this.address);
    return Promise.resolve(this.#socket);
  }

  disconnect(): void {
    this.#socket?.end();
  }
}

export function wrapIoredis(Real: Ioredis): unknown {
  class Redis extends Real {
    static createClient(...args: unknown[]): Redis {
      return new Redis(...args);
    }

    constructor(...args: unknown[]) {
      const isOptions = (arg: unknown): arg is Options => typeof arg === 'object' && arg !== null;
      const { data, Connector, ...options } = args.find(isOptions) ?? {};
      const others = args.filter((arg) => arg != null && !isOptions(arg));
      // ioredis lets earlier arguments win, and takes three.
      super(...others, { ...options, Connector: isEmbedded(Connector) ? Connector : EmbeddedConnector });
      if (data === undefined) return;
      const hosted = hostedAt(new EmbeddedConnector(this.options).address);
      seed(hosted, { ...this.options, data }, (error) => this.emit('error', error));
    }

    duplicate(override?: Options): Redis {
      return new Redis({ ...this.options, ...override });
    }
  }

  /** All of its nodes are the server of the first. */
  class Cluster extends Real.Cluster {
    constructor(nodes: readonly StartupNode[], options: ClusterOptions = {}) {
      const address = addressOf(nodes[0]);
      class Connector extends EmbeddedConnector {
        constructor() {
          super(address);
        }
      }
      const dnsLookup = (host: string, done: (error: null, address: string) => void): void => done(null, host);
      super(nodes, {
        ...options,
        dnsLookup,
        useSRVRecords: false,
        redisOptions: { ...options.redisOptions, Connector },
      });
    }
  }

  followVitestMock(Real);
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

/** Vitest's record of `vi.mock` calls, which is not documented. */
interface Mocker {
  getMockerRegistry?(): { keys(): Iterable<string>; get(key: string): { readonly raw?: string } | undefined };
}

/**
 * `vi.mock` does not reach libraries in node_modules, such as BullMQ, which would connect to a real Redis. So while a
 * test file mocks ioredis, the real package connects to the embedded servers too.
 */
function followVitestMock({ defaultOptions }: Ioredis): void {
  const mocker = (): Mocker | undefined => (globalThis as { __vitest_mocker__?: Mocker }).__vitest_mocker__;
  if (mocker() === undefined) return;
  const get = (): unknown => {
    const mocks = mocker()?.getMockerRegistry?.();
    const isMocked = [...(mocks?.keys() ?? [])].some((key) => mocks?.get(key)?.raw === 'ioredis');
    return isMocked ? EmbeddedConnector : undefined;
  };
  Object.defineProperty(defaultOptions, 'Connector', { get, enumerable: true, configurable: true });
}
