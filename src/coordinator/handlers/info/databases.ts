/** INFO databases: the memory, limit and eviction policy of each database that has keys, a limit or its own policy. */

import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import { databasesWithRules, type EvictionPolicy, limitOf, policyOf } from '../../../config/index.js';
import type { Fields, Section } from './section.js';

type Parts = Environment & RequestParts;

export interface DatabaseMemory {
  readonly database: number;
  readonly used: number;
  /** 0: none of its own. */
  readonly limit: number;
  readonly policy: EvictionPolicy;
}

export function memoryByDatabase({ config: { current }, ports }: Parts): DatabaseMemory[] {
  const withRules = databasesWithRules(current);
  return Array.from({ length: current.databases }, (_, database) => ({
    database,
    used: ports.reduce((sum, { engine }) => sum + engine.exports.bytesIn(database), 0),
    limit: limitOf(current, database),
    policy: policyOf(current, database),
  })).filter(({ database, used }) => used !== 0 || withRules.includes(database));
}

/** Parsers take any field that begins with `db` for one of INFO keyspace, and some search for `maxmemory_policy`. */
function fields(server: Parts): Fields {
  return Object.fromEntries(
    memoryByDatabase(server).map(({ database, used, limit, policy }) => [
      `memory_db${database}`,
      `used=${used},limit=${limit},policy=${policy}`,
    ]),
  );
}

export const DATABASES: Section<Parts> = { names: ['databases'], title: 'Databases', isDefault: false, fields };
