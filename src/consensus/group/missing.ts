/**
 * Explains to operators why there is no leader, and decides whether `cluster recover` is allowed: only when the nodes
 * that have data no longer form an election quorum.
 */

import { majorityOf } from '../../base/majority.js';
import type { NodeId } from '../raft/entry.js';
import { isMember, votersOf } from '../raft/membership.js';
import { type Configuration, electionQuorum, unelectable } from '../raft/quorum.js';
import type { RaftStatus } from '../raft/status.js';
import type { KnownLog } from './survey.js';

export interface Known {
  readonly id: NodeId;
  readonly status: RaftStatus;
  readonly own: KnownLog;
  /** Returns undefined for a node that does not respond. */
  readonly logOf: (node: NodeId) => KnownLog | undefined;
}

/** The other voters that do not respond (`silent`) or have lost their disks (`blank`). */
function absent({ id, status, logOf }: Known): { readonly silent: NodeId[]; readonly blank: NodeId[]; all: NodeId[] } {
  const all = [...votersOf(status.membership)];
  const others = all.filter((voter) => voter !== id);
  return {
    all,
    silent: others.filter((voter) => logOf(voter) === undefined),
    blank: others.filter((voter) => logOf(voter)?.isBlank === true),
  };
}

/** The configuration, if any, in which too few voters respond and have their data. */
function lacking({ id, status, own, logOf }: Known): Configuration | undefined {
  return unelectable(status.membership, (voter) => (voter === id ? own : logOf(voter))?.isBlank === false);
}

function neededText({ voters, chosen }: Configuration): string {
  const needed = `${electionQuorum(voters.length, chosen)} of ${voters.length} nodes are needed that have their data`;
  return chosen && chosen < majorityOf(voters.length) ? `${needed}, as the write quorum is ${chosen}` : needed;
}

/**
 * Describes what prevents an election; '' if a quorum is available. `isLong`: the outage has lasted so long that
 * unreachable nodes may never return. `mayRecover`: an operator can override the quorum.
 */
export function whatIsMissing(known: Known, isLong: boolean, mayRecover = true): string {
  const { all, silent, blank } = absent(known);
  const { own } = known;
  const configuration = lacking(known);
  if (configuration === undefined) return '';
  const without = all.filter((voter) => (voter === known.id ? own.isBlank : blank.includes(voter)));
  const parts = [
    neededText(configuration),
    ...(without.length === 0 ? [] : [`without: ${without.join(', ')}`]),
    ...(silent.length === 0 ? [] : [`can't be reached: ${silent.join(', ')}`]),
  ];
  if (mayRecover && !own.isBlank && own.index > 0 && (isLong || without.length !== 0)) {
    const command = ['ringshard cluster recover', ...silent].join(' ');
    parts.push(`if their data is gone for good, '${command}' at this node goes on with what it has`);
  }
  return parts.join('; ');
}

/** Returns an error if this node may not take over. `gone` lists the nodes whose data the operator declares lost. */
export function problemWithRecovery(known: Known, gone: readonly NodeId[]): string | undefined {
  const { id, status, own, logOf } = known;
  const { leader, membership } = status;
  if (leader !== '') return `ERR nothing is to be recovered: node ${leader} leads`;
  if (own.isBlank || own.index === 0) return 'ERR this node has no data';
  const { all, silent } = absent(known);
  if (!all.includes(id)) return 'ERR this node does not vote';
  const stranger = gone.find((node) => !isMember(membership, node));
  if (stranger !== undefined) return `ERR there is no node ${stranger}`;
  const there = gone.find((node) => logOf(node)?.isBlank === false);
  if (there !== undefined) return `ERR node ${there} is there, and has its data`;
  const unnamed = silent.find((node) => !gone.includes(node));
  if (unnamed !== undefined)
    return `ERR node ${unnamed} can't be reached: start it, or name it if its data is gone for good`;
  if (lacking(known) === undefined) return 'ERR most nodes have their data: they elect a leader by themselves';
  const better = all.find((node) => isNewer(logOf(node), own));
  return better === undefined ? undefined : `ERR node ${better} has newer data: recover that one`;
}

function isNewer(log: KnownLog | undefined, own: KnownLog): boolean {
  return log !== undefined && (log.term > own.term || (log.term === own.term && log.index > own.index));
}
