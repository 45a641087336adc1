/** The first four bytes of a HyperLogLog, "HYLL". Compiled by `tsc` and by `asc`. */
export const HLL_MAGIC: u32 = 0x4c4c5948;
