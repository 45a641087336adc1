/**
 * Exits with a clear message if Node is too old, instead of a syntax error. Import it first, and the rest only with
 * `import()`: all static imports are parsed before any runs. For the same reason, this file imports nothing and must
 * parse on Node 12.
 */
const MIN_MAJOR = 20;
const MIN_MINOR = 19;

/** The error message for a version such as `18.1.0`, or undefined if it is supported. */
export function nodeComplaint(version: string): string | undefined {
  const parts = version.split('.');
  const major = Number(parts[0]);
  const minor = Number(parts[1]);
  if (major > MIN_MAJOR || (major === MIN_MAJOR && minor >= MIN_MINOR)) return undefined;
  return `ringshard needs Node.js ${MIN_MAJOR}.${MIN_MINOR} or newer, this is v${version}`;
}

const complaint = nodeComplaint(process.versions.node);
if (complaint !== undefined) {
  console.error(complaint);
  process.exit(1);
}
