/**
 * A readmitted node is a learner, but a candidate with an outdated membership may still ask it for a vote. Until it
 * has regained the entries that it once acknowledged, it must neither vote nor campaign.
 *
 * That must outlast a crash. The node has no use for its vote meanwhile, so the position that it has to reach is
 * stored in the vote's place, as `:term:index`.
 */
import type { NodeId } from './entry.js';
import type { RaftLog } from './log.js';

interface Voter {
  readonly votedFor: NodeId | '';
  readonly log: RaftLog;
}

const POSITION = /^:(\d+):(\d+)$/;

/** `index` is where the log of the leader of `term` ended after the loss. */
export function positionAsVote(term: number, index: number): string {
  return `:${term}:${index}`;
}

/** An entry of a later term also ends the wait: after a recovery, the log may be shorter than `index`. */
export function lacksLostEntries({ votedFor, log }: Voter): boolean {
  const [, term, index] = POSITION.exec(votedFor) ?? [];
  return index !== undefined && log.stable < Number(index) && log.term(log.stable) <= Number(term);
}
