/** Decides which clients are told another role than this node has. Some clients refuse a node by its role alone. */

import type { Client } from '../../acceptor/clients/client.js';
import type { Command } from '../../config/commands/table.js';
import type { Config } from '../../config/index.js';

/** The commands that a client may send to a real Sentinel before it asks for the server's mode. */
const SENTINEL_GREETING: ReadonlySet<string> = new Set(['auth', 'hello', 'ping', 'info', 'role', 'sentinel']);

export type AnnouncedRole = 'sentinel' | 'master';

/**
 * Call for each command that the acceptor answers. StackExchange.Redis sends SENTINEL MASTERS on every connection, and
 * then believes INFO's mode. Only its connections to a Sentinel leave out CLIENT and CONFIG before that.
 */
export function noteGreeting(client: Client, { name, container = name }: Command): void {
  if (client.seeksSentinel === false) return;
  if (!SENTINEL_GREETING.has(container)) client.seeksSentinel = false;
  else if (name === 'sentinel|masters') client.seeksSentinel = true;
}

/** Undefined if the client is told the node's real role. */
export function announcedRole(config: Config, client: Client): AnnouncedRole | undefined {
  if (!config.clusterEnabled) return undefined;
  if (config.clusterTopology === 'hidden') return 'master';
  if (client.seeksSentinel) return 'sentinel';
  return config.clusterAnnounceRole === 'master' && !client.isClusterAware ? 'master' : undefined;
}
