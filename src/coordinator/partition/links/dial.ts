/** Opens a connection to another node's client port and logs in. */

import { once } from 'node:events';
import { connect, type OnReadOpts, type Socket } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { type Reply, ReplyError, ReplyParser } from '../../../acceptor/clients/in-process/reply-parser.js';
import { RequestWriter, type Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { readNodeTls } from '../../../acceptor/tls/settings.js';
import { HAS_ONREAD } from '../../../base/system/runtime.js';
import { NODE_USER, OTHER_SECRET, prove, secretsOf } from '../../../config/cluster-secret.js';
import { TOO_OLD } from '../../../config/commands/levels.js';
import type { Config } from '../../../config/index.js';
import { bytesOfText } from '../../../config/text/byte-text.js';
import type { HostPort } from '../../../rings/messages/client-address.js';
import { failureTimes } from '../../../rings/messages/trouble.js';

/** A node's client port, and the group of the guest that is wanted there, if one is. */
export interface LinkAddress extends HostPort {
  readonly guest?: string | undefined;
}

/** The `lib-name` of a relay whose node routes a blocked command again when its keys have moved. */
export const RELAY_LIBRARY = 'ringshard-relay';

/** Links have no handshake that names a release. But none before 0.5.0 lists GROUP UNLOCK in its reply to this. */
const PROBE = ['GROUP', 'HELP'];

const KEEP_ALIVE_MS = 5000;
const READ_BYTES = 64 * 1024;
/** For all sockets that lend their data. A new buffer for each read causes full garbage collections under load. */
let readBuffer: Buffer | undefined;

/** By socket: the one below its TLS, and the other node's name for the link. */
const dialed = new WeakMap<Socket, { readonly tcp: Socket; readonly ticket: string }>();

/** '' for a link to any cluster. */
export function ticketOf(socket: Socket): string {
  return dialed.get(socket)?.ticket ?? '';
}

/** Ends a link with a reset. After an ordinary close, the kernel would go on sending its requests for minutes. */
export function abort(socket: Socket): void {
  // Node.js fails to reset a socket that is being shut down, and then never closes it.
  if (socket.writable) dialed.get(socket)?.tcp.resetAndDestroy?.();
  socket.destroy();
}

export class NoAnswer extends Error {
  /** The connection was accepted, so a process has the port. */
  readonly isConnected: boolean;

  constructor(isConnected: boolean) {
    super('no answer');
    this.isConnected = isConnected;
  }
}

export class TooOld extends Error {
  constructor() {
    super(`ERR that node ${TOO_OLD}`);
  }
}

export interface DialOptions {
  /** Further arguments of GROUP LINK. */
  readonly settings?: readonly Word[];
  /** The bytes of a `data` event are valid only during the event. */
  readonly lendsData?: boolean;
  /** Ends the attempt, as if its time were up. */
  readonly signal?: AbortSignal;
}

/** Resolves to the requests that log in. They leave together with the next one. */
type Login = (socket: Socket) => Promise<Word[][]>;

/**
 * Resolves once the other node has accepted the login. `cluster` is the id that it must have, or '' for any. The caller
 * listens for data and errors at once.
 */
export async function dial(
  config: Config,
  address: LinkAddress,
  cluster: string,
  options: DialOptions = {},
): Promise<Socket> {
  const { keys, isRequired } = secretsOf(config);
  const byPassword = (): Promise<Socket> => open(config, address, cluster, options, async () => passwordOf(config));
  if (keys.length === 0) return byPassword();
  let hasSecret = false;
  const bySecret: Login = async (socket) => {
    const challenge = String(await greet(socket, [['AUTH', NODE_USER, '']]));
    hasSecret = true;
    return [['AUTH', NODE_USER, prove(keys, ['link', challenge])]];
  };
  return open(config, address, cluster, options, bySecret).catch((error: Error) => {
    if (!error.message.startsWith('WRONGPASS ')) throw error;
    // A common password does not make one cluster. But a member may have no secret yet.
    if (cluster === '' && (hasSecret || isRequired)) throw new Error(`ERR ${OTHER_SECRET}`);
    return byPassword();
  });
}

async function open(
  config: Config,
  { host, port, guest }: LinkAddress,
  cluster: string,
  { settings = [], lendsData = false, signal }: DialOptions,
  logIn: Login,
): Promise<Socket> {
  const reads = lendsData && HAS_ONREAD ? { onread: lentReads((bytes) => socket.emit('data', bytes)) } : {};
  const secure = config.tlsCluster ? await securing(config) : undefined;
  const tcp = connect({ host, port, ...(secure === undefined && reads) });
  const socket: Socket = secure?.({ socket: tcp, host, ...reads }) ?? tcp;
  const giveUp = (): void => void socket.destroy(new NoAnswer(!socket.connecting));
  const timer = setTimeout(giveUp, failureTimes(config).answerMs);
  signal?.addEventListener('abort', giveUp);
  socket.on('error', () => {});
  try {
    await once(socket, config.tlsCluster ? 'secureConnect' : 'connect');
    socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
    const [login, link] = [await logIn(socket), ['GROUP', 'LINK', cluster, ...settings]];
    const last = settings.length === 0 ? [link] : [['CLIENT', 'SETINFO', 'LIB-NAME', RELAY_LIBRARY], link];
    let reply = await greet(socket, [...login, PROBE, ...(guest === undefined ? last : [['GROUP', 'ENTER', guest]])]);
    if (guest !== undefined) reply = await greet(socket, last);
    const [, ticket = ''] = String(reply).split(' ');
    dialed.set(socket, { tcp, ticket });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', giveUp);
  }
}

/** Whether `dial` has failed because of the two nodes' options, so that another attempt would fail too. */
export function isRefusal({ message }: Error): boolean {
  return /^(DENIED|NOAUTH|WRONGPASS|NOPERM|ERR(?! max number)) /.test(message);
}

function lentReads(onData: (bytes: Buffer) => void): OnReadOpts {
  readBuffer ??= Buffer.allocUnsafeSlow(READ_BYTES);
  const buffer = readBuffer;
  const callback = (length: number): boolean => {
    onData(buffer.subarray(0, length));
    return true;
  };
  return { buffer, callback };
}

/** As between peers, the certificate must be from the configured CA, and its names are not checked. */
async function securing(config: Config): Promise<(options: ConnectionOptions) => Socket> {
  const tls = await import('node:tls');
  const secureContext = tls.createSecureContext(readNodeTls(config));
  return (options) => tls.connect({ secureContext, ...options, checkServerIdentity: () => undefined });
}

function passwordOf({ masteruser, masterauth, requirepass }: Config): Word[][] {
  const password = masterauth || requirepass;
  return password === '' ? [] : [['AUTH', bytesOfText(masteruser || 'default'), bytesOfText(password)]];
}

/** Resolves to the last reply. */
function greet(socket: Socket, requests: readonly (readonly Word[])[]): Promise<Reply> {
  return new Promise((resolve, reject) => {
    let left = requests.length;
    const closed = (): void => reject(socket.errored ?? new Error('the connection was closed'));
    const parser = new ReplyParser({
      wantsBytes: () => false,
      push: () => {},
      reply: (reply) => {
        // A user may lack the right to PROBE.
        if (requests.at(-left) === PROBE) {
          if (Array.isArray(reply) && !String(reply).includes('UNLOCK')) reject(new TooOld());
        } else if (reply instanceof ReplyError) reject(new Error(reply.message));
        if (--left !== 0) return;
        socket.off('data', feed).off('close', closed);
        resolve(reply);
      },
    });
    const feed = (bytes: Buffer): void => {
      try {
        parser.feed(bytes);
      } catch {
        reject(new Error('it does not speak the Redis protocol'));
      }
    };
    socket.on('data', feed).on('close', closed);
    const writer = new RequestWriter((bytes) => socket.write(bytes));
    for (const words of requests) writer.add(words);
    writer.flush();
  });
}
