/** The sizes of the databases in all groups, for INFO keyspace and memcached's `stats`. */
import type { Groups } from '../groups.js';
import { binsOfDatabase, databaseOfBin, type GroupId, liveGroups } from '../protocol/map.js';
import type { DatabaseCount, GroupReport } from '../protocol/report.js';
import { type Everywhere, failureOfGroup } from './everywhere.js';
import { countKeys } from './keyspace.js';

const LINE = /^db(\d+):keys=(\d+),expires=(\d+)(?:.*subexpiry=(\d+))?/gm;

/** One count for each database that has keys, in their order. */
export function sumByDatabase(counts: readonly DatabaseCount[]): DatabaseCount[] {
  const sums = Array.from(
    Map.groupBy(counts, ({ database }) => database),
    ([database, parts]): DatabaseCount => {
      const sum = (field: keyof DatabaseCount): number => parts.reduce((total, part) => total + part[field], 0);
      return { database, keys: sum('keys'), expires: sum('expires'), hashes: sum('hashes') };
    },
  );
  return sums.filter(({ keys }) => keys !== 0).sort((a, b) => a.database - b.database);
}

function countsIn({ databases, bins }: GroupReport): readonly DatabaseCount[] {
  return databases ?? bins.map(({ bin, keys }) => ({ database: databaseOfBin(bin), keys, expires: 0, hashes: 0 }));
}

/** The other groups' counts in their last reports. It costs no request, and works while a group is down. */
export function reportedCounts({ map, state, gossip }: Groups): DatabaseCount[] {
  return (map === undefined ? [] : liveGroups(map)).flatMap(({ id }) => {
    const report = id === state?.id ? undefined : gossip.heardOf(id).report;
    return report === undefined ? [] : countsIn(report);
  });
}

async function askCounts(all: Everywhere, { links }: Groups, group: GroupId): Promise<DatabaseCount[]> {
  const options = { purpose: 'keyspace', timeoutMs: all.timeoutMs };
  const text = await links
    .callGroup(group, ['INFO', 'keyspace'], options)
    .catch((error) => Promise.reject(failureOfGroup(group, error, false)));
  return Array.from(String(text).matchAll(LINE), ([, database, keys, expires, hashes = 0]) => ({
    database: Number(database),
    keys: Number(keys),
    expires: Number(expires),
    hashes: Number(hashes),
  }));
}

/** The present counts of these databases in the whole cluster. Throws a Failure, like DBSIZE. */
export async function presentCounts(
  all: Everywhere,
  groups: Groups,
  databases: readonly number[],
): Promise<DatabaseCount[]> {
  const owners = all.ownersOf(databases.flatMap(binsOfDatabase));
  // A sum of the groups' own figures could have a moving key twice, or not at all.
  const [sizes, parts] = await Promise.all([
    Promise.all(databases.map((database) => countKeys(all, { database, bins: binsOfDatabase(database) }))),
    Promise.all(owners.map((group) => askCounts(all, groups, group))),
  ]);
  const sums = sumByDatabase(parts.flat());
  return databases.map((database, i) => {
    const keys = sizes[i] as number;
    const { expires = 0, hashes = 0 } = sums.find((sum) => sum.database === database) ?? {};
    return { database, keys, expires: Math.min(expires, keys), hashes: Math.min(hashes, keys) };
  });
}
