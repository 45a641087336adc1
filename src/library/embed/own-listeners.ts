/**
 * The ports and socket paths on which this thread has listened, each with whether it still does. A test means to connect
 * to those, so testing/redirect.ts leaves them alone.
 */
export const ownListeners: Map<number | string, () => boolean> = new Map();
