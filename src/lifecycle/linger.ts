/**
 * What a server does between being told to stop and its shutdown (shutdown.ts). It serves as before, but /readyz fails
 * and HTTP responses end their connections.
 */

import { monotonic } from '../base/system/clocks.js';
import { pollWhile } from '../base/system/poll.js';
import { within } from '../base/system/within.js';
import { isIndispensable } from '../coordinator/topology/tolerance.js';
import type { HttpService } from '../http/index.js';
import type { ServerParts } from './wiring/index.js';

/** The part of `shutdown-timeout` for which a node waits until the cluster can spare it. */
const SPARE_PART = 0.5;

/** Resolves to the time that it has taken of `shutdown-timeout`. `isCut` ends it early. */
export async function linger(
  server: ServerParts,
  http: HttpService | undefined,
  isCut: () => boolean,
): Promise<number> {
  const { config, cluster, groups, log } = server;
  const { shutdownDelay, shutdownTimeout } = config.current;
  const waitWhile = (holds: () => boolean, ms: number): Promise<void> =>
    pollWhile(() => holds() && !isCut(), monotonic() + ms);
  await waitWhile(() => true, shutdownDelay * 1000);
  const began = monotonic();
  const limitMs = SPARE_PART * shutdownTimeout * 1000;
  // A single server's clients have nowhere else to go.
  await waitWhile(() => cluster.isEnabled && http?.hasBusyConnections === true, limitMs);
  const { keeper } = groups.standing;
  if (keeper !== undefined) await within(groups.links.times.roundMs, keeper.announceWish(), { ref: true });
  if (isIndispensable(server) && !isCut()) {
    log.notice('The cluster cannot spare this node yet: it waits for the missing ones', { ms: Math.round(limitMs) });
    await waitWhile(() => isIndispensable(server), began + limitMs - monotonic());
    if (isIndispensable(server))
      log.warning('This node stops although the cluster cannot spare it', {
        action:
          "unless all nodes are to stop, start the missing ones. A longer 'shutdown-timeout' lets a node wait longer",
      });
  }
  return monotonic() - began;
}
