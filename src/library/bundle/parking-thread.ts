/**
 * Threads for Bun, where `terminate` does not stop a thread that waits in a loop, and some builds crash when any thread
 * ends. So a thread parks instead: it blocks for ever, and its Worker emits 'exit'. Its memory is not freed.
 */
import { setEnvironmentData, Worker, type WorkerOptions } from 'node:worker_threads';

/** The shared buffer has four words, and then the text of an uncaught error. */
const [IS_ASKED, IS_PARKED, EXIT_CODE, ERROR_BYTES] = [0, 1, 2, 3];
const ERROR_AT = 16;
const BUFFER_BYTES = 4096;
const BUFFER_KEY = 'ringshard:parking';

/** Runs first in the thread. It is text, because a user's bundler may rewrite a function. */
const PRELUDE = `{
  const buffer = process.getBuiltinModule('node:worker_threads').getEnvironmentData('${BUFFER_KEY}');
  const words = new Int32Array(buffer);
  const { wait } = Atomics;
  const park = (code = 0) => {
    words[${EXIT_CODE}] = code;
    Atomics.store(words, ${IS_PARKED}, 1);
    Atomics.notify(words, ${IS_PARKED});
    for (;;) wait(words, ${IS_PARKED}, 1);
  };
  const fail = (error) => {
    words[${ERROR_BYTES}] = Buffer.from(buffer, ${ERROR_AT}).write(String(error?.stack ?? error));
    park(1);
  };
  process.exit = park;
  // An idle thread of Piscina must wait in its event loop.
  process.env = { ...process.env, PISCINA_DISABLE_ATOMICS: '1' };
  process.on('uncaughtException', fail).on('unhandledRejection', fail);
  // An exception leads back to the event loop, and closes files on the way.
  Atomics.wait = (array, index, value, ms) => {
    if (Atomics.load(words, ${IS_ASKED}) !== 0) throw new Error('the thread is ending');
    return wait(array, index, value, ms);
  };
  Promise.resolve(Atomics.waitAsync(words, ${IS_ASKED}, 0).value).then(() => park(1));
  setInterval(() => {}, 2 ** 30);
}`;

export function startParkingThread(text: string, options: WorkerOptions): Worker {
  const buffer = new SharedArrayBuffer(BUFFER_BYTES);
  const words = new Int32Array(buffer);
  setEnvironmentData(BUFFER_KEY, buffer);
  // Bun would read the text as TypeScript, and drop each call of a function named `declare`.
  const worker = new Worker(`${PRELUDE}(0, eval)(${JSON.stringify(text)})`, { ...options, eval: true });
  const parked = Promise.resolve(Atomics.waitAsync(words, IS_PARKED, 0).value).then(async () => {
    // The thread's last messages come first.
    await new Promise((resolve) => setImmediate(resolve));
    worker.unref();
    worker.ref = () => {};
    const error = Buffer.from(buffer, ERROR_AT, words[ERROR_BYTES]).toString();
    if (error !== '' && words[IS_ASKED] === 0) worker.emit('error', new Error(error));
    const code = words[EXIT_CODE] as number;
    worker.emit('exit', code);
    return code;
  });
  worker.terminate = () => {
    worker.removeAllListeners('message').ref();
    Atomics.store(words, IS_ASKED, 1);
    Atomics.notify(words, IS_ASKED);
    return parked;
  };
  return worker;
}
