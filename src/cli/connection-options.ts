/** `--url` and `--password` of the commands that connect to a server. */
import { type Command, Option } from 'commander';
import { UsageError } from './shared/usage-error.js';

const DEFAULT_URL = 'redis://127.0.0.1:6379';
const TWO_SERVERS = 'two URLs are given for one server';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Defaults come from the environment. Both may be secret, so the help names the variables and not their values. */
export function addServerOptions(command: Command, about: string, environment: Environment): Command {
  const { RINGSHARD_URL } = environment;
  const url = new Option('--url <url>', about).argParser((given, earlier) => {
    if (command.getOptionValueSource('url') === 'cli' && given !== earlier) throw new UsageError(TWO_SERVERS);
    return given;
  });
  command.addOption(url.default(RINGSHARD_URL ?? DEFAULT_URL, `RINGSHARD_URL or ${DEFAULT_URL}`));
  return addPasswordOption(command, environment);
}

/** Gives the command's options the fields of `Passwords`. */
export function addPasswordOption(command: Command, { RINGSHARD_PASSWORD }: Environment): Command {
  return command
    .option('--password <password>', 'the password, instead of the one in the URL or else RINGSHARD_PASSWORD')
    .setOptionValue('defaultPassword', RINGSHARD_PASSWORD);
}

/** The URL of a command that takes it as an argument or as `--url`. */
export function urlOf(command: Command, argument: string | undefined): string {
  const { url } = command.opts<{ url: string }>();
  if (argument === undefined) return url;
  if (command.getOptionValueSource('url') === 'cli' && url !== argument) throw new UsageError(TWO_SERVERS);
  return argument;
}
