/** Constant replies of sorted set commands. */

export const SORTED_SET_TEXTS = {} as const;
