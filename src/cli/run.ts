/**
 * Dispatches the command line to the server (serve.ts) or a tool, loading only the code that is needed. Exit codes: 0
 * success, 1 runtime error, 2 usage error; `run`, `load`, `cluster` and `script` have more.
 */
import { enableCompileCache } from 'node:module';
import { exactArguments } from '../config/text/exact-words.js';
import { BUILD } from '../version.js';
import { argumentsOf } from './command-arguments.js';
import { EXIT_USAGE, fail } from './fail.js';
import { onNpmGone } from './npm-start.js';
import { ignoreStraySignals } from './shared/signals.js';

/** The subcommands other than `serve` and `cache`. */
const TOOLS: Readonly<Record<string, (args: readonly string[]) => Promise<number>>> = {
  run: async (args) => (await import('./run-with-server/main.js')).runWithServer(args),
  load: async (args) => (await import('./load/main.js')).runLoad(args),
  cluster: async (args) => (await import('./cluster/main.js')).runCluster(args),
  import: async (args) => (await import('./transfer/main.js')).runTransfer('import', args),
  export: async (args) => (await import('./transfer/main.js')).runTransfer('export', args),
  backup: async (args) => (await import('./transfer/main.js')).runTransfer('backup', args),
  restore: async (args) => (await import('./transfer/main.js')).runTransfer('restore', args),
  script: async (args) => (await import('./run-script/main.js')).runScript(args),
  log: async (args) => (await import('./log/main.js')).runLog(args),
};

export async function run(given: readonly string[]): Promise<void> {
  ignoreStraySignals();
  enableCompileCache();
  const args = exactArguments(given);
  for (const [name, runTool] of Object.entries(TOOLS)) {
    const rest = argumentsOf(name, args);
    if (rest === undefined) continue;
    // The title replaces the arguments in the process list, where every user could read a password.
    process.title = `ringshard ${name}`;
    onNpmGone(() => process.kill(process.pid, 'SIGTERM'));
    process.exitCode = await runTool(rest);
    return;
  }
  const { parseCommandLine } = await import('./parse-command-line.js');
  const line = parseCommandLine(args);
  if (line.kind === 'serve') {
    const { serve } = await import('./serve.js');
    await serve(line);
    return;
  }
  const answer = line.kind === 'error' ? line : (await import('./program.js')).explain(line.args);
  if (answer.kind === 'help') process.stdout.write(answer.text);
  else if (answer.kind === 'version') process.stdout.write(`ringshard ${BUILD}\n`);
  else fail(answer.message, EXIT_USAGE);
}
