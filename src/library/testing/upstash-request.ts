/** Recognises a request of Upstash's Redis client. Options can turn off all of its own headers, so the body counts too. */
import { commandByName } from '../../config/commands/table.js';

/** The start of a body that is this long has the name of its first command. */
export const BODY_START_BYTES = 64;

/** Upstash's clients for other services send the telemetry header too. */
const OWN_HEADER = /\r\nupstash-(encoding:|sync-token:|telemetry-sdk: *@upstash\/redis)/i;
const TOKEN = /\r\nauthorization: *bearer/i;
const FIRST_WORD = /^\[\[?"([\w.]+)"/;
/** Upstash has them, and ringshard does not. */
const OTHER_COMMANDS = /^(search|vector)\./i;

/** `head` has a line break before each header. */
export function isUpstashRequest(head: string, bodyStart: string): boolean {
  if (OWN_HEADER.test(head)) return true;
  const [, name] = FIRST_WORD.exec(bodyStart) ?? [];
  return name !== undefined && TOKEN.test(head) && (commandByName(name) !== undefined || OTHER_COMMANDS.test(name));
}

export function headOf(headers: Iterable<readonly [string, unknown]>): string {
  return Array.from(headers, ([name, value]) => `\r\n${name}: ${value}`).join('');
}
