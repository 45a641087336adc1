/** Finds the keys in a command's arguments and groups them by shard. */
import { eachKey } from '../../../commands/find-keys.js';
import type { Command } from '../../../commands/table.js';
import type { InternalRequests } from '../../internal/internal-requests.js';

export interface LocatedKey {
  /** Index into the arguments. */
  readonly place: number;
  readonly key: Uint8Array;
  readonly shard: number;
}

export function keysOf(internal: InternalRequests, command: Command, args: readonly Uint8Array[]): LocatedKey[] {
  return Array.from(eachKey(command, args), ({ place, key }) => ({ place, key, shard: internal.shardOf(key) }));
}

/** One shard's keys, each followed by its own arguments (such as the value in MSET). */
export interface Group {
  readonly shard: number;
  readonly args: Uint8Array[];
  /** Indexes of this group's keys in the list of all keys. */
  readonly places: number[];
}

/** `keys` must be the command's keys in request order. */
export function groupByShard(command: Command, args: readonly Uint8Array[], keys: readonly LocatedKey[]): Group[] {
  const step = command.keys[0]?.step ?? 1;
  const groups = new Map<number, Group>();
  for (const [i, { place, shard }] of keys.entries()) {
    let group = groups.get(shard);
    if (group === undefined) {
      group = { shard, args: [], places: [] };
      groups.set(shard, group);
    }
    for (let at = place; at < place + step; at++) group.args.push(args[at] as Uint8Array);
    group.places.push(i);
  }
  return [...groups.values()];
}
