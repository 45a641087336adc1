/** Errors about memory with a log, which both the engine and the acceptor give. */

export const SOURCE_GREW = 'OOM command not allowed because a key has grown since its result was estimated. Try again.';
