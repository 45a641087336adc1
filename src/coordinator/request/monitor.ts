/** MONITOR, and what the router does for monitors (clients/monitor/monitors.ts). */

import { type Answer, type CommandContext, type Handlers, NO_REPLY } from '../../acceptor/clients/handler.js';
import { WORDS_MAX } from '../../acceptor/clients/monitor/lines.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import { spelledNames } from '../../config/commands/spelling.js';
import type { Command } from '../../config/commands/table.js';
import { Failure, OK } from '../../rings/messages/value.js';
import { redact } from './redact.js';

/** SELECT's line shows the new database, a monitor does not see its own RESET, and EXEC follows its commands. */
export const SHOWN_AFTERWARDS: ReadonlySet<string> = new Set(['select', 'reset', 'exec']);

function monitor({ server, client }: CommandContext<ClientParts>): Answer {
  if (client.isMonitor) return NO_REPLY;
  server.monitors.set(client, true);
  return OK;
}

/** A monitor may not use data, as in Redis, which counts it as a replica. */
export function refusalToMonitor({ flags }: Command): Failure | undefined {
  const usesData = flags.has('readonly') || flags.has('write');
  return usesData ? new Failure("ERR Replica can't interact with the keyspace") : undefined;
}

export function showToMonitors(context: CommandContext<ClientParts>): void {
  const { server, connection, command, frame } = context;
  if (!server.monitors.isActive) return;
  if (frame !== undefined) {
    server.monitors.showFrame(connection, frame);
    return;
  }
  const args = redact(context, WORDS_MAX);
  const words = [...spelledNames(command, context), ...args];
  server.monitors.showCommand(connection, command, words, context.args.length - args.length);
}

export const MONITOR_HANDLERS: Handlers<ClientParts> = { monitor };
