/** Translates the memcached requests in ringshard's MONITOR into Redis commands that leave the same keys. */
import { RELATIVE_MAX } from '../worker/wire-memcached.js';

type Words = readonly string[];

/** APPEND to a key that exists. A script that asked for the key first would count as a lookup. */
export const APPEND_IF_EXISTS =
  "if redis.call('append', KEYS[1], ARGV[1]) == #ARGV[1] then redis.call('del', KEYS[1]) end";

const META_MODES: Readonly<Record<string, string>> = { E: 'add', R: 'replace', A: 'append', P: 'append' };

/** The options of SET for memcached's expiry time. */
function expiryOf(exptime = '0'): string[] {
  const seconds = Number(exptime);
  if (seconds === 0) return [];
  return seconds < 0 ? ['EXAT', '1'] : [seconds > RELATIVE_MAX ? 'EXAT' : 'EX', exptime];
}

function store(mode: string, key: string, value: string, expiry: Words): string[] {
  if (mode === 'append' || mode === 'prepend') return ['APPEND', key, value, 'XX'];
  return ['SET', key, value, ...expiry, ...(mode === 'set' ? [] : [mode === 'add' ? 'NX' : 'XX'])];
}

function getAndTouch(key: string, exptime: string): string[] {
  const expiry = expiryOf(exptime);
  return ['GETEX', key, ...(expiry.length === 0 ? ['PERSIST'] : expiry)];
}

function touch(key: string, exptime: string): string[] {
  const [unit, time = ''] = expiryOf(exptime);
  return unit === undefined ? ['PERSIST', key] : [unit === 'EX' ? 'EXPIRE' : 'EXPIREAT', key, time];
}

/** memcached's counters, unlike Redis's, are not created by an increment. Their values change no hit. */
const increment = (key: string): string[] => ['SET', key, '1', 'XX', 'KEEPTTL'];

function fromMeta([name, key = '', flags = '', value = '']: Words): string[][] {
  const given = new Map(flags.split(' ').map((flag) => [flag[0], flag.slice(1)]));
  const exptime = given.get('T');
  const created = given.has('N') ? [store('add', key, '1', expiryOf(given.get('N')))] : [];
  if (name === 'mg') return [exptime === undefined ? ['GET', key] : getAndTouch(key, exptime), ...created];
  if (name === 'ma') return [created[0] ?? increment(key)];
  // These flags keep the key.
  if (name === 'md') return [given.has('I') || given.has('x') ? store('append', key, '', []) : ['DEL', key]];
  const mode = META_MODES[given.get('M')?.toUpperCase() ?? ''] ?? (given.has('C') ? 'cas' : 'set');
  return [store(mode, key, value, expiryOf(exptime))];
}

/** Undefined if the words are no memcached request, or mean the same in Redis. APPEND may get the option XX. */
export function fromMemcached(words: Words): string[][] | undefined {
  const [name, key, third] = words;
  if (key === undefined) return undefined;
  if (name === 'delete') return [['DEL', key]];
  if (third === undefined) return undefined;
  switch (name) {
    case 'add':
    case 'replace':
    case 'cas':
    case 'prepend':
      return [store(name, key, third, words.slice(3))];
    case 'gat':
      return [getAndTouch(key, third)];
    case 'touch':
      return words.length === 3 && /^-?\d+$/.test(third) ? [touch(key, third)] : undefined;
    case 'incr':
    case 'decr':
      return [words[3] === 'NX' ? store('add', key, '1', words.slice(4)) : increment(key)];
    case 'mg':
    case 'ms':
    case 'md':
    case 'ma':
      return fromMeta(words);
    default:
      return undefined;
  }
}
