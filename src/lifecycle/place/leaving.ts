/** What a node of a partitioned cluster, or one without a disk, does before its shutdown (shutdown.ts). It serves its clients meanwhile. */

import { setTimeout as after, setImmediate as nextTurn } from 'node:timers/promises';
import type { Client } from '../../acceptor/clients/client.js';
import { monotonic } from '../../base/system/clocks.js';
import { pollWhile } from '../../base/system/poll.js';
import { within } from '../../base/system/within.js';
import type { ServerParts } from '../wiring/index.js';

/** The parts of `shutdown-timeout` by which the bins must have gone, and the requests of other nodes. */
const HAND_OVER_PART = 0.8;
const FORWARDED_PART = 0.85;
/** The part of the time left after that which is for this node's split scripts. */
const SPLIT_SCRIPTS_PART = 0.6;
/** The time for clients that are at work, and the longest pause after which one counts as idle. */
const RELEASE_MS = 2000;
const IDLE_MS = 100;

export async function leaveRoster(server: ServerParts, limitMs: number): Promise<void> {
  const { groups, pause } = server;
  const until = monotonic() + FORWARDED_PART * limitMs;
  pause.end();
  const announced = within(groups.links.times.roundMs, groups.standing.keeper?.announceStop());
  const keys = await groups.membership.handOver(HAND_OVER_PART * limitMs);
  if (keys === 'the hottest') void groups.standing.keeper?.announceStop(true);
  if (keys !== undefined) {
    const since = monotonic();
    await releaseClients(server, Math.min(RELEASE_MS, until - monotonic()));
    await awaitForwarded(server, since, until);
  }
  await announced;
}

/** A split script cannot be undone, so those that are running get time to end. Undefined if there are none. */
export function awaitSplitScripts({ executor: { long } }: ServerParts, limitMs: number): Promise<void> | undefined {
  const scripts = [...long.running].filter(({ isSplit }) => isSplit);
  const until = monotonic() + SPLIT_SCRIPTS_PART * limitMs;
  return scripts.length === 0 ? undefined : pollWhile(() => scripts.some((script) => long.running.has(script)), until);
}

/** A link that closes under a forwarded write leaves its outcome unknown. So other groups first turn to a new leader. */
export async function passOnLead(server: ServerParts, handOver: () => Promise<void>, limitMs: number): Promise<void> {
  const leads = (): boolean => server.replication()?.status?.role === 'leader';
  if (!leads() || limitMs <= 0) return;
  const until = monotonic() + Math.min(FORWARDED_PART * limitMs, RELEASE_MS);
  await handOver();
  if (!leads()) await awaitForwarded(server, monotonic(), until);
}

/** Other nodes have sent requests until they heard of a change at `since`, and may still be connecting for some. */
async function awaitForwarded({ groups, routing }: ServerParts, since: number, until: number): Promise<void> {
  const quietAt = since + groups.links.times.roundMs;
  await pollWhile(() => monotonic() < quietAt || routing.incoming.areBusy, until);
}

/**
 * A request fails if its connection closes under it, whereas most clients replace one that has closed while it was idle. So
 * the clients that are at work have half of `ms` to finish their pages. Then each is closed in a pause, of ever less length.
 */
async function releaseClients({ clients, elapsed }: ServerParts, ms: number): Promise<void> {
  const isRemote = ({ connection, isLink, lastLocal }: Client): boolean =>
    !isLink && connection.socket.inProcess !== true && lastLocal?.name !== 'shutdown';
  const isAtWork = (client: Client): boolean => isRemote(client) && elapsed() - client.connection.lastActive < ms / 2;
  const end = monotonic() + ms;
  const pauses = new Map<Client, { readonly lastRead: number; readonly since: number }>();
  for (let now = monotonic(); now < end && [...clients].some(isAtWork); now = monotonic()) {
    const part = (end - now) / (ms / 2);
    for (const client of part < 1 ? [...clients].filter(isRemote) : []) {
      const { lastRead, isBusy, command, staged, queue } = client.connection;
      const pause = pauses.get(client);
      if (isBusy || command.isRunning || staged !== 0 || queue !== undefined) pauses.delete(client);
      else if (pause?.lastRead !== lastRead) pauses.set(client, { lastRead, since: now });
      else if (now - pause.since >= IDLE_MS * part ** 2) clients.close(client);
    }
    // Timers run before the sockets are read, and would miss a request that has arrived.
    await after(1);
    await nextTurn();
  }
}
