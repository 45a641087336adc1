/** Turns a client's command into a call on a register. */

import type { User } from '../../acceptor/acl/user.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { firstKey } from '../../config/commands/find-keys.js';
import { runsScript } from '../../config/commands/queueing.js';
import type { Command } from '../../config/commands/table.js';
import { ACCESS_READ, ACCESS_WRITE } from '../../engine/layout/rights.js';
import type { KeyRules } from '../../rings/messages/registers.js';
import { Failure } from '../../rings/messages/value.js';
import { NO_WRITES, UNDECLARED } from '../transactions/runner/flags.js';
import type { ScriptParts } from '../transactions/scripts/scripts.js';
import type { RegisterCall } from './leaderless.js';

/** Limits of a request. It is copied in one step, here and on the consensus thread. */
export const ARGUMENTS_MAX = 16 * 1024;
export const REQUEST_BYTES_MAX: number = 1024 ** 2;

const ACCESSES = [0, ACCESS_READ, ACCESS_WRITE, ACCESS_READ | ACCESS_WRITE];

/** `args` have one byte per character, and have passed the checks of handlers/leaderless.ts. */
export function callOf(
  server: RequestParts & ScriptParts,
  connection: Connection,
  command: Command,
  args: readonly string[],
): RegisterCall | Failure {
  const key = firstKey(command, args);
  const protocol = server.acceptor.records.protocol(connection);
  const isRead = command.flags.has('readonly');
  if (!runsScript(command)) {
    const names = command.container === undefined ? [command.name] : command.name.split('|');
    return { key, protocol, isRead, args: names.concat(args) };
  }
  const script = server.scripts.findScript(args[0] as string, command.name.startsWith('evalsha'));
  if (script instanceof Failure) return script;
  const onlyReads = isRead || (script.flags & (NO_WRITES | UNDECLARED)) === NO_WRITES;
  return {
    key,
    protocol,
    isRead: onlyReads,
    args: [onlyReads ? 'eval_ro' : 'eval', script.code.source].concat(args.slice(1)),
    rules: rulesOf(connection.user, key as string),
    flags: script.flags,
  };
}

function rulesOf(user: User | undefined, key: string): KeyRules | undefined {
  if (user === undefined || user.isUnrestricted) return undefined;
  const selectors = user.selectors.map((selector) => ({
    commands: selector.commands.words,
    allows: ACCESSES.map((access) => selector.allowsKey(key, access)),
  }));
  return { user: user.name, selectors };
}

/** The text of an error reply, or undefined for any other reply. */
export function errorOf(reply: string): string | undefined {
  return reply[0] === '-' ? reply.slice(1, -2) : undefined;
}
