/** The commands of golden scripts. */
import { REFUSALS } from '../../../src/consensus/raft/codes.js';
import type { NodeId } from '../../../src/consensus/raft/entry.js';
import type { MembershipChange } from '../../../src/consensus/raft/membership.js';
import { RULES } from '../../../src/consensus/raft/rules.js';
import { ELECTION_TICKS, type Group } from './group.js';
import { entryText, membershipText, statusText } from './text.js';

type Run = (group: Group, words: readonly string[]) => void;

/** More rounds of delivery than any script needs. */
const ROUNDS_MAX = 100;

const RUNS: Readonly<Record<string, Run>> = {
  /** nodes a,b,c [spares d,e] */
  nodes(group, [ids = '', , spares]) {
    group.create(ids.split(','), ids.split(','));
    if (spares !== undefined) group.create(spares.split(','), []);
  },
  /** one-entry-a-message */
  'one-entry-a-message'(group) {
    group.maxMessageBytes = 1;
  },
  /** break count-old-terms: must come before `nodes` */
  break(group) {
    group.rules = { ...RULES, mayCount: () => true };
  },
  /** tick a,b 3 */
  tick(group, [ids = '', times = '1']) {
    for (let i = 0; i < Number(times); i++) for (const id of idsOf(group, ids)) group.node(id).tick();
  },
  /** forget a,b: ticks until their promise to the leader expires */
  forget(group, [ids = '']) {
    for (const id of idsOf(group, ids)) for (let i = 0; i < ELECTION_TICKS; i++) group.node(id).tick();
  },
  campaign(group, [id = '']) {
    group.node(id).campaign();
  },
  propose(group, [id = '', ...texts]) {
    const index = group.node(id).propose(texts.map((text) => Buffer.from(text)));
    if (index < 0) group.lines.push(`refused: ${REFUSALS[index]}`);
  },
  /** change a add:d promote:d [manual] */
  change(group, [id = '', ...words]) {
    const changes = words.filter((word) => word.includes(':')).map((word) => word.split(':'));
    const index = group.node(id).changeMembership(
      changes.map(([type, node = '']) => ({ type: type as MembershipChange['type'], node })),
      !words.includes('manual'),
    );
    if (index < 0) group.lines.push(`refused: ${REFUSALS[index]}`);
  },
  leave(group, [id = '']) {
    const index = group.node(id).leaveJoint();
    if (index < 0) group.lines.push(`refused: ${REFUSALS[index]}`);
  },
  transfer(group, [id = '', target = '']) {
    if (!group.node(id).transferLeadership(target)) group.lines.push('refused');
  },
  read(group, [id = '']) {
    group.node(id).readIndex(group.nextRequest());
  },
  lease(group, [id = '']) {
    group.lines.push(`${group.node(id).leaseTicksLeft} ticks left`);
  },
  'distrust-clock'(group, [id = '']) {
    group.node(id).distrustClock();
  },
  /** deliver [from>to ...]: delivers the messages in flight, but not the replies to them */
  deliver(group, words) {
    for (const message of take(group, words)) group.members.get(message.to)?.node?.step(message);
  },
  drop(group, words) {
    const count = take(group, words).length;
    group.lines.push(`${count} dropped`);
  },
  /** run [a,b]: delivers messages among these nodes until none are left, and drops all others */
  run(group, [ids]) {
    const among = idsOf(group, ids ?? 'all');
    for (let round = 0; group.sent.length > 0; round++) {
      if (round === ROUNDS_MAX) throw new Error('it does not come to rest');
      for (const message of group.sent.splice(0)) {
        if (among.includes(message.from) && among.includes(message.to)) {
          group.members.get(message.to)?.node?.step(message);
        }
      }
      group.settle();
    }
  },
  /** slow a: a's appends complete only on `sync a` */
  slow(group, [id = '']) {
    group.member(id).isSlow = true;
  },
  sync(group, [id = '']) {
    group.member(id).isSlow = false;
    group.sync(id);
  },
  crash(group, [id = '']) {
    group.crash(id);
  },
  start(group, [id = '']) {
    group.start(id);
  },
  /** compact a 0: takes a snapshot at a's applied index and keeps that many entries before it */
  compact(group, [id = '', keep = '0']) {
    const { stored, state } = group.member(id);
    const node = group.node(id);
    stored.compact(node.snapshotMeta(node.status.applied), Buffer.from(state), Number(keep));
  },
  unreachable(group, [id = '', peer = '']) {
    group.node(id).reportUnreachable(peer);
  },
  status(group) {
    for (const { node } of group.members.values()) {
      if (node !== undefined) group.lines.push(statusText(node.status));
    }
  },
  peers(group, [id = '']) {
    for (const { id: peer, state, match, next, lag, isCaughtUp } of group.node(id).status.peers) {
      group.lines.push(`${peer}: ${state} match=${match} next=${next} lag=${lag}${isCaughtUp ? ' caught-up' : ''}`);
    }
  },
  membership(group, [id = '']) {
    group.lines.push(membershipText(group.node(id).status.membership));
  },
  state(group) {
    for (const [id, { state }] of group.members) group.lines.push(`${id}: ${state}`);
  },
  logs(group) {
    for (const [id, { stored }] of group.members) {
      const entries =
        stored.lastIndex < stored.firstIndex ? [] : stored.entries(stored.firstIndex, stored.lastIndex, 1e9);
      group.lines.push(`${id}: ${entries.map(entryText).join(', ')}`);
    }
  },
};

/** Commands that are not followed by settle(), so that scripts can inspect intermediate states. */
const NOT_SETTLING = new Set(['status', 'peers', 'membership', 'state', 'logs', 'lease', 'drop', 'break', 'slow']);

export function runCommand(group: Group, command: string, words: readonly string[]): string {
  const run = RUNS[command];
  if (run === undefined) throw new Error(`there is no command '${command}'`);
  const isQuiet = words.at(-1) === 'quietly';
  group.lines = [];
  try {
    run(group, isQuiet ? words.slice(0, -1) : words);
    if (!NOT_SETTLING.has(command)) group.settle();
  } catch (error) {
    group.lines.push(`error: ${(error as Error).message}`);
  }
  return group.lines.length === 0 || isQuiet ? 'ok' : group.lines.join('\n');
}

function idsOf(group: Group, words: string): readonly NodeId[] {
  return words === 'all' ? [...group.members.keys()] : words.split(',');
}

/** Removes and returns the messages in flight on the given `from>to` links, or on all links. */
function take(group: Group, ways: readonly string[]): Group['sent'] {
  const isMeant = ({ from, to }: Group['sent'][number]): boolean => ways.length === 0 || ways.includes(`${from}>${to}`);
  const taken = group.sent.filter(isMeant);
  group.sent = group.sent.filter((message) => !isMeant(message));
  return taken;
}
