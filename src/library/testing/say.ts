/** Prints what a test's author should know. It is loaded with redirect.ts, so test files in one process share it. */

const said = new Set<string>();
const STDERR = 2;

/** Neither `console` nor a process warning, since projects spy on those, or let them fail a test. */
export function sayOnce(line: string): void {
  if (said.has(line)) return;
  said.add(line);
  try {
    process.getBuiltinModule('node:fs').writeSync(STDERR, `ringshard: ${line}\n`);
  } catch {
    // A pipe is full or closed.
    process.stderr.write(`ringshard: ${line}\n`, () => {});
  }
}
