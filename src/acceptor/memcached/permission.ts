/**
 * What users of memcached's protocols may do. Requests of the engine need the command that their entry names
 * (commands/memcached.ts); those of the acceptor need one of these.
 */
import { type Command, commandByFullName } from '../../commands/table.js';
import type { Connection } from '../connection/connection.js';
import type { MemcachedParts } from './parts.js';

function named(name: string): Command {
  const command = commandByFullName(name);
  if (command === undefined) throw new Error(`no command '${name}'`);
  return command;
}

export const FLUSH = named('flushdb');
export const STATS = named('info');
export const RESET_STATS = named('config|resetstat');
export const SET_LIMIT = named('config|set');
export const LIST_KEYS = named('keys');

/** Why a client may not do what needs that command; undefined: it may. */
export function refusalText(
  { server }: MemcachedParts,
  connection: Connection,
  command: Command,
  args: readonly Uint8Array[] = [],
): string | undefined {
  return server.access.refusal(connection, command, args)?.text.replace(/^(NOPERM|ERR) /, '');
}
