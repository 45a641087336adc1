/** Runs a benchmark as a program. Exits with 1 if a measurement failed, and with 2 on a usage error. */
import { CommanderError } from 'commander';
import type { CommandLine } from './options.js';

/** Prints errors without a stack trace, since the usual cause is a server that failed to start. */
export async function runBenchmark<Options>(
  { name, read }: CommandLine<Options>,
  measure: (options: Options) => Promise<void>,
  args: readonly string[] = process.argv.slice(2),
): Promise<void> {
  let options: Options;
  try {
    options = read(args);
  } catch (error) {
    process.exitCode = reportFailure(name, error as Error);
    return;
  }
  try {
    await measure(options);
  } catch (error) {
    // Exit explicitly: running servers would keep the process alive.
    process.exit(reportFailure(name, error as Error));
  }
}

/** Returns the exit code. */
function reportFailure(name: string, error: Error): number {
  if (!(error instanceof CommanderError)) {
    printProgress(`${name}: ${error.message}\n`);
    return 1;
  }
  // Help was asked for, and has been shown.
  if (error.exitCode === 0) return 0;
  // commander puts its suggestion on a second line.
  printProgress(`${name}: ${error.message.replace(/^error: /, '').replace('\n', ' ')}; see --help\n`);
  return 2;
}

/** Writes to stderr, because stdout is for results. */
export function printProgress(text: string): void {
  process.stderr.write(text);
}

/** Runs one measurement. An error is recorded in `failures` and does not stop the benchmark. */
export async function attempt(failures: string[], what: string, measure: () => Promise<void>): Promise<void> {
  try {
    await measure();
  } catch (error) {
    const failure = `${what}: ${(error as Error).message}`;
    failures.push(failure);
    printProgress(`\n  FAILED ${failure}\n`);
  }
}
