/** Names a memcached request (engine/layout/memcached.ts) as the text protocol does, also if it came in binary. */
import type { Command } from '../../../config/commands/table.js';
import {
  MC_BITS,
  MC_DELTA,
  MC_DOWN,
  MC_MAKE,
  MC_MODE,
  MC_RELATIVE_MAX,
  MC_TIME,
  MODE_APPEND,
  MODE_PREPEND,
} from '../../../engine/layout/memcached.js';

/** By MODE_... */
const STORES = ['set', 'add', 'replace', 'append', 'prepend', 'cas'];
const META: Readonly<Record<string, string>> = {
  get: 'mg',
  change: 'mg',
  store: 'ms',
  delete: 'md',
  delta: 'ma',
  debug: 'me',
};

/** The key and the options. The arguments after them are shown as they are. */
export const MEMCACHED_HEAD = 2;

/** The words that stand for the command and those two arguments. Undefined for a refused request. */
export function memcachedWords(
  { name }: Command,
  key: Uint8Array,
  options: Uint8Array,
): readonly (string | Uint8Array)[] | undefined {
  const verb = name.slice(name.lastIndexOf('|') + 1);
  if (name.startsWith('mc|meta|')) return [META[verb] ?? verb, key];
  if (verb === 'get' || verb === 'delete') return [verb, key];
  const view = new DataView(options.buffer, options.byteOffset, options.byteLength);
  if (verb === 'store') return [STORES[view.getUint32(MC_MODE, true)] ?? verb, key];
  if (verb === 'gat' || verb === 'touch') return [verb, key, String(view.getInt32(MC_TIME, true))];
  if (verb !== 'delta') return undefined;
  const isDown = (view.getUint32(MC_BITS, true) & MC_DOWN) !== 0;
  return [isDown ? 'decr' : 'incr', key, String(view.getBigUint64(MC_DELTA, true))];
}

/** The words at the end of the line, as options of Redis's SET: what a replay cannot tell from a write's name. */
export function memcachedOptions({ name }: Command, options: Uint8Array): readonly string[] {
  const isDelta = name.endsWith('|delta');
  if (!(isDelta || name.endsWith('|store')) || name.startsWith('mc|meta|')) return [];
  const view = new DataView(options.buffer, options.byteOffset, options.byteLength);
  const expiry = expiryWords(view.getInt32(MC_TIME, true));
  if (isDelta) return (view.getUint32(MC_BITS, true) & MC_MAKE) === 0 ? [] : ['NX', ...expiry];
  const mode = view.getUint32(MC_MODE, true);
  return mode === MODE_APPEND || mode === MODE_PREPEND ? ['XX'] : expiry;
}

function expiryWords(time: number): string[] {
  if (time === 0) return [];
  return time < 0 ? ['EXAT', '1'] : [time > MC_RELATIVE_MAX ? 'EXAT' : 'EX', String(time)];
}
