import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Redis's file with all types, without a checksum. Its function library is for an engine that no server has. */
export function withUnknownLibrary(): Buffer {
  const file = readFileSync(join(import.meta.dirname, '../fixtures/redis-7.0-all-types.rdb'), 'latin1');
  return Buffer.from(file.replace('#!lua', '#!new').slice(0, -8) + '\0'.repeat(8), 'latin1');
}
