/**
 * Exits with a clear message if Node is too old, instead of a syntax error. Import it first, and the rest only with
 * `import()`: all static imports are parsed before any runs. For the same reason, this file must parse on
 * Node 12.
 */
import { nodeComplaint } from '../base/system/node-version.js';

const complaint = nodeComplaint(process.versions);
if (complaint !== undefined) {
  console.error(complaint);
  process.exit(1);
}
