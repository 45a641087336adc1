/** Waits until the cluster does without a node, and shows progress. Draining does not depend on this wait. */
import { setTimeout as after } from 'node:timers/promises';
import type { GroupDocument, GroupsDocument } from '../../coordinator/partition/document.js';
import { isAcceptor } from '../../rings/messages/registers.js';
import { TransientError } from '../transfer/link-errors.js';
import { askStatus, type Target } from './ask.js';
import { askGroups, isDissolving, targetsOf } from './groups.js';
import { count } from './show.js';
import { isRunning, moveText } from './show-groups.js';

const POLL_MS = 250;
const ANSWER_MS = 2000;
/** How long other nodes may take to hear that the node is being drained. */
const HEARD_MS = 5000;

/** Rejects with a `TransientError` after `waitMs`; 0 means no limit. */
export async function untilDrained(
  target: Target,
  name: string,
  waitMs: number,
  show: (line: string) => void,
): Promise<void> {
  let targets: Target[] = [target];
  let line = 'no node answers';
  let drainingAt = performance.now();
  for (const end = drainingAt + (waitMs || Number.POSITIVE_INFINITY); performance.now() < end; await after(POLL_MS)) {
    const answer = await firstAnswer(targets);
    if (answer === undefined) continue;
    const { document, asked } = answer;
    const own = document.groups.filter(({ nodes }) => nodes.some((node) => node.name === name));
    const group =
      own.find((one) => one.bins.length !== 0 && isDissolving(one)) ??
      own.find(({ bins }) => bins.length !== 0) ??
      own[0];
    // The node itself may know of its group's end before the others do.
    const isOthers = document.groups.some(({ id }) => id === document.group);
    if (group === undefined && isOthers) {
      if (!(await mayBeAcceptor(asked, document, name))) return;
      line = 'the leaderless database is being copied to the other nodes';
      show(line);
    }
    targets = [
      ...targetsOf(document.groups, target).filter((one) => one.name !== name && one.group === undefined),
      target,
    ];
    if (group === undefined) continue;
    if (group.nodes.some((node) => node.name === name && node.isDraining)) drainingAt = performance.now();
    else if (performance.now() - drainingAt > HEARD_MS) throw new Error(`node ${name} is no longer being drained`);
    line = progressOf(group, document);
    show(line);
  }
  throw new TransientError(line);
}

/** The acceptors change only after the group has removed the node, and may need it until then. */
async function mayBeAcceptor(asked: Target, { isOneGroup }: GroupsDocument, name: string): Promise<boolean> {
  if (isOneGroup !== true) return false;
  return askStatus(asked, ANSWER_MS).then(
    ({ paxos }) => isAcceptor(paxos, name),
    (error: unknown) => (error instanceof TransientError ? true : Promise.reject(error)),
  );
}

async function firstAnswer(
  targets: readonly Target[],
): Promise<{ document: GroupsDocument; asked: Target } | undefined> {
  for (const target of targets) {
    const document = await askGroups(target, ANSWER_MS).catch(() => undefined);
    if (document?.doubt === '') return { document, asked: target };
  }
  return undefined;
}

function progressOf(group: GroupDocument, { moves, replicas }: GroupsDocument): string {
  const { id, isUp, bins, nodes } = group;
  if (!isUp) return `group ${id} has no leader`;
  const last = moves.findLast(({ from }) => from === id);
  const learner = nodes.find(({ role, isDraining }) => role === 'learner' && !isDraining);
  if (last !== undefined && isRunning(last)) return `${count(bins.length, 'bin')} left; ${moveText(last)}`;
  if (bins.length !== 0 && learner !== undefined)
    return `node ${learner.name} is catching up to take its place in group ${id}`;
  if (bins.length === 0 || nodes.filter(({ isDraining }) => !isDraining).length >= replicas)
    return `leaving group ${id}`;
  if (!isDissolving(group)) return `waiting for a new node, or one with room, to take its place in group ${id}`;
  const failure = last?.phase === 'failed' ? `; ${moveText(last)}` : '';
  return `${count(bins.length, 'bin')} left; waiting for a group with room${failure}`;
}
