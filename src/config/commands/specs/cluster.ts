/** CLUSTER, the connection commands of cluster clients, and ringshard's own RAFT. */
import type { CommandSpec, SubcommandSpec } from '../spec.js';
import { ADMIN, ANY_TIME, container, help } from './subcommands.js';

const O1 = 'O(1)';
const NODES = 'O(N), N being the number of nodes';
const KEYS = 'O(N), N being the number of keys in database 0';
const NONDETERMINISTIC = ['nondeterministic_output'];
/** The `since` of ringshard's own commands: the Redis version that it emulates. */
const OWN = '7.2.0';

const NODE_ID = 'node-id';

/** A subcommand that does not apply to a Raft cluster. Its error reply names the alternative. */
function refused(name: string, since: string, arity: number, syntax?: string): SubcommandSpec {
  const summary = 'Refused: the cluster manages its slots and members in other ways.';
  return { name, arity, since, summary, complexity: O1, flags: ADMIN, ...(syntax === undefined ? {} : { syntax }) };
}

// biome-ignore format: a table
const SUBCOMMANDS: readonly SubcommandSpec[] = [
  refused('addslots', '3.0.0', -3, 'slot:integer...'),
  refused('addslotsrange', '7.0.0', -4, '(range: start-slot:integer end-slot:integer)...'),
  refused('bumpepoch', '3.0.0', 2),
  {
    name: 'count-failure-reports', arity: 3, since: '3.0.0', summary: 'Counts the failure reports for a node.',
    complexity: NODES, syntax: NODE_ID, flags: ADMIN, tips: NONDETERMINISTIC,
  },
  {
    name: 'countkeysinslot', arity: 3, since: '3.0.0', summary: 'Counts the keys of database 0 in a slot.',
    complexity: KEYS, syntax: 'slot:integer', flags: ['stale'],
  },
  refused('delslots', '3.0.0', -3, 'slot:integer...'),
  refused('delslotsrange', '7.0.0', -4, '(range: start-slot:integer end-slot:integer)...'),
  {
    name: 'failover', arity: -2, since: '3.0.0', summary: 'Makes this node the leader.', complexity: O1,
    syntax: '[options: FORCE | TAKEOVER]', flags: ADMIN,
  },
  refused('flushslots', '3.0.0', 2),
  refused('forget', '3.0.0', 3, NODE_ID),
  {
    name: 'getkeysinslot', arity: 4, since: '3.0.0', summary: 'Lists keys of database 0 in a slot.',
    complexity: KEYS, syntax: 'slot:integer count:integer', flags: ['stale'], tips: NONDETERMINISTIC,
  },
  help('5.0.0'),
  {
    name: 'info', arity: 2, since: '3.0.0', summary: 'Returns the state of the cluster.', complexity: O1,
    flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
  {
    name: 'keyslot', arity: 3, since: '3.0.0', summary: 'Returns the slot of a key.',
    complexity: 'O(N), N being the length of the key', syntax: 'key:string', flags: ANY_TIME,
  },
  {
    name: 'links', arity: 2, since: '7.0.0', summary: 'Lists the links to the other nodes.', complexity: NODES,
    flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
  refused('meet', '3.0.0', -4, 'ip port:integer [cluster-bus-port:integer]'),
  {
    name: 'migration', arity: -4, since: '8.4.0', summary: 'Starts, lists or cancels moves of slots to this group.',
    complexity: NODES, flags: ['admin', 'noscript', 'stale'],
    syntax: '(subcommand: IMPORT (range: start-slot:integer end-slot:integer)... | CANCEL (cancel: ID task-id | ALL) | STATUS (status: ID task-id | ALL))',
  },
  {
    name: 'myid', arity: 2, since: '3.0.0', summary: 'Returns the id of this node.', complexity: O1, flags: ANY_TIME,
  },
  {
    name: 'myshardid', arity: 2, since: '7.2.0', summary: 'Returns the id of the shard that this node belongs to.',
    complexity: O1, flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
  {
    name: 'nodes', arity: 2, since: '3.0.0', summary: 'Describes the nodes, one per line.', complexity: NODES,
    flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
  {
    name: 'replicas', arity: 3, since: '5.0.0', summary: 'Describes the replicas of a node.', complexity: NODES,
    syntax: NODE_ID, flags: ADMIN, tips: NONDETERMINISTIC,
  },
  refused('replicate', '3.0.0', 3, NODE_ID),
  refused('reset', '3.0.0', -2, '[reset-type: HARD | SOFT]'),
  refused('saveconfig', '3.0.0', 2),
  refused('set-config-epoch', '3.0.0', 3, 'config-epoch:integer'),
  refused('setslot', '3.0.0', -4,
    'slot:integer (subcommand: IMPORTING importing<node-id> | MIGRATING migrating<node-id> | NODE node<node-id> | STABLE)'),
  {
    name: 'shards', arity: 2, since: '7.0.0', summary: 'Describes the cluster shards and their nodes.',
    complexity: NODES, flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
  {
    name: 'slaves', arity: 3, since: '3.0.0', summary: 'The old name of CLUSTER REPLICAS.', complexity: NODES,
    syntax: NODE_ID, flags: ADMIN, tips: NONDETERMINISTIC,
  },
  {
    name: 'slot-stats', arity: -4, since: '8.2.0', summary: "Counts the keys in the slots of this node's group.",
    complexity: 'O(N), N being the number of slots', flags: ['noscript', 'stale'],
    tips: [...NONDETERMINISTIC, 'request_policy:all_shards'],
    syntax: '(filter: SLOTSRANGE (range: start-slot:integer end-slot:integer) | ORDERBY (orderby: metric [LIMIT limit:integer] [order: ASC | DESC]))',
  },
  {
    name: 'slots', arity: 2, since: '3.0.0', summary: 'Returns the mapping of slots to nodes.', complexity: NODES,
    flags: ANY_TIME, tips: NONDETERMINISTIC,
  },
];

// biome-ignore format: a table
const RAFT: readonly SubcommandSpec[] = [
  {
    name: 'add', arity: -4, since: OWN, summary: 'Adds a node as a learner; with VOTER it votes as soon as it has caught up.', complexity: O1,
    syntax: 'node address [VOTER]', flags: ADMIN,
  },
  help(OWN),
  {
    name: 'promote', arity: 3, since: OWN, summary: 'Makes a learner a voter, as soon as it has caught up.', complexity: O1,
    syntax: 'node', flags: ADMIN,
  },
  {
    name: 'quorum', arity: 3, since: OWN, summary: 'Sets how many voters must have a write before it is acknowledged.',
    complexity: O1, syntax: '(size: voters:integer | MAJORITY)', flags: ADMIN,
  },
  {
    name: 'recover', arity: -2, since: OWN, complexity: O1,
    summary: 'Continues from the data of this node after too many nodes for an election (those named and any running empty) have lost their data for good.',
    syntax: '[node...]', flags: ADMIN,
  },
  {
    name: 'remove', arity: 3, since: OWN, summary: 'Removes a node.', complexity: O1, syntax: 'node', flags: ADMIN,
  },
  {
    name: 'snapshot', arity: 2, since: OWN, summary: "Takes a snapshot of this node's data to compact the log.",
    complexity: 'O(N) where N is the number of keys, in the background', flags: ADMIN,
  },
  {
    name: 'status', arity: 2, since: OWN, summary: 'Describes the cluster, the log and the nodes as JSON.',
    complexity: NODES, flags: ADMIN, tips: NONDETERMINISTIC,
  },
  {
    name: 'transfer', arity: 3, since: OWN, summary: 'Transfers leadership to another node.', complexity: O1,
    syntax: 'node', flags: ADMIN,
  },
];

// biome-ignore format: a table
export const CLUSTER: readonly CommandSpec[] = [
  container('cluster', 'cluster', '3.0.0', 'the cluster', SUBCOMMANDS),
  container('raft', 'cluster', OWN, 'cluster membership and leadership', RAFT),
  {
    name: 'asking', arity: 1, group: 'cluster', since: '3.0.0',
    summary: 'Has no effect: this server never sends ASK redirections.', complexity: O1,
    flags: ['fast'], categories: ['connection'],
  },
  {
    name: 'readonly', arity: 1, group: 'cluster', since: '3.0.0',
    summary: 'Lets a follower answer reads from its own, possibly stale, data.', complexity: O1,
    flags: ['loading', 'stale', 'fast'], categories: ['connection'],
  },
  {
    name: 'readwrite', arity: 1, group: 'cluster', since: '3.0.0',
    summary: 'Turns READONLY off.', complexity: O1,
    flags: ['loading', 'stale', 'fast'], categories: ['connection'],
  },
];
