/** Formats messages, entries, appends and status for golden scripts. */
import { ENTRY_COMMANDS, ENTRY_EMPTY, type Entry, type Membership } from '../../../src/consensus/raft/entry.js';
import { decodeMembership } from '../../../src/consensus/raft/membership-codec.js';
import type { Message } from '../../../src/consensus/raft/message.js';
import type { StorageAppend } from '../../../src/consensus/raft/ready.js';
import type { RaftStatus } from '../../../src/consensus/raft/status.js';

export function membershipText({ voters, outgoing, learners, learnersNext, nominees, autoLeave }: Membership): string {
  const parts = [`voters=${voters}`];
  if (outgoing.length > 0) parts.push(`outgoing=${outgoing}`);
  if (learners.length > 0) parts.push(`learners=${learners}`);
  if (learnersNext.length > 0) parts.push(`next=${learnersNext}`);
  if (nominees !== undefined) parts.push(`nominees=${nominees}`);
  if (autoLeave) parts.push('auto');
  return parts.join(' ');
}

export function entryText({ index, term, kind, data }: Entry): string {
  const place = `${term}/${index}`;
  if (kind === ENTRY_EMPTY) return `${place} empty`;
  if (kind === ENTRY_COMMANDS) return `${place} "${Buffer.from(data).toString()}"`;
  return `${place} (${membershipText(decodeMembership(data))})`;
}

export function messageText(message: Message): string {
  const { type, from, to, term } = message;
  return `${from}->${to} ${type} term=${term}${detail(message)}`;
}

function detail(message: Message): string {
  switch (message.type) {
    case 'pre-vote':
    case 'vote': {
      const isTransfer = message.type === 'vote' && message.isTransfer;
      return ` last=${message.lastTerm}/${message.lastIndex}${isTransfer ? ' transfer' : ''}`;
    }
    case 'pre-vote-reply':
    case 'vote-reply':
      return message.granted ? ' granted' : ' refused';
    case 'append': {
      const { prevTerm, prevIndex, commit, entries } = message;
      return ` prev=${prevTerm}/${prevIndex} commit=${commit} [${entries.map(entryText).join(', ')}]`;
    }
    case 'append-reply': {
      const { accepted, index, hintTerm, hintIndex } = message;
      return accepted ? ` has=${index}` : ` refused=${index} hint=${hintTerm}/${hintIndex}`;
    }
    case 'heartbeat':
      return ` commit=${message.commit} tick=${message.tick} round=${message.round}`;
    case 'heartbeat-reply':
      return ` tick=${message.tick} round=${message.round}`;
    case 'snapshot': {
      const { meta, offset, data, isLast } = message;
      return ` of=${meta.term}/${meta.index} offset=${offset} bytes=${data.byteLength}${isLast ? ' last' : ''}`;
    }
    case 'snapshot-reply':
      return ` of=${message.index} received=${message.received}`;
    case 'transfer':
      return ` target=${message.target}`;
    case 'read-index':
      return ` request=${message.request}`;
    case 'read-index-reply':
      return ` request=${message.request} index=${message.index}`;
    case 'timeout-now':
      return '';
  }
}

export function appendText({ snapshot, entries, hardState, mustSync }: StorageAppend): string {
  const parts: string[] = [];
  if (snapshot !== undefined) parts.push(`snapshot ${snapshot.term}/${snapshot.index}`);
  if (entries.length > 0) parts.push(`entries [${entries.map(entryText).join(', ')}]`);
  if (hardState !== undefined) {
    parts.push(`term=${hardState.term} vote=${hardState.votedFor || '-'} commit=${hardState.commit}`);
  }
  if (!mustSync) parts.push('no sync');
  return parts.join('; ');
}

export function statusText({
  id,
  role,
  term,
  leader,
  stable,
  lastTerm,
  lastIndex,
  commit,
  applied,
}: RaftStatus): string {
  const log = `last=${lastTerm}/${lastIndex} stable=${stable} commit=${commit} applied=${applied}`;
  return `${id}: ${role} term=${term} leader=${leader || '-'} ${log}`;
}
