/**
 * Delays the error for the writes on a broken link until they are in a log, or never will be. Otherwise one could overtake
 * what its client writes next. The first of these ends the wait:
 *
 *   the node has ended the link      GROUP UNLINK, sent directly or through another node
 *   its group has ended              nothing that it writes is ever read
 *   it has been replaced as leader   it ends its links before it passes anything on (consensus/propose/deposal.ts)
 *   its port is closed               and what its process has sent to a leader has expired
 *   the limit on a request           it has ended the link by itself (incoming.ts), and the reset has emptied the network
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Config } from '../../../config/index.js';
import { CLOCK_DRIFT, failureTimes, forwardLeaseMs } from '../../../rings/messages/trouble.js';
import { type ClusterMap, findGroup, type GroupId, type GroupNode, liveGroups, residentsOf } from '../protocol/map.js';
import { dial, type LinkAddress } from './dial.js';
import { Link } from './link.js';
import type { Liveness } from './liveness.js';

const POLL_MS = 10;

export interface BrokenLink {
  readonly group: GroupId;
  readonly node: GroupNode;
  /** The node's name for the link. */
  readonly ticket: string;
  /** Whether the node led its group when the writes were sent. */
  readonly led: boolean;
}

export interface OutcomePorts {
  readonly config: () => Config;
  readonly liveness: Liveness;
  /** Undefined once this node has stopped, or has left the cluster. */
  readonly map: () => ClusterMap | undefined;
  readonly isLost: (group: GroupId) => boolean;
  readonly addressOf: (node: GroupNode) => LinkAddress;
}

/** - ended: the link has no request left. - absent: no server is there. */
export type Unlinked = 'ended' | 'absent' | 'unknown';

/** Sends GROUP UNLINK on a connection of its own, because the answer may take as long as a request. */
export async function unlinkAt(config: Config, address: LinkAddress, words: readonly string[]): Promise<Unlinked> {
  let link: Link | undefined;
  try {
    link = new Link(await dial(config, address, ''));
    await link.call(['GROUP', 'UNLINK', ...words], { timeoutMs: failureTimes(config).requestMs });
    return 'ended';
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'ECONNREFUSED' || message.startsWith('NOGUEST ') ? 'absent' : 'unknown';
  } finally {
    link?.close();
  }
}

export async function awaitOutcomes(ports: OutcomePorts, broken: BrokenLink): Promise<void> {
  if (broken.ticket === '') return;
  const { liveness, addressOf } = ports;
  const { group, node, ticket } = broken;
  const config = ports.config();
  const began = liveness.now();
  const pause = (): Promise<void> => after(failureTimes(config).roundMs, undefined, { ref: false });
  let isOver = false;
  let direct: Unlinked | undefined;
  const askDirectly = async (): Promise<void> => {
    for (; !isOver; await pause()) {
      direct = await unlinkAt(config, addressOf(node), [ticket]);
      isOver ||= direct === 'ended';
    }
  };
  const askOthers = async (): Promise<void> => {
    const map = ports.map();
    const all = map === undefined ? [] : liveGroups(map).flatMap(residentsOf);
    const others = all.filter(({ name }) => name !== node.name && name !== config.nodeId).map(addressOf);
    for (let i = 0; !isOver && others.length !== 0; i = (i + 1) % others.length, await pause())
      if ((await unlinkAt(config, others[i] as LinkAddress, [ticket, group, node.name])) === 'ended') isOver = true;
  };
  void Promise.all([askDirectly(), askOthers()]);
  while (!isOver && !needsNoAnswer(ports, broken, direct, liveness.now() - began)) await after(POLL_MS);
  isOver = true;
}

/** `direct` is the outcome of the last attempt to reach the node. */
function needsNoAnswer(
  ports: OutcomePorts,
  broken: BrokenLink,
  direct: Unlinked | undefined,
  waitedMs: number,
): boolean {
  const { node, led } = broken;
  const [map, config] = [ports.map(), ports.config()];
  const { replacedMs, requestMs } = failureTimes(config);
  const group = map && findGroup(map, broken.group);
  if (waitedMs > requestMs || ports.isLost(broken.group) || group === undefined) return true;
  const isAway = direct !== undefined || (ports.liveness.silentMs(ports.addressOf(node)) ?? 0) >= replacedMs;
  if (isAway && (group.isRetired || (led && group.leader !== node.name))) return true;
  return (
    direct === 'absent' && (group.nodes.length === 1 || waitedMs > forwardLeaseMs(config.clusterTick) * CLOCK_DRIFT)
  );
}
