/** ACL: users and their permissions. */
import type { CommandFlag } from '../spec.js';
import { ADMIN, container, help } from './subcommands.js';

const O1 = 'O(1)';
const USERS = 'O(N), N being the number of users';
const RULES = 'O(N), N being the number of rules';
const NON_ADMIN: readonly CommandFlag[] = ['noscript', 'loading', 'stale'];
const ALL_NODES = ['request_policy:all_nodes', 'response_policy:all_succeeded'];

// biome-ignore format: a table
export const ACL = container('acl', 'server', '6.0.0', 'users and their rights', [
  {
    name: 'cat', arity: -2, since: '6.0.0', summary: 'Lists the categories of commands, or the commands of one.',
    complexity: O1, syntax: '[category]', flags: NON_ADMIN,
  },
  {
    name: 'deluser', arity: -3, since: '6.0.0', summary: 'Deletes users and closes their connections.',
    complexity: 'O(1) for each user, and O(N), N being the number of connections', syntax: 'username...',
    flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'dryrun', arity: -4, since: '7.0.0', summary: 'Says whether a user could run a command, without running it.',
    complexity: RULES, syntax: 'username command [arg...]', flags: ADMIN,
  },
  {
    name: 'genpass', arity: -2, since: '6.0.0', summary: 'Generates a secure random password.', complexity: O1,
    syntax: '[bits:integer]', flags: NON_ADMIN,
  },
  {
    name: 'getuser', arity: 3, since: '6.0.0', summary: 'Returns the rules of a user.', complexity: RULES,
    syntax: 'username', flags: ADMIN,
  },
  help('6.0.0'),
  {
    name: 'list', arity: 2, since: '6.0.0', summary: 'Returns the rules of all users.', complexity: USERS, flags: ADMIN,
  },
  {
    name: 'load', arity: 2, since: '6.0.0', summary: 'Reloads all users from the ACL file.', complexity: USERS,
    flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'log', arity: -2, since: '6.0.0', summary: 'Lists denied requests, newest first, or clears the list.',
    complexity: 'O(N), N being the number of entries', syntax: '[operation: count:integer | RESET]', flags: ADMIN,
  },
  {
    name: 'save', arity: 2, since: '6.0.0', summary: 'Writes all users into the ACL file.', complexity: USERS,
    flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'setuser', arity: -3, since: '6.0.0', summary: 'Creates a user or changes its rules.',
    complexity: RULES, syntax: 'username [rule...]', flags: ADMIN, tips: ALL_NODES,
  },
  {
    name: 'users', arity: 2, since: '6.0.0', summary: 'Returns the names of all users.', complexity: USERS,
    flags: ADMIN,
  },
  {
    name: 'whoami', arity: 2, since: '6.0.0', summary: 'Returns the user of this connection.', complexity: O1,
    flags: NON_ADMIN,
  },
]);
