/** Preloaded into a server. On SIGUSR2, writes to stderr what the main thread has loaded and started so far. */
const { statSync } = require('node:fs');
const { basename } = require('node:path');
const threads = require('node:worker_threads');

/** The size of each thread's source text. */
const threadBytes = [];
threads.Worker = class extends threads.Worker {
  constructor(source, options) {
    super(source, options);
    threadBytes.push(source.length);
  }
};

if (threads.isMainThread) {
  process.on('SIGUSR2', () => {
    const code = Object.keys(require.cache).filter((file) => !/^(thread-|engine\.js)/.test(basename(file)));
    const codeBytes = code.reduce((sum, file) => sum + statSync(file).size, 0);
    const builtins = process.moduleLoadList.map((entry) => entry.replace('NativeModule ', ''));
    process.stderr.write(`${JSON.stringify({ codeBytes, threadBytes, builtins })}\n`);
  });
}
