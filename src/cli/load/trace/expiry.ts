/** Moves the expiry times in recorded commands to the clock of the replay. */
import { scaledMs } from './request.js';

/** A word that announces an expiry, and the one for relative milliseconds that replaces it. */
interface ExpiryWord {
  readonly perSecond: number;
  readonly isAbsolute: boolean;
  readonly relative: string;
}

function expiryWords(relative: string, names: readonly string[]): [string, ExpiryWord][] {
  return names.map((name, i) => [name, { perSecond: i % 2 === 0 ? 1 : 1000, isAbsolute: i >= 2, relative }]);
}

/** These have the expiry after the key. */
const EXPIRY_COMMANDS = new Map([
  ...expiryWords('PSETEX', ['setex', 'psetex']),
  ...expiryWords('PEXPIRE', ['expire', 'pexpire', 'expireat', 'pexpireat']),
  ...expiryWords('HPEXPIRE', ['hexpire', 'hpexpire', 'hexpireat', 'hpexpireat']),
]);
const EXPIRY_OPTIONS = new Map(expiryWords('PX', ['ex', 'px', 'exat', 'pxat']));
/** The index of the first option of each command that may have one of those. */
const OPTIONS_FROM: ReadonlyMap<string, number> = new Map([
  ['set', 3],
  ['cache.set', 3],
  ['getex', 2],
  ['hgetex', 2],
  ['hsetex', 2],
]);

/** Makes a command's expiry relative, since the recorded clock is past, and scales it. Returns it in seconds, or 0. */
export function rewriteExpiry(name: string, words: string[], time: number, speed: number): number {
  let expiry = EXPIRY_COMMANDS.get(name);
  let at = 0;
  for (let i = OPTIONS_FROM.get(name) ?? words.length; expiry === undefined && i < words.length; i++) {
    const option = (words[i] as string).toLowerCase();
    if (option === 'fields' || option === 'tags') break;
    expiry = EXPIRY_OPTIONS.get(option);
    at = i;
  }
  const numberAt = at === 0 ? 2 : at + 1;
  const number = Number(words[numberAt]);
  if (expiry === undefined || !Number.isSafeInteger(number)) return 0;
  const given = number / expiry.perSecond;
  // A time that was already past stays so, but 0 would mean no expiry.
  const ttl = Math.max(expiry.isAbsolute ? given - time : given, Number.MIN_VALUE);
  if (expiry.isAbsolute && given <= time) {
    words[numberAt] = '1';
  } else if (expiry.isAbsolute || (speed !== 1 && number > 0)) {
    words[at] = expiry.relative;
    words[numberAt] = String(scaledMs(ttl, speed));
  }
  return ttl;
}
