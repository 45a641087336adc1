/** Layout of the first word of a page table entry (memory/pages.ts). Compiled by `tsc` and by `asc`. */
export const KIND_MASK: u32 = 15;
/** Bits 4 and up: for most kinds, the length of the run in pages. */
export const NUMBER_SHIFT: u32 = 4;
export const KIND_NONE: u32 = 0;
export const KIND_FREE: u32 = 1;
export const KIND_FREE_END: u32 = 2;
export const KIND_RUN: u32 = 3;
export const KIND_SLAB: u32 = 4;
