/** `--url` and `--password` of the commands that connect to a server. */
import { type Command, Option } from 'commander';

const DEFAULT_URL = 'redis://127.0.0.1:6379';

/** Defaults come from the environment. Both may be secret, so the help names the variables and not their values. */
export function addServerOptions(
  command: Command,
  about: string,
  { RINGSHARD_URL, RINGSHARD_PASSWORD }: Readonly<Record<string, string | undefined>>,
): Command {
  const url = new Option('--url <url>', about);
  const password = new Option('--password <password>', 'its password (also RINGSHARD_PASSWORD)');
  return command
    .addOption(url.default(RINGSHARD_URL ?? DEFAULT_URL, `RINGSHARD_URL or ${DEFAULT_URL}`))
    .addOption(password.default(RINGSHARD_PASSWORD, 'from that variable'));
}
