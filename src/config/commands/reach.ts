/** Which keys a command can read or change. This errs towards too many, and in return needs no parsing of options. */
import { COMMANDS, type Command } from './table.js';

/** The command may reach keys that it does not name. */
export const ANY_KEY = -1;
/** A frame with more arguments that may be keys is not searched. */
const NAMED_MAX = 2048;

/** These only shape a reply. */
const DATALESS: readonly string[] = ['array|header', 'mc|text', 'mc|binary|status'];

function reachOf({ name, place, keys }: Command): number {
  const [key] = keys;
  if (place === 'anywhere' || DATALESS.includes(name)) return 0;
  const isOpaque = name === 'sort_ro' || (name.startsWith('_') && name !== '_evict' && name !== '_outgrew');
  if (place !== 'shard' || key === undefined || isOpaque) return ANY_KEY;
  return keys.length === 1 && key.last === 0 && !key.counted && !key.keyword ? key.first : NAMED_MAX + 1;
}

const REACH = Int16Array.from([ANY_KEY, ...COMMANDS.map(reachOf)]);
const ONLY_READS = [false, ...COMMANDS.map(({ flags, place }) => place === 'shard' && flags.has('readonly'))];

/** How many leading arguments of a frame with `count` may be keys, or ANY_KEY. */
export function reachedArguments(id: number, count: number): number {
  const reached = Math.min(REACH[id] ?? ANY_KEY, count);
  return reached > NAMED_MAX ? ANY_KEY : reached;
}

/** The same for the keys that it can change. */
export function writtenArguments(id: number, count: number): number {
  return ONLY_READS[id] === true && REACH[id] !== ANY_KEY ? 0 : reachedArguments(id, count);
}
