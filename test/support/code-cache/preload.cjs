/**
 * Lets dist/main.js and its threads load the bundle's compiled code, which takes a tenth off the CPU time of a start.
 * Node's own cache leaves out the threads. A file that has changed since
 * write.cjs ran loads as usual.
 */
const { existsSync, readFileSync, statSync } = require('node:fs');
const { basename, dirname, join } = require('node:path');
const { Script } = require('node:vm');
const { isMainThread } = require('node:worker_threads');

const ROOT = join(__dirname, '../../..');
const BUNDLE = join(ROOT, 'dist/lib');
const FOLDER = join(ROOT, '.cache/code', process.version);
const PROGRAMS = [join(ROOT, 'dist/main.js'), join(__dirname, '../checked-main.mjs')];

/** Such a file exports the source of a thread. */
const isThread = (file) => basename(file).startsWith('thread-');

/** Where a file's source (`.js`) and code (`.bin`) are. V8 itself would accept the code of any source of that length. */
const entryOf = (file) => join(FOLDER, `${basename(file)}-${statSync(file, { bigint: true }).ctimeNs}`);

function run(entry, filename) {
  const cachedData = readFileSync(`${entry}.bin`);
  return new Script(readFileSync(`${entry}.js`, 'utf8'), { filename, cachedData }).runInThisContext();
}

if (isMainThread && PROGRAMS.includes(process.argv[1])) {
  const load = require.extensions['.js'];
  require.extensions['.js'] = (module, file) => {
    const entry = dirname(file) === BUNDLE ? entryOf(file) : undefined;
    if (entry === undefined || !existsSync(`${entry}.bin`)) load(module, file);
    else if (isThread(file)) module.exports = `require(${JSON.stringify(__filename)}).run(${JSON.stringify(entry)})`;
    else run(entry, file).call(module.exports, module.exports, (name) => module.require(name), module, file, BUNDLE);
  };
}

module.exports = { BUNDLE, FOLDER, entryOf, isThread, run };
require('../debug.cjs');
