/** Writes the entries that preload.cjs lacks for the present bundle, and removes all others. */
const { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { setFlagsFromString } = require('node:v8');
const { Script } = require('node:vm');
const { BUNDLE, FOLDER, entryOf, isThread } = require('./preload.cjs');

/** The servers of another test run must not see half a file. */
function writeWhole(path, data) {
  writeFileSync(`${path}-${process.pid}`, data);
  renameSync(`${path}-${process.pid}`, path);
}

function sourceOf(file) {
  if (isThread(file)) return require(file);
  return `(function (exports, require, module, __filename, __dirname) {${readFileSync(file, 'utf8')}\n})`;
}

function write(filename) {
  const entry = entryOf(filename);
  if (existsSync(`${entry}.bin`)) return entry;
  const source = sourceOf(filename);
  // Every function is compiled, not only the outermost. V8 accepts code only if it was saved under the reader's flags.
  setFlagsFromString('--no-lazy');
  const script = new Script(source, { filename });
  setFlagsFromString('--lazy');
  writeWhole(`${entry}.js`, source);
  writeWhole(`${entry}.bin`, script.createCachedData());
  return entry;
}

mkdirSync(FOLDER, { recursive: true });
const entries = readdirSync(BUNDLE)
  .filter((name) => name.endsWith('.js'))
  .map((name) => write(join(BUNDLE, name)));
for (const name of readdirSync(FOLDER)) {
  const path = join(FOLDER, name);
  if (!entries.some((entry) => path.startsWith(entry))) rmSync(path, { force: true });
}
