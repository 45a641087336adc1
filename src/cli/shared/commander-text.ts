/** Turns errors from the commander package into one-line messages. */

/** Flags of redis-cli and of the server, mapped to their equivalents in the client subcommands. */
const FOREIGN_FLAGS: ReadonlyMap<string, string> = new Map([
  ...['-p', '--port', '--host', '-u', '--uri', '-s', '--server'].map(
    (flag) => [flag, '--url redis://host:port'] as const,
  ),
  ...['-a', '--pass', '--auth', '--requirepass'].map((flag) => [flag, '--password'] as const),
  ['--tls', '--url rediss://host:port'],
  ...['--tls-ca-cert-file', '--ca'].map((flag) => [flag, '--cacert'] as const),
  ['--tls-cert-file', '--cert'],
  ['--tls-key-file', '--key'],
]);

/** Commander's message, without its list of excess arguments, which may contain a password. */
export function bareText(message: string): string {
  return message.replace(/^error: /, '').replace(/^(too many arguments.*? but got \d+): .*/s, '$1.');
}

/** Joins commander's suggestion, which comes on a second line, or adds one of our own. */
export function commanderText({ message }: Error): string {
  const [line = '', more = ''] = bareText(message).split('\n');
  if (more.startsWith('(Did')) return `${line} ${more.replace('(Did', '(did')}`;
  const meant = FOREIGN_FLAGS.get(/^unknown option '(.*)'$/.exec(line)?.[1] ?? '');
  return meant === undefined ? line : `${line} (did you mean ${meant}?)`;
}
