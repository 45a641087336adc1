/**
 * `ringshard run` runs a command beside a server of its own. The exit code is the command's, or else: 1 the server could
 * not start or save, 2 usage error, 126 the command cannot be run, 127 it was not found.
 */
import { mkdirSync } from 'node:fs';
import { ConfigError } from '../../config/index.js';
import { createServer, type EmbeddedServer } from '../../library/embed/create-server.js';
import { replacementNotice, variablesOf, withoutKept } from '../../library/embed/variables.js';
import { EXIT_RUNTIME, EXIT_USAGE } from '../fail.js';
import { parseRunArguments, type RunArguments, SAVE_SECONDS } from './arguments.js';
import { runChild } from './child.js';

const EXIT_CANNOT_RUN = 126;
const EXIT_NOT_FOUND = 127;

const HELP = `Usage: ringshard run [options] -- <command> [arguments...]

Start a server on free ports of 127.0.0.1, run the command with REDIS_URL and Upstash's variables set, and stop the
server when the command ends. The command gets the signals, and gives the exit code. Inherited variables that
lead to a Redis server are replaced, unless RINGSHARD_KEEP lists them.

Options:
  --dir <path>        keep the data there: it is saved every ${SAVE_SECONDS} seconds and at the end (default: keep nothing)
  --<option> <value>  any other option of the server; see: ringshard serve --help
  -h, --help          show this
`;

/** `args` are the arguments after `run`. Resolves to the exit code. */
export async function runWithServer(args: readonly string[]): Promise<number> {
  try {
    const parsed = parseRunArguments(args);
    if (parsed !== 'help') return await run(parsed);
    process.stdout.write(HELP);
    return 0;
  } catch (error) {
    complain((error as Error).message);
    return error instanceof ConfigError ? EXIT_USAGE : EXIT_RUNTIME;
  }
}

async function run({ options, command }: RunArguments): Promise<number> {
  if (options.dir !== undefined) mkdirSync(options.dir, { recursive: true });
  const server = await createServer({
    loglevel: 'warning',
    upstashPort: 'any',
    ...options,
    // Standard output belongs to the command.
    ...(options.logfile === undefined && { onLog: (line: string) => process.stderr.write(line) }),
    onEnd: (_, reason = 'a client sent SHUTDOWN') => complain(`the server has stopped: ${reason}`),
  });
  const variables = withoutKept(variablesOf(server, process.env, options.requirepass), process.env);
  const notice = replacementNotice(variables, process.env);
  if (notice !== undefined) complain(notice);
  const code = await runChild(command, variables).catch((error: NodeJS.ErrnoException) => {
    const isMissing = error.code === 'ENOENT';
    const reason = error.code === 'EACCES' ? 'permission denied' : error.message;
    complain(`can't run '${command[0]}': ${isMissing ? 'command not found' : reason}`);
    return isMissing ? EXIT_NOT_FOUND : EXIT_CANNOT_RUN;
  });
  const isSaved = await close(server);
  return code === 0 && !isSaved ? EXIT_RUNTIME : code;
}

/** Resolves to false if the last save has failed. */
function close(server: EmbeddedServer): Promise<boolean> {
  return server.close().then(
    () => true,
    (error: Error) => {
      complain(error.message);
      return false;
    },
  );
}

function complain(message: string): void {
  process.stderr.write(`ringshard run: ${message}\n`);
}
