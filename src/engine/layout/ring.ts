/**
 * Ring records begin with their size. This bit in the size denotes padding up to the end of the ring.
 *
 * Compiled by `tsc` and by `asc`.
 */
export const RING_PAD: u32 = 0x40000000;
