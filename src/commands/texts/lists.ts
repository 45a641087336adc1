/** Constant replies of list commands and SORT. */

export const LIST_TEXTS = {} as const;
