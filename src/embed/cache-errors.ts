/** Tells a cache that is unavailable from a call that is wrong. Clients differ in their classes of errors, not in the texts. */

/** Thrown for a wrong argument that shows only when a command is sent. */
export class Mistake extends TypeError {}

export const messageOf = (error: unknown): string => String((error as Error | undefined)?.message ?? error);

/** Whether the server has sent the error, and not the client. */
export const isReply = (error: unknown): boolean => /^[A-Z]{3,} /.test(messageOf(error));

/** Whether the same command would fail on a healthy server too. */
export function isMistake(error: unknown): boolean {
  return error instanceof Mistake || /^(WRONGTYPE|ERR (?!shard \d|max number of clients))/.test(messageOf(error));
}
