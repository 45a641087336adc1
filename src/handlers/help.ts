/** The HELP subcommand of every container command, generated from the command table. */
import { commandHelp } from '../commands/replies/command-docs.js';
import { type Command, PUBLIC_COMMANDS } from '../commands/table.js';
import type { Handler, Handlers } from '../clients/handler.js';

function helpOf(command: Command): Handler {
  return () => commandHelp(command);
}

export const HELP_HANDLERS: Handlers = Object.fromEntries(
  PUBLIC_COMMANDS.filter(({ subcommands }) => subcommands.has('help')).map((command) => [
    `${command.name}|help`,
    helpOf(command),
  ]),
);
