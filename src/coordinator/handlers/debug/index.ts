/** DEBUG: exposes server internals for tests. `enable-debug-command` controls which clients may use it. */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import { Failure, OK, Status } from '../../../rings/messages/value.js';
import { wrongArguments } from '../../request/arguments.js';
import { readBarrier } from '../../request/up-to-date.js';
import { type Parts, SUBCOMMANDS } from './subcommands.js';

const NOT_ALLOWED = new Failure(
  'ERR DEBUG command not allowed. If the enable-debug-command option is set to "local", you can run it from a local ' +
    'connection, otherwise you need to set this option in the configuration file, and then restart the server.',
);

function debug(context: CommandContext<Parts>): Answer | Promise<Answer> {
  const { server, client, words, args } = context;
  const allowed = server.config.current.enableDebugCommand;
  if (allowed !== 'yes' && !(allowed === 'local' && client.isLocal)) return NOT_ALLOWED;
  const [word = ''] = words;
  const rest = words.slice(1);
  const name = word.toLowerCase();
  if (name === 'help' && rest.length === 0) return help();
  const subcommand = SUBCOMMANDS.get(name);
  if (subcommand === undefined || rest.length < subcommand.minArgs || rest.length > subcommand.maxArgs) {
    return wrongArguments(context, args[0]);
  }
  const run = (): Answer | Promise<Answer> => {
    const answer = subcommand.run(context, rest, args.slice(1));
    return answer === undefined ? OK : answer;
  };
  // A transaction has waited already, and may hold the shards that the log needs to catch up.
  const barrier = subcommand.reads === true && !context.isQueued ? readBarrier(server, context.connection) : undefined;
  return barrier === undefined ? run() : barrier.then((error) => error ?? run());
}

function help(): Answer {
  const lines = ['DEBUG <subcommand> [<arg> [value] [opt] ...]. Subcommands are:'];
  for (const [name, { usage, about }] of SUBCOMMANDS)
    lines.push(`${name.toUpperCase()} ${usage}`.trimEnd(), `    ${about}`);
  return [...lines, 'HELP', '    Print this help.'].map((line) => new Status(line));
}

export const DEBUG_HANDLERS: Handlers<Parts> = { debug };
