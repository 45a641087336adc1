/** The commands that set up a new Redis connection. */
import { bytesOfText } from '../../../config/text/byte-text.js';
import type { Target } from '../plan/target.js';

export interface Handshake {
  readonly bytes: Buffer;
  /** Number of commands in `bytes`, and so of replies to expect. */
  readonly requests: number;
}

/** AUTH, HELLO and SELECT, each only if needed. */
export function handshakeOf({ protocol, resp, username, password, database }: Target): Handshake {
  const commands: string[][] = [];
  if (protocol === 'redis') {
    if (password !== undefined) commands.push(['AUTH', ...(username === undefined ? [] : [username]), password]);
    if (resp === 3) commands.push(['HELLO', '3']);
    if (database !== 0) commands.push(['SELECT', String(database)]);
  }
  return { bytes: bytesOfText(commands.map(commandText).join('')), requests: commands.length };
}

/** A command as an array of bulk strings. */
export function commandText(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${bytesOfText(word).length}\r\n${word}\r\n`).join('')}`;
}
