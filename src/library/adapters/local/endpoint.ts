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
  /** The client of the one connection that is imitated. */
  readonly model: EventEmitter;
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
  readonly options?: Credentials & {
    readonly socket?: { readonly tls?: boolean; readonly port?: number };
    readonly credentialsProvider?: CredentialsProvider;
  };
}

interface Lender {
  execute(task: (client: object) => object): Promise<object>;
  _execute(isReadonly: boolean, task: (client: object) => object): Promise<object>;
}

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

/** Waits until the client is connected. */
export async function endpointOf(client: object): Promise<Endpoint> {
  const model = (await plainClientOf(client)) as Ioredis & NodeRedis;
  const isIoredis = 'connector' in model;
  if (!isIoredis && !Reflect.has(model, 'isPubSubActive'))
    throw new Mistake('the local cache is off, because it needs a client of ioredis or node-redis');
  const [, database = '0'] = / db=(\d+)/.exec(String(await senderOf(model)(['CLIENT', 'INFO']))) ?? [];
  const { username, password } = await credentialsOf(model);
  return {
    model,
    database,
    username,
    password,
    connect: () => (isIoredis ? connectAsIoredis : connectAsNodeRedis)(model),
  };
}
