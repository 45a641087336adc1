/** GROUP DRAIN and GROUP FORGET. Any node takes them, and passes them on to the group whose log must have them. */
import { binsOf, type ClusterMap, type GroupId, type GroupNode, groupIdOf, homeOf } from '../../../partition/map.js';
import { drainRefusal } from '../../../partition/plan/drain.js';
import { coordinatorOf, isComplete, upGroups } from '../../../partition/plan/view.js';
import { ReplyError } from '../../in-process/reply-parser.js';
import type { Word } from '../../in-process/request-writer.js';
import { dial } from '../links/dial.js';
import { Link } from '../links/link.js';
import { NOT_JOINED } from './join-protocol.js';
import { currentView, type MembershipParts, type OwnGroup } from './own-group.js';

const ANSWER_MS = 2000;

export async function drain(parts: MembershipParts, own: OwnGroup, node: string, isDraining: boolean): Promise<void> {
  await own.gossip.askAll();
  const view = currentView(parts, own);
  const group = homeOf(own.map as ClusterMap, node);
  if (group === undefined) throw new Error(`there is no node ${node}`);
  if (group.id !== own.state?.id) return passOn(own, group.id, ['DRAIN', node, ...(isDraining ? [] : ['UNDO'])]);
  const refusal = isDraining ? drainRefusal(view, node) : undefined;
  if (refusal !== undefined) throw new Error(refusal);
  await own.propose({ type: 'drain', node, isDraining });
}

/** `isAdopter`: another node has chosen this group to take the lost one's bins. */
export async function forget(parts: MembershipParts, own: OwnGroup, lost: GroupId, isAdopter: boolean): Promise<void> {
  await own.gossip.askAll();
  const view = currentView(parts, own);
  const group = view.groups.find(({ id }) => id === lost);
  if (group === undefined) throw new Error(`there is no group ${lost}`);
  const answers = await Promise.all(group.nodes.map((node) => hasLog(parts, own, lost, node)));
  // A learner without keys has nothing to recover.
  const survivor = group.nodes.find(({ isVoter }, i) => answers[i] && (isVoter || group.bins.length !== 0));
  if (survivor !== undefined) {
    throw new Error(
      `group ${lost} is not lost: node ${survivor.name} answers. ` +
        "If most of the group's nodes are gone for good, run 'ringshard cluster recover' there",
    );
  }
  const others = { ...view, groups: view.groups.filter((one) => one !== group) };
  const adopter = upGroups(others).find((one) => isComplete(view, one)) ?? coordinatorOf(others);
  if (adopter === undefined) throw new Error('no other group has a leader');
  if (!isAdopter && adopter.id !== own.state?.id) return passOn(own, adopter.id, ['FORGET', lost, 'HERE']);
  const map = own.map as ClusterMap;
  const bins = binsOf(map, lost);
  await own.propose({ type: 'learn', map });
  // Keys that an earlier move has left behind must not come back.
  await parts.data.purge(bins, 0);
  await own.propose({ type: 'adopt', lost });
  parts.log.warning('a group was given up, and its keys are lost', { group: lost, bins: bins.length });
}

/** Whether the node answers and has the group's log. One that has come back with an empty disk has not. */
async function hasLog(
  { config }: MembershipParts,
  { links }: OwnGroup,
  group: GroupId,
  node: GroupNode,
): Promise<boolean> {
  let link: Link | undefined;
  try {
    link = new Link(await dial(config.current, links.addressOf(node), '', []));
    const status = JSON.parse(String(await link.call(['RAFT', 'STATUS'], { timeoutMs: ANSWER_MS })));
    return status.node === node.name && status.log.last > 0 && groupIdOf(status.clusterId || group) === group;
  } catch (error) {
    return error instanceof ReplyError && error.code === 'LOADING' && error.message !== NOT_JOINED;
  } finally {
    link?.close();
  }
}

async function passOn({ links }: OwnGroup, group: GroupId, words: readonly Word[]): Promise<void> {
  try {
    await links.callGroup(group, ['GROUP', ...words], { purpose: 'operator' });
  } catch (error) {
    const { message } = error as Error;
    throw new Error(error instanceof ReplyError ? message.replace(/^ERR /, '') : `group ${group}: ${message}`);
  }
}
