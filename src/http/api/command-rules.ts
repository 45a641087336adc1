/** Which commands are allowed over HTTP. Requests share connections, so none may block one or change its state. */
import { commandByName, subcommandByName } from '../../commands/table.js';
import { Problem } from '../problem.js';

const CONNECTION_COMMANDS: ReadonlySet<string> = new Set([
  ...['auth', 'hello', 'select', 'quit', 'reset', 'asking', 'readonly', 'readwrite'],
  ...['multi', 'exec', 'discard', 'watch', 'unwatch', 'monitor', 'sync', 'psync', 'wait', 'waitaof'],
  ...['subscribe', 'unsubscribe', 'psubscribe', 'punsubscribe', 'ssubscribe', 'sunsubscribe'],
  ...[
    'client|reply',
    'client|setname',
    'client|setinfo',
    'client|tracking',
    'client|caching',
    'client|no-evict',
    'client|no-touch',
  ],
]);

/** Commands that have side effects but no `write` flag. */
const SIDE_EFFECTS: ReadonlySet<string> = new Set([
  ...['debug', 'config|set', 'config|rewrite', 'config|resetstat', 'client|kill', 'client|pause'],
  ...['client|unblock', 'client|unpause', 'slowlog|reset', 'latency|reset', 'publish', 'spublish', 'acl|setuser'],
  ...[
    'acl|deluser',
    'acl|load',
    'acl|save',
    'memory|purge',
    'swapdb',
    'failover',
    'replicaof',
    'slaveof',
    'save',
    'bgsave',
    'raft|add',
    'raft|promote',
    'raft|recover',
    'raft|remove',
    'raft|transfer',
    'cluster|failover',
    'bgrewriteaof',
  ],
]);

/** Throws a Problem if the command is not allowed. */
export function checkCommand(words: readonly string[], mayWrite: boolean): void {
  const name = (words[0] as string).toLowerCase();
  const container = commandByName(name);
  const sub =
    container === undefined || words.length < 2
      ? undefined
      : subcommandByName(container, (words[1] as string).toLowerCase());
  const command = sub ?? container;
  const names = [name, ...(sub === undefined ? [] : [sub.name])];
  if (names.some((known) => CONNECTION_COMMANDS.has(known)) || command?.flags.has('blocking')) {
    throw new Problem(
      422,
      `${names.at(-1)?.replace('|', ' ')} is about a connection, and HTTP requests have none of their own`,
    );
  }
  // Shutdown waits for open requests, and this request would wait for the shutdown.
  if (name === 'shutdown') throw new Problem(422, 'a server is not ended over HTTP');
  if (mayWrite || command === undefined) return;
  if (names.some((known) => SIDE_EFFECTS.has(known)) || command.flags.has('write')) {
    throw new Problem(403, `${names.at(-1)?.replace('|', ' ')} changes something, and only reading is allowed here`);
  }
}
