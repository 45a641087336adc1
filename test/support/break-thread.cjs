/**
 * Preloaded into a server. Once the file BREAK_FILE exists, the first call of a few common built-in functions whose stack
 * has the text BREAK_IN throws, as a mistake in the caller would.
 */
const { existsSync, rmSync } = require('node:fs');

const { BREAK_FILE, BREAK_IN } = process.env;

for (const [owner, name] of [
  [Atomics, 'load'],
  [Math, 'min'],
  [MessagePort.prototype, 'postMessage'],
]) {
  const original = owner[name];
  owner[name] = function (...args) {
    const error = existsSync(BREAK_FILE) ? new TypeError('broken on purpose') : undefined;
    // `lowerPriority` ignores every error.
    if (!error?.stack.includes(BREAK_IN) || error.stack.includes('lowerPriority')) return original.apply(this, args);
    rmSync(BREAK_FILE);
    throw error;
  };
}
