/** ringshard's own GROUP: how operators and nodes talk about a partitioned cluster. */
import { keyAt } from '../key-spec.js';
import type { CommandFlag, CommandSpec, SubcommandSpec } from '../spec.js';
import { ADMIN, container, help } from './subcommands.js';

/** The Redis version that ringshard emulates. */
const since = '7.2.0';
/** These need the group's current state, so they are refused while the node loads. */
const LOADED: readonly CommandFlag[] = ['admin', 'noscript', 'stale'];

function subcommand(name: string, arity: number, syntax: string, summary: string, flags = LOADED): SubcommandSpec {
  return { name, arity, since, summary, complexity: 'O(1)', flags, ...(syntax === '' ? {} : { syntax }) };
}

// biome-ignore format: a table
export const GROUP: CommandSpec = container('group', 'cluster', since, 'the groups of a partitioned cluster', [
  subcommand('accept', 5, 'source move:integer time:integer', 'Between nodes: takes over the bins of a move.'),
  subcommand('answered', 4, 'connection:integer exchange:integer', "Between nodes: tells whether a client's requests have been answered.", ADMIN),
  subcommand('await', 3, 'milliseconds:integer', "Between nodes: waits for a write to this connection's watched key.", ADMIN),
  subcommand('cancel', 3, 'move:integer', "Cancels this group's outgoing move, unless it is being handed over."),
  subcommand('census', 4, 'topic question', "Between nodes: counts or lists this group's subscriptions.", ADMIN),
  {
    ...subcommand('change', -4, 'key guard [argument...]', 'Between nodes: a conditional write for HTTP.', ['write', ...LOADED]),
    keys: [keyAt(2, 'RW', 'access', 'update')],
  },
  subcommand('drain', -3, 'node [how: UNDO | REPLACE | FORCE]', 'Makes the cluster do without a node, or keep it after all. With REPLACE, a new node is awaited. FORCE allows too few zones.'),
  subcommand('enter', 3, 'group', "Hands this connection over to this node's guest of a group.", ADMIN),
  subcommand('events', 4, 'group classes:integer', "Between nodes: waits for this group's next key events."),
  subcommand('fence', -3, 'group...', 'Between nodes without disks: ends all moves from and to lost groups.'),
  subcommand('forget', -3, 'group [how: HERE | CHECK]', "Gives up a lost group and its keys. With HERE, this node's group takes its bins. CHECK only fails if this node reaches the group."),
  subcommand('gossip', -3, 'digest [map] [ages]', 'Between nodes: exchanges maps and reports.', ADMIN),
  help(since),
  subcommand('import', -6, 'source move:integer epoch:integer bin:integer...', 'Between nodes: prepares to receive bins.'),
  {
    ...subcommand('inspect', -4, 'key reads [word...]', 'Between nodes: reads a key for HTTP.'),
    keys: [keyAt(2, 'RO', 'access')],
  },
  subcommand('invalidate', -6, 'bins earlier command tag...', 'Between nodes: invalidates tags in some bins, wherever they are now.'),
  subcommand('join', 3, 'request', 'Between nodes: asks for a place in the cluster.', ADMIN),
  subcommand('link', -3, 'cluster [setting...]', 'Between nodes: marks this connection as a link.', ADMIN),
  subcommand('load', 5, 'token:integer chunk AHEAD', 'Between nodes: stores keys of a move.'),
  subcommand('lock', 7, 'node shared:integer priority:integer milliseconds:integer locks', 'Between nodes: locks slots for a split transaction or script.'),
  subcommand('meet', 3, 'address', 'Makes this empty cluster a group of the partitioned cluster at host:port.'),
  subcommand('move', -4, 'target bin:integer...', "Starts to move bins from this leader's group to another."),
  subcommand('origin', 3, 'origin', 'Between nodes: compares the ages of their clusters.', ADMIN),
  subcommand('part', -4, 'database:integer command [argument...]', "Between nodes: runs this group's part of a command on all keys."),
  subcommand('publish', 3, 'messages', "Between nodes: publishes another group's messages in this one.", ADMIN),
  subcommand('quiet', -4, 'milliseconds:integer name...', 'Between nodes: an MGET, unless a split unit has written its slots lately.', ADMIN),
  subcommand('refuse', 4, 'source move:integer', 'Between nodes: ends a move unless it was accepted.'),
  subcommand('roster', 3, 'report', 'Between nodes without disks: exchanges reports, leases and votes.', ADMIN),
  subcommand('search', -7, 'bins round digest command argument...', "Between nodes: runs this group's part of a search."),
  subcommand('spread', 3, 'replicas', 'Makes this cluster the first group of a partitioned one.'),
  subcommand('status', 2, '', 'Describes the groups, their bins and moves as JSON.', ADMIN),
  subcommand('unlink', -3, 'ticket [group] [node]', 'Between nodes: closes a link, and waits until its requests have ended.', ADMIN),
  subcommand('unlock', 2, '', "Between nodes: releases this connection's slot locks. It has no reply.", ADMIN),
]);
