/** Finds out where and how a client of ioredis or node-redis connects, so that a tracker can do the same. */
import type { EventEmitter } from 'node:events';
import type { NetConnectOpts, Socket } from 'node:net';
import { OPEN_SOCKET } from '../../../base/open-socket.js';
import { Mistake } from '../../embed/cache-errors.js';
import { senderOf } from '../client.js';

interface Credentials {
  readonly username?: string | null | undefined;
  readonly password?: string | null | undefined;
}

export interface Endpoint extends Credentials {
  /** Called when the imitated client may talk to another server or database from then on. */
  readonly watchers: Set<() => void>;
  readonly database: string;
  connect(): Socket;
}

interface Ioredis extends EventEmitter {
  readonly stream: Socket & { readonly encrypted?: boolean; readonly _host?: string | null };
  readonly options: Credentials & { readonly path?: string; readonly family?: number; readonly tls?: object };
}

interface CredentialsProvider {
  credentials?(): Promise<Credentials>;
  subscribe(listener: object): Promise<[Credentials, { dispose(): void }]>;
}

interface NodeRedis extends EventEmitter {
  readonly _self?: NodeRedis;
  readonly options?: Credentials & {
    readonly socket?: { readonly tls?: boolean; readonly port?: number };
    readonly credentialsProvider?: CredentialsProvider;
  };
}

interface Lender {
  execute(task: (client: object) => object): Promise<object>;
  _execute(isReadonly: boolean, task: (client: object) => object): Promise<object>;
}

const allWatchers = new WeakMap<NodeRedis, Set<() => void>>();

/** Pools and sentinel clients of node-redis keep their options to themselves. */
function plainClientOf(client: object): object | Promise<object> {
  if ('totalClients' in client) return (client as object as Lender).execute((one) => one);
  return '_execute' in client ? (client as Lender)._execute(false, (one) => one) : client;
}

async function credentialsOf({ options = {} }: NodeRedis): Promise<Credentials> {
  const provider = options.credentialsProvider;
  if (provider === undefined) return options;
  if (provider.credentials !== undefined) return provider.credentials();
  const [credentials, subscription] = await provider.subscribe({ onNext() {}, onError() {} });
  subscription.dispose();
  return credentials;
}

/** In a test, these functions are replaced, and lead to the embedded server that the client has. */
function connect(options: object, isEncrypted: boolean | undefined): Socket {
  const marked = { [OPEN_SOCKET]: undefined, ...(options as NetConnectOpts) };
  if (isEncrypted) return process.getBuiltinModule('node:tls').connect(marked);
  return process.getBuiltinModule('node:net').connect(marked);
}

/** The address is the socket's, since the options of a sentinel client do not have it. */
function connectAsIoredis({ stream, options: { path, family, tls } }: Ioredis): Socket {
  const address = path ? { path } : { host: stream._host ?? stream.remoteAddress, port: stream.remotePort, family };
  return connect(
    { ...address, ...(stream.encrypted && tls), [OPEN_SOCKET]: Reflect.get(stream, OPEN_SOCKET) },
    stream.encrypted,
  );
}

function connectAsNodeRedis({ options: { socket = {} } = {} }: NodeRedis): Socket {
  return connect({ ...socket, port: socket.port ?? 6379 }, socket.tls);
}

/**
 * The listeners are never removed. The variants of a client of node-redis share their listeners, but not the count of
 * them, so a removal can drop the application's too.
 */
function watchersOf(client: NodeRedis, isIoredis: boolean): Set<() => void> {
  const base = client._self ?? client;
  const known = allWatchers.get(base);
  if (known !== undefined) return known;
  const watchers = new Set<() => void>();
  allWatchers.set(base, watchers);
  const notify = (): void => {
    for (const watcher of watchers) watcher();
  };
  for (const event of ['end', 'reconnecting', 'select']) client.on(event, notify);
  // node-redis has no event `select`.
  const apply = (select: () => unknown, self: unknown, args: unknown[]): unknown => {
    notify();
    return Reflect.apply(select, self, args);
  };
  if (!isIoredis)
    for (const name of ['select', 'SELECT']) Reflect.set(base, name, new Proxy(Reflect.get(base, name), { apply }));
  return watchers;
}

/**
 * Waits until the client is connected. The endpoint is up to date when `use` is called, but not a microtask later. If the
 * client reconnects or changes its database first, this resolves without that call.
 */
export async function withEndpoint(client: object, use: (endpoint: Endpoint) => Promise<void>): Promise<void> {
  const model = (await plainClientOf(client)) as Ioredis & NodeRedis;
  const isIoredis = 'connector' in model;
  if (!isIoredis && !Reflect.has(model, 'isPubSubActive'))
    throw new Mistake('the local cache is off, because it needs a client of ioredis or node-redis');
  const watchers = watchersOf(model, isIoredis);
  // ioredis sends CLIENT during its handshake too, and never settles it if that connection breaks.
  const { promise: changed, resolve } = Promise.withResolvers<undefined>();
  const watcher = (): void => {
    watchers.delete(watcher);
    resolve(undefined);
  };
  watchers.add(watcher);
  const asked = Promise.all([senderOf(model)(['CLIENT', 'INFO']), credentialsOf(model)]);
  asked.catch(() => watchers.delete(watcher));
  const answer = await Promise.race([asked, changed]);
  if (answer === undefined || !watchers.delete(watcher)) return;
  const [info, { username, password }] = answer;
  const [, database = '0'] = / db=(\d+)/.exec(String(info)) ?? [];
  const connect = (): Socket => (isIoredis ? connectAsIoredis : connectAsNodeRedis)(model);
  return use({ watchers, database, username, password, connect });
}
