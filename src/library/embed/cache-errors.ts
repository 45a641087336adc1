/** Tells a cache that is unavailable from a call that is wrong. Clients differ in their classes of errors, not in the texts. */

/** Thrown for a wrong argument that shows only when a command is sent. */
export class Mistake extends TypeError {}

export const messageOf = (error: unknown): string => String((error as Error | undefined)?.message ?? error);

/** The server's text, before which a wrapper of the client may have put its own. Empty for codes such as ECONNRESET. */
export const replyOf = (error: unknown): string => /(?<=^|: )(ERR|(?!E)[A-Z]{3,}) .*/.exec(messageOf(error))?.[0] ?? '';

/** Whether the server has sent the error, and not the client. */
export const isReply = (error: unknown): boolean => replyOf(error) !== '';

/** Whether the same command would fail on a healthy server too. */
export function isMistake(error: unknown): boolean {
  return error instanceof Mistake || /^(WRONGTYPE|ERR (?!shard \d|max number of clients))/.test(replyOf(error));
}
