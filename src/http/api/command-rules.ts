/**
 * Which commands are allowed over HTTP. Requests share connections, so none may block one or change its state. BLPOP
 * and its like are allowed, because the server's own clients get null instead of waiting (`Client.mayBlock`).
 */
import type { Word } from '../../acceptor/clients/in-process/request-writer.js';
import { type Command, commandByName, subcommandByName } from '../../config/commands/table.js';
import { Problem } from '../problem.js';

const KEYWORD_MAX = 128;

const CONNECTION_COMMANDS: ReadonlySet<string> = new Set([
  ...['auth', 'hello', 'select', 'quit', 'reset', 'asking', 'readonly', 'readwrite'],
  ...['multi', 'exec', 'discard', 'watch', 'unwatch', 'monitor', 'sync', 'psync', 'replconf', 'wait', 'waitaof'],
  ...['subscribe', 'unsubscribe', 'psubscribe', 'punsubscribe', 'ssubscribe', 'sunsubscribe'],
  ...[
    'client|reply',
    'client|setname',
    'client|setinfo',
    'client|tracking',
    'client|caching',
    'client|no-evict',
    'client|no-touch',
    'script|debug',
    'group|enter',
    'group|link',
  ],
]);

/** Commands that have side effects but neither the `write` nor the `admin` flag. */
const SIDE_EFFECTS: ReadonlySet<string> = new Set([
  ...['publish', 'spublish', 'memory|purge', 'eval', 'evalsha', 'fcall'],
  ...['script|load', 'script|flush', 'script|kill', 'function|kill'],
]);

/** The `admin` commands that only read. Any other counts as a change, so a new command is refused by default. */
const ADMIN_READS: ReadonlySet<string> = new Set([
  ...['hotkeys', 'bigkeys', 'client|list', 'config|get', 'module|list', 'slowlog|get', 'slowlog|len'],
  ...['hotkeys|count', 'hotkeys|get', 'commandlog|get', 'commandlog|len'],
  ...['latency|doctor', 'latency|graph', 'latency|histogram', 'latency|history', 'latency|latest'],
  ...['acl|dryrun', 'acl|getuser', 'acl|list', 'acl|users'],
  ...['cluster|count-failure-reports', 'cluster|replicas', 'cluster|slaves', 'raft|status'],
]);

function changesState({ name, flags }: Command, words: readonly Word[]): boolean {
  if (name === 'acl|log') return keywordOf(words[2]) === 'reset';
  return flags.has('write') || SIDE_EFFECTS.has(name) || (flags.has('admin') && !ADMIN_READS.has(name));
}

/** The word in lower case; '' if it is too long for a keyword. */
export function keywordOf(word: Word = ''): string {
  const text = ArrayBuffer.isView(word) ? word : String(word);
  if (text.length > KEYWORD_MAX) return '';
  return (typeof text === 'string' ? text : Buffer.from(text).toString()).toLowerCase();
}

/**
 * Throws a Problem if the command is not allowed. `words` must be exactly the request that will run. Returns the command,
 * if it is known.
 */
export function checkCommand(words: readonly Word[], mayWrite: boolean): Command | undefined {
  const name = keywordOf(words[0]);
  const container = commandByName(name);
  const sub = container?.subcommands.size ? subcommandByName(container, keywordOf(words[1])) : undefined;
  const command = sub ?? container;
  const names = [name, ...(sub === undefined ? [] : [sub.name])];
  if (names.some((known) => CONNECTION_COMMANDS.has(known))) {
    throw new Problem(
      422,
      `${names.at(-1)?.replace('|', ' ')} is about a connection, and HTTP requests have none of their own`,
    );
  }
  // Shutdown waits for open requests, and this request would wait for the shutdown.
  if (name === 'shutdown') throw new Problem(422, 'a server is not ended over HTTP');
  if (!mayWrite && command !== undefined && changesState(command, words)) {
    throw new Problem(403, `${names.at(-1)?.replace('|', ' ')} changes something, and only reading is allowed here`);
  }
  return command;
}
