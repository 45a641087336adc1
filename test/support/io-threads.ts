/** The option with which `npm run test:io-threads` gives all TCP connections of the tests' servers to an I/O thread. */
const { RINGSHARD_IO_THREADS } = process.env;

/** For servers in their own process. Empty in an ordinary run. */
export const IO_THREAD_VARIABLES = RINGSHARD_IO_THREADS === undefined ? {} : { RINGSHARD_IO_THREADS };

/** The same for servers in the test's process. */
export const IO_THREAD_OPTIONS = RINGSHARD_IO_THREADS === undefined ? {} : { ioThreads: Number(RINGSHARD_IO_THREADS) };
