/** SENTINEL, which the nodes of a cluster answer about themselves. */
import type { CommandFlag, CommandSpec, SubcommandSpec } from '../spec.js';
import { ADMIN, container, help } from './subcommands.js';

const since = '2.8.4';
/** Applications need these to connect, so they are not for administrators only. */
const DISCOVERY: readonly CommandFlag[] = ['noscript', 'loading', 'stale'];

export const REFUSED_SENTINEL_COMMANDS: readonly string[] = [
  ...['config', 'debug', 'flushconfig', 'info-cache', 'is-master-down-by-addr', 'monitor', 'pending-scripts'],
  ...['remove', 'reset', 'set', 'simulate-failure'],
];

function subcommand(name: string, arity: number, summary: string, flags = DISCOVERY): SubcommandSpec {
  const syntax = { 2: {}, 3: { syntax: 'master-name' } }[arity] ?? { syntax: '[argument...]' };
  return { name, arity, since, summary, complexity: 'O(N), N being the number of nodes', flags, ...syntax };
}

const SUBCOMMANDS: readonly SubcommandSpec[] = [
  subcommand('ckquorum', 3, 'Checks that enough voters are connected to elect a leader.'),
  subcommand('failover', 3, 'Transfers leadership to another node.', ADMIN),
  subcommand('get-master-addr-by-name', 3, "Returns the leader's address."),
  help('6.2.0'),
  subcommand('master', 3, 'Describes the leader.'),
  subcommand('masters', 2, 'Describes the leader, as a list of one.'),
  subcommand('myid', 2, 'Returns the id of this node.'),
  subcommand('replicas', 3, 'Describes the nodes that do not lead.'),
  subcommand('sentinels', 3, 'Describes the other nodes.'),
  subcommand('slaves', 3, 'The old name of SENTINEL REPLICAS.'),
  ...REFUSED_SENTINEL_COMMANDS.map((name) => subcommand(name, -2, 'Refused: the nodes elect their leader.', ADMIN)),
];

export const SENTINEL: CommandSpec = container(
  'sentinel',
  'cluster',
  since,
  'the leader, for Sentinel clients',
  SUBCOMMANDS.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
);
