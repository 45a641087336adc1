/** The eviction policy and the memory limit that apply to a database. */
import type { Config } from './options/table.js';

export type EvictionPolicy = Config['maxmemoryPolicy'];

export function policyOf(config: Config, database: number): EvictionPolicy {
  return config.databaseMaxmemoryPolicy[database] ?? config.maxmemoryPolicy;
}

/** In bytes; 0 if only `maxmemory` limits the database. */
export function limitOf(config: Config, database: number): number {
  return config.databaseMaxmemory[database] ?? 0;
}

/** The databases with a policy or a limit of their own, in ascending order. */
export function databasesWithRules(config: Config): number[] {
  const all = Array.from({ length: config.databases }, (_, database) => database);
  return all.filter((database) => database in config.databaseMaxmemoryPolicy || limitOf(config, database) !== 0);
}

/** Whether the policy of any database evicts. */
export function evictsAnywhere(config: Config): boolean {
  for (let database = 0; database < config.databases; database++) {
    if (policyOf(config, database) !== 'noeviction') return true;
  }
  return false;
}

/** Whether any key of any database may be evicted. */
export function evictsAllKeys(config: Config): boolean {
  const policies = Array.from({ length: config.databases }, (_, database) => policyOf(config, database));
  return policies.every((policy) => policy.startsWith('allkeys'));
}
