/** Errors that name their command. */

export const INVALID_EXPIRE = (command: string): string => `-ERR invalid expire time in '${command}' command\r\n`;
export const WRONG_ARITY = (command: string): string => `-ERR wrong number of arguments for '${command}' command\r\n`;
