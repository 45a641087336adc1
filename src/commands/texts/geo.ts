/** Constant replies of geo commands. */

export const GEO_TEXTS = {} as const;
