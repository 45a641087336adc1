/**
 * In the options of `net.connect`, this key says that the connection is a Redis client's. Its value, if any, opens a
 * socket to an embedded server. Nothing reads it unless testing/redirect.ts is installed.
 */
export const OPEN_SOCKET: unique symbol = Symbol.for('ringshard.connect');
