/** Tells a cache that is unavailable from a call that is wrong. Clients differ in their classes of errors, not in the texts. */

/** Thrown for a wrong argument that shows only when a command is sent. */
export class Mistake extends TypeError {}

export const messageOf = (error: unknown): string => String((error as Error | undefined)?.message ?? error);

/** The server's text, before which a wrapper of the client may have put its own. Empty for codes such as ECONNRESET. */
export const replyOf = (error: unknown): string => /(?<=^|: )(ERR|(?!E)[A-Z]{3,}) .*/.exec(messageOf(error))?.[0] ?? '';

/** Whether the server has sent the error, and not the client. */
export const isReply = (error: unknown): boolean => replyOf(error) !== '';

const UNAVAILABLE = /^(UNKNOWNOUTCOME|CLUSTERDOWN|TRYAGAIN|LOADING|MASTERDOWN|READONLY) /;

/** Whether a server that is in service has declined the command, which has then changed nothing. */
export const isRefusal = (error: unknown): boolean => isReply(error) && !UNAVAILABLE.test(replyOf(error));

/** How the errors about a call's arguments begin. Any other `ERR` may come from a proxy, a failed shard or a test. */
const MISTAKES = [
  'a server may have at most',
  'a tag can have at most',
  'each tag must have been named',
  'invalid expire time',
  'Protocol error',
  'search indexes exist only',
  'string exceeds',
  'syntax error',
  'The ID specified in XADD',
  'the period must be',
  'too many tags',
  'unknown command',
  'value is not an integer',
  'wrong number of arguments',
];
const MISTAKE = new RegExp(`^(WRONGTYPE|ERR (${MISTAKES.join('|')}|.*leaderless database))`);

/** Whether the same command would fail on a healthy server too. */
export const isMistake = (error: unknown): boolean => error instanceof Mistake || MISTAKE.test(replyOf(error));
