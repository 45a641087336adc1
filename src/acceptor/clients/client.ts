/** Per-client state that is not part of the connection: identity, settings, subscriptions and tracking. */

import type { ClientSocket } from '../../base/socket/client-socket.js';
import type { Command } from '../../config/commands/table.js';
import { isLoopback } from '../../rings/messages/client-address.js';
import { textOf } from '../acl/latin1.js';
import { DEFAULT_USER } from '../acl/user.js';
import type { Connection } from '../connection/connection.js';
import type { RespSubscriber } from '../pubsub/resp-subscriber.js';
import type { IdleWatch } from './idle.js';
import type { TrackingState } from './tracking-state.js';
import type { Watcher } from './watcher.js';

/** The address shown for in-process clients. */
const IN_PROCESS = 'in-process:0';

export class Client {
  /** Starts at 1 and is never reused, unlike a connection id. */
  readonly id: number;
  readonly connection: Connection;
  readonly address: string;
  /** Connect time on the monotonic clock. */
  readonly since: number;
  name = '';
  libraryName = '';
  libraryVersion = '';
  noEvict = false;
  noTouch = false;
  isMonitor = false;
  /** SCRIPT DEBUG */
  debugMode: 'yes' | 'sync' | undefined;
  /** Created on the first subscribe or unsubscribe command. */
  subscriber: RespSubscriber | undefined;
  /** Set while CLIENT TRACKING is on. */
  tracking: TrackingState | undefined;
  /** Set by WATCH. */
  watcher: Watcher | undefined;
  /** Bytes of replies that its running EXEC has collected. */
  replyBytes = 0;
  /** The client has shown that it is cluster-aware, so it can be redirected. */
  isClusterAware = false;
  /** Whether it takes this node for a Sentinel. Undefined while its commands leave that open. */
  seeksSentinel: boolean | undefined;
  /** Another node of a partitioned cluster (GROUP LINK). */
  isLink = false;
  readonly idle: IdleWatch = { taken: 0, servedAt: 0 };
  /** The connection closes once the current reply is sent. */
  isEnding = false;
  /** The client has disconnected or was killed. */
  isGone = false;
  /** The server has closed the client, so its units that have not begun are dropped. */
  isKilled = false;
  /**
   * Set for an in-process client, which cannot reconnect. Fails the open calls, and any later call until the open ones
   * are answered.
   */
  giveUp: ((refusal: string) => void) | undefined;
  /** If false, a blocking command that finds nothing replies null at once. */
  mayBlock = true;
  /** Set for a drop-in client, which may log in as anyone, and see a Sentinel or a cluster with this one node. */
  dropInFor: { readonly host: string; readonly port: number } | undefined;
  /** The client has a socket, or stands for clients that do, so a test's injected faults apply to it. */
  isExternal = false;
  /** The server uses this client to carry out other clients' requests. It gets every error, and is served until they end. */
  isInternal = false;
  /** This in-process client carries the HTTP requests of many clients. */
  isShared = false;
  /** The socket of the one HTTP request that the client serves. */
  origin: { readonly destroyed: boolean; readonly readableEnded: boolean } | undefined;
  /** The last command or subcommand that the acceptor handled for this client. */
  lastLocal: Command | undefined;
  /** The connection came from this machine. */
  isLocal: boolean;

  /** It costs a system call, and is seldom needed. */
  get localAddress(): string {
    const { socket } = this.connection;
    return addressText(socket, socket.localAddress, socket.localPort);
  }

  get user(): string {
    return textOf(this.connection.user?.name ?? DEFAULT_USER);
  }

  get isSubscribed(): boolean {
    return this.subscriber !== undefined && this.subscriber.subscriptions.size !== 0;
  }

  /** The client waits for messages, so it is never idle, and the output limits of pub/sub apply. */
  get isListening(): boolean {
    return this.isMonitor || this.isSubscribed;
  }

  constructor(id: number, connection: Connection, now: number) {
    const { socket } = connection;
    this.id = id;
    this.connection = connection;
    this.since = now;
    this.address = addressText(socket, socket.remoteAddress, socket.remotePort);
    this.isLocal = isLocal(socket);
  }
}

/** `127.0.0.1:6379`, `[::1]:6379` or `/run/redis.sock:0`. */
function addressText({ inProcess, path }: ClientSocket, host: string | undefined, port: number | undefined): string {
  if (inProcess) return IN_PROCESS;
  if (path !== undefined) return `${path}:0`;
  if (host === undefined) return '?:0';
  return host.includes(':') ? `[${host}]:${port ?? 0}` : `${host}:${port ?? 0}`;
}

/** Whether the client is on this machine. */
export function isLocal({ inProcess = false, path, remoteAddress }: ClientSocket): boolean {
  return inProcess || path !== undefined || isLoopback(remoteAddress);
}
