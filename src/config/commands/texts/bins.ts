/** The engine's replies in a partitioned cluster (engine/bins). */

const ELSEWHERE = 'is in another group, or is moving to one';
const SORT_DENIED = (option: string): string =>
  `-ERR ${option} option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots.\r\n`;

export const BIN_TEXTS = {
  NOT_OWNED: `-TRYAGAIN a key of the command ${ELSEWHERE}\r\n`,
  NOT_OWNED_IN_SCRIPT: `-ERR Script attempted to access a key that ${ELSEWHERE}\r\n`,
  FLUSH_WHILE_SEALED: '-TRYAGAIN some of the keys are being handed over to another group\r\n',

  MOVE_ACROSS_BINS: '-ERR MOVE is not allowed in cluster mode: databases may be in different groups\r\n',
  COPY_ACROSS_BINS:
    '-ERR Copying to another database is not allowed in cluster mode: databases may be in different groups\r\n',
  SWAP_ACROSS_BINS: '-ERR SWAPDB is not allowed in cluster mode: databases may be in different groups\r\n',
  SORT_BY_ACROSS_BINS: SORT_DENIED('BY'),
  SORT_GET_ACROSS_BINS: SORT_DENIED('GET'),

  EXPORT_LOST: '-ERR the export has ended: its keys were flushed or reloaded, or memory is full\r\n',
  IMPORT_ENDED: '-ERR the import has ended, or its keys were flushed\r\n',
  IMPORT_INTERRUPTED: '-ERR a hash has expired or was evicted before all its fields had arrived\r\n',
  IMPORT_MALFORMED: '-ERR the chunk is malformed, or has a key that is not being imported\r\n',
} as const satisfies Readonly<Record<string, string>>;
