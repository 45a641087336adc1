/** A database other than 0 is one bin, so no move helps when it outgrows its group. Only the application can. */
import { databaseOfBin, type GroupId } from '../protocol/map.js';
import { lists, stayingResidents, type View } from './view.js';

/** Parts of a group's memory limit: from here it is nearly full, and up to here the others have room, on average. */
const FULL = 0.9;
const ROOMY = 0.7;
const REMEDY = 'use database 0 with a key prefix, since only that is spread over groups (Laravel: REDIS_CACHE_DB=0)';

export interface FullDatabase {
  readonly database: number;
  readonly group: GroupId;
  readonly remedy: string;
}

/** The databases for which a group evicts or refuses writes, or soon will, while other groups have room. */
export function fullDatabasesOf({ groups }: View): FullDatabase[] {
  return groups.flatMap((group) => {
    const { id, bins, bytes, report } = group;
    if ((report?.fill ?? 0) < FULL) return [];
    const largest = report?.bins.find((load) => load.bytes > bytes / 2 && bins.includes(load.bin));
    const database = databaseOfBin(largest?.bin ?? 0);
    // A group on the same nodes has no memory of its own to offer.
    const others = groups.filter((other) => stayingResidents(other).some(({ name }) => !lists(group, name)));
    const fills = others.flatMap((other) => other.report?.fill ?? []);
    const hasRoom = fills.reduce((sum, fill) => sum + fill, 0) < ROOMY * fills.length;
    return database !== 0 && hasRoom ? { database, group: id, remedy: REMEDY } : [];
  });
}
