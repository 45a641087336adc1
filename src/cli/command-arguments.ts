/** Recognises the subcommand on a command line without loading its code. */

/** The names of all commands. Any other first word is a config file. */
export const COMMANDS: readonly string[] = [
  'serve',
  'cache',
  'run',
  'load',
  'cluster',
  'import',
  'export',
  'backup',
  'restore',
  'script',
  'log',
  'help',
];

/** The arguments for `command`, or undefined if the command line names a different one. */
export function argumentsOf(command: string, args: readonly string[]): readonly string[] | undefined {
  if (args[0] === command) return args.slice(1);
  return args[0] === 'help' && args[1] === command ? [...args.slice(2), '--help'] : undefined;
}
