/** The options with which `npm run test:io-threads` gives all TCP connections of the tests' servers to an I/O thread. */
const NAMES = ['RINGSHARD_IO_THREADS', 'RINGSHARD_IO_THREADS_MIN_CLIENTS'];

/** For servers in their own process. Empty in an ordinary run. */
export const IO_THREAD_VARIABLES = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => NAMES.includes(name)),
);

/** The same for servers in the test's process. */
export const IO_THREAD_OPTIONS =
  process.env.RINGSHARD_IO_THREADS === undefined
    ? {}
    : { ioThreads: Number(process.env.RINGSHARD_IO_THREADS), ioThreadsMinClients: 0 };
