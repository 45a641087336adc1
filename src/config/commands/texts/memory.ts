/** Errors about memory with a log, which both the engine and the acceptor give. */

export const SOURCE_GREW = 'OOM command not allowed because a key has grown since its result was estimated. Try again.';

const LACKS_DATA = 'this node has too little memory or too few shards for its data, and serves none of it';
export const TOO_SMALL: string = `MISCONF ${LACKS_DATA}`;

export const MEMORY_TEXTS = {
  SOURCE_GREW: `-${SOURCE_GREW}\r\n`,
  TOO_SMALL: `-${TOO_SMALL}\r\n`,
  TOO_SMALL_FOR_WRITE: `-UNKNOWNOUTCOME the write is in the log, but ${LACKS_DATA}\r\n`,
} as const;
