/** Constant replies of DUMP and RESTORE. */

const NO_TYPE = (what: string): string => `-ERR the payload is ${what}: that type does not exist here yet\r\n`;

export const PAYLOAD_TEXTS = {
  BUSY_KEY: '-BUSYKEY Target key name already exists.\r\n',
  INVALID_TTL: '-ERR Invalid TTL value, must be >= 0\r\n',
  INVALID_IDLETIME: '-ERR Invalid IDLETIME value, must be >= 0\r\n',
  INVALID_FREQ: '-ERR Invalid FREQ value, must be >= 0 and <= 255\r\n',
  WRONG_PAYLOAD: '-ERR DUMP payload version or checksum are wrong\r\n',
  DUPLICATE_ELEMENT: '-ERR it is damaged: a hash or set has an element twice\r\n',
  INCONSISTENT_STREAM: "-ERR it is damaged: a stream's IDs, counters or groups contradict each other\r\n",
  INCONSISTENT_MODULE: "-ERR it is damaged: a module's value is not valid\r\n",
  BAD_PAYLOAD: '-ERR Bad data format\r\n',
  DUMP_TOO_LARGE: '-ERR the value is too large for DUMP\r\n',
  NO_SETS: NO_TYPE('a set whose members expire'),
  NO_HASHES: NO_TYPE('a hash with a template or with nested hashes'),
  NEWER_TYPE: '-FEATURELEVEL the type of this value needs a higher feature level\r\n',
  NEWER_OPTION: '-FEATURELEVEL this option needs feature level 8: upgrade all nodes\r\n',
  NO_MODULES: NO_TYPE("a module's value"),
} as const;
