/** Constant replies of bitmap commands. */

export const BIT_TEXTS = {
  BIT_OFFSET: '-ERR bit offset is not an integer or out of range\r\n',
  BIT_VALUE: '-ERR bit is not an integer or out of range\r\n',
  BITPOS_BIT: '-ERR The bit argument must be 1 or 0.\r\n',
  BITOP_NOT: '-ERR BITOP NOT must be called with a single source key.\r\n',
  BITFIELD_TYPE:
    '-ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.\r\n',
  BITFIELD_OVERFLOW: '-ERR Invalid OVERFLOW type specified\r\n',
  BITFIELD_RO: '-ERR BITFIELD_RO only supports the GET subcommand\r\n',
  BITOP_DIFF: '-ERR BITOP DIFF must be called with at least two source keys.\r\n',
  BITOP_DIFF1: '-ERR BITOP DIFF1 must be called with at least two source keys.\r\n',
  BITOP_ANDOR: '-ERR BITOP ANDOR must be called with at least two source keys.\r\n',
} as const;
