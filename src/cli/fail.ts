/** Exit codes and error output of the command line. */
export const EXIT_RUNTIME = 1;
/** Invalid arguments or configuration. */
export const EXIT_USAGE = 2;

export function fail(message: string, exitCode: number): void {
  process.stderr.write(`${message}\n`);
  process.exitCode = exitCode;
}
