/** Preloaded into every thread of the server. Blocks the file writes of worker threads until SIGUSR2. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';

if (isMainThread) setEnvironmentData('disk', new SharedArrayBuffer(4));
const released = new Int32Array(getEnvironmentData('disk'));

if (isMainThread) {
  process.on('SIGUSR2', () => {
    Atomics.store(released, 0, 1);
    Atomics.notify(released, 0);
  });
} else {
  const { writeSync } = fs;
  fs.writeSync = (file, ...rest) => {
    if (fs.fstatSync(file).isFile()) Atomics.wait(released, 0, 0);
    return writeSync(file, ...rest);
  };
  syncBuiltinESMExports();
}
