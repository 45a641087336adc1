/** GROUP DRAIN and GROUP FORGET. Any node takes them, and passes them on to the group whose log must have them. */

import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import { isAcceptor } from '../../../rings/messages/registers.js';
import { type DrainMode, drainRefusal } from '../plan/drain.js';
import { coordinatorOf, isComplete, upGroups } from '../plan/view.js';
import { binsOf, type ClusterMap, type GroupId, homeOf } from '../protocol/map.js';
import { assertLost, assertOthersAgree } from './lost-group.js';
import { currentView, type MembershipParts, type OwnGroup } from './own-group.js';

export type DrainFlag = 'UNDO' | DrainMode;
/** HERE: another node has chosen this group to take the lost one's bins. CHECK: another node asks if this one agrees. */
export type ForgetFlag = 'HERE' | 'CHECK' | undefined;

export async function drain(parts: MembershipParts, own: OwnGroup, node: string, flag: DrainFlag): Promise<void> {
  const isDraining = flag !== 'UNDO';
  await own.gossip.askAll();
  const view = currentView(parts, own);
  const group = homeOf(own.map as ClusterMap, node);
  // Such a node is not drained yet, so an operator who asks again must go on waiting.
  if (group === undefined && isDraining && isAcceptor(parts.replication()?.status?.paxos, node)) return;
  if (group === undefined) throw new Error(`there is no node ${node}`);
  if (group.id !== own.state?.id) return passOn(own, group.id, ['DRAIN', node, ...(flag === undefined ? [] : [flag])]);
  const refusal = isDraining ? drainRefusal(view, node, flag) : undefined;
  if (refusal !== undefined) throw new Error(refusal);
  await own.propose({ type: 'drain', node, isDraining });
}

export async function forget(parts: MembershipParts, own: OwnGroup, lost: GroupId, flag: ForgetFlag): Promise<void> {
  if (flag !== 'CHECK') await own.gossip.askAll();
  const view = currentView(parts, own);
  const group = view.groups.find(({ id }) => id === lost);
  if (group === undefined) throw new Error(`there is no group ${lost}`);
  await Promise.all([assertLost(parts, own, view, group), flag === 'CHECK' || assertOthersAgree(own, view, group)]);
  if (flag === 'CHECK') return;
  const others = { ...view, groups: view.groups.filter((one) => one !== group) };
  const adopter = upGroups(others).find((one) => isComplete(view, one)) ?? coordinatorOf(others);
  if (adopter === undefined) throw new Error('no other group has a leader');
  if (flag !== 'HERE' && adopter.id !== own.state?.id) return passOn(own, adopter.id, ['FORGET', lost, 'HERE']);
  const map = own.map as ClusterMap;
  const bins = binsOf(map, lost);
  await own.propose({ type: 'learn', map });
  // Keys that an earlier move has left behind must not come back.
  await parts.data.purge(bins, 0);
  await own.propose({ type: 'adopt', lost });
  parts.log.warning('a group was given up, and its keys are lost', { group: lost, bins: bins.length });
}

async function passOn({ links }: OwnGroup, group: GroupId, words: readonly Word[]): Promise<void> {
  try {
    await links.callGroup(group, ['GROUP', ...words], { purpose: 'operator' });
  } catch (error) {
    const { message } = error as Error;
    throw new Error(error instanceof ReplyError ? message.replace(/^ERR /, '') : `group ${group}: ${message}`);
  }
}
