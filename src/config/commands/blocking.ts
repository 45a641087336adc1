/** The commands that matter to blocked clients (docs/internals/architecture.md). */
import { COMMANDS, type Command } from './table.js';

const WAITED_GROUPS: readonly string[] = ['list', 'sorted-set', 'geo', 'stream'];
const STORES_ANY_TYPE: readonly string[] = ['rename', 'renamenx', 'copy', 'move', 'restore', 'sort'];

const BLOCKS = COMMANDS.map(({ flags, place }) => flags.has('blocking') && place === 'shard');
const FEEDS = COMMANDS.map(({ name, group, flags, place, container }) => {
  if (!flags.has('write') || place !== 'shard' || container !== undefined || name === 'xack') return false;
  return WAITED_GROUPS.includes(group) || STORES_ANY_TYPE.includes(name);
});
const WAKES = COMMANDS.map(
  ({ name, flags }, i) => FEEDS[i] === true && (flags.has('denyoom') || STORES_ANY_TYPE.includes(name)),
);

/** Whether it can wait for a key. */
export const blocks = ({ id }: Command): boolean => BLOCKS[id - 1] === true;

/** Whether it is a write that can add or take what a client waits for. */
export const feeds = ({ id }: Command): boolean => FEEDS[id - 1] === true;

/** Whether it is one of those that can add. */
export const wakes = ({ id }: Command): boolean => WAKES[id - 1] === true;

/** How many elements a request with this many arguments adds to a missing key. Undefined if it takes a run to tell. */
export function elementsPushedBy({ name }: Command, args: number): number | undefined {
  if (name === 'lpush' || name === 'rpush') return args - 1;
  return name === 'zadd' && args === 3 ? 1 : undefined;
}

/** Whether another client may be waiting for its effect: an element, or a message. */
export const isAwaitable = (command: Command): boolean => wakes(command) || command.group === 'pubsub';
