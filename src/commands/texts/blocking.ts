/** Constant replies of blocking commands. */

export const BLOCKING_TEXTS = {} as const;
