/**
 * Decides whether a group is lost. A group that is only cut off goes on serving, so forgetting it would give its bins
 * two owners.
 */

import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import { isGuest } from '../../../rings/messages/guest-address.js';
import { dial, isRefusal, NoAnswer } from '../links/dial.js';
import { Link } from '../links/link.js';
import type { GroupView, View } from '../plan/view.js';
import { type GroupId, type GroupNode, groupIdOf } from '../protocol/map.js';
import { NOT_JOINED } from './join-protocol.js';
import type { MembershipParts, OwnGroup } from './own-group.js';

/** Another node gets the time of this many answers to probe the members. */
const CHECK_ANSWERS = 3;

/**
 * - log: it answers and has the group's log, or is loading it.
 * - empty: it answers without that log.
 * - unclear: a process has its port, but does not tell.
 * - absent: nothing is there.
 */
type Finding = 'log' | 'empty' | 'unclear' | 'absent';

const notLost = (group: GroupId): string => `group ${group} is not lost: `;

/** Rejects if this node can reach a member that may have the group's keys. */
export async function assertLost(parts: MembershipParts, own: OwnGroup, view: View, group: GroupView): Promise<void> {
  const { id, nodes, bins } = group;
  const isInOtherGroup = (name: string): boolean =>
    view.groups.some((one) => one !== group && one.nodes.some((node) => node.name === name && node.isConnected));
  // A learner without keys has nothing to recover.
  const members = nodes.filter(({ isVoter }) => isVoter || bins.length !== 0);
  const findings = await Promise.all(members.map((node) => probe(parts, own, id, node)));
  const survivor = members.find((_, i) => findings[i] === 'log');
  if (survivor !== undefined) {
    throw new Error(
      `${notLost(id)}node ${survivor.name} answers node ${parts.config.current.nodeId}. ` +
        "If most of the group's nodes are gone for good, run 'ringshard cluster recover' there",
    );
  }
  const running = members.find(
    ({ name }, i) => findings[i] === 'unclear' || (findings[i] === 'absent' && isInOtherGroup(name)),
  );
  if (running !== undefined) throw new Error(`${notLost(id)}node ${running.name} still runs. Stop it first`);
}

/** Rejects if any other node can. A node that does not answer has no say. */
export async function assertOthersAgree({ links }: OwnGroup, view: View, { id }: GroupView): Promise<void> {
  const others = view.groups.flatMap((group) => (group.id === id ? [] : group.nodes.filter((node) => !isGuest(node))));
  await Promise.all(
    others.map((node) =>
      links
        .callNode(node, ['GROUP', 'FORGET', id, 'CHECK'], {
          purpose: 'lost',
          timeoutMs: CHECK_ANSWERS * links.times.answerMs,
        })
        .catch((error) => {
          const text = error instanceof ReplyError ? error.message.replace(/^ERR /, '') : '';
          if (text.startsWith(notLost(id))) throw new Error(text);
        }),
    ),
  );
}

async function probe(
  { config }: MembershipParts,
  { links }: OwnGroup,
  group: GroupId,
  node: GroupNode,
): Promise<Finding> {
  let link: Link | undefined;
  try {
    link = new Link(await dial(config.current, links.addressOf(node), ''));
    const status = JSON.parse(String(await link.call(['RAFT', 'STATUS'], { timeoutMs: links.times.answerMs })));
    const hasLog = status.node === node.name && status.log.last > 0 && groupIdOf(status.clusterId || group) === group;
    return hasLog ? 'log' : 'empty';
  } catch (failure) {
    const error = failure as Error;
    if (error.message === NOT_JOINED || error.message.startsWith('NOGUEST ')) return 'empty';
    if (error.message.startsWith('LOADING ')) return 'log';
    if (error instanceof ReplyError) return 'empty';
    return (error instanceof NoAnswer && error.isConnected) || isRefusal(error) ? 'unclear' : 'absent';
  } finally {
    link?.close();
  }
}
