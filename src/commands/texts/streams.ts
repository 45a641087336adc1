/** Constant replies of stream commands. */

export const STREAM_TEXTS = {} as const;
