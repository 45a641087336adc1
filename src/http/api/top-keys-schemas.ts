/** Schemas for the hottest and biggest keys. */
import { z } from '@hono/zod-openapi';
import { BIG_KEYS_MAX } from '../../acceptor/stats/top-keys/big-keys.js';
import { HOT_KEYS_MAX } from '../../acceptor/stats/top-keys/hot-keys.js';
import { Encoding } from './schemas.js';

const MAX_COUNT = Math.min(BIG_KEYS_MAX, HOT_KEYS_MAX);

export const TopKeysQuery = z.strictObject({
  count: z.coerce.number().int().min(1).max(MAX_COUNT).default(10),
  encoding: Encoding,
});

const Name = {
  key: z.string().openapi({ description: 'The key, truncated if very long.', example: 'user:1' }),
  keyBytes: z.int().openapi({ description: 'Its whole length.' }),
  database: z.int(),
};

export const HottestKeys = z
  .object({
    perSecond: z.number().openapi({ description: 'Accesses to all keys, over the last twenty seconds or so.' }),
    sampledEvery: z.int().openapi({ description: 'One in this many commands is sampled; 1 means exact rates.' }),
    keys: z.array(
      z.object({
        ...Name,
        perSecond: z.number().openapi({ description: 'Accesses, including misses.' }),
        writesPerSecond: z.number().openapi({ description: 'Accesses by write commands.' }),
        share: z.number().openapi({ description: 'Fraction of all accesses, 0 to 1.' }),
      }),
    ),
  })
  .openapi('HottestKeys');

export const BiggestKeys = z
  .object({
    lookedAt: z.int().openapi({ description: 'Keys scanned so far.' }),
    of: z.int().openapi({ description: 'Total number of keys.' }),
    complete: z.boolean().openapi({ description: 'Whether the scan is complete. If not, retry in a few seconds.' }),
    keys: z.array(z.object({ ...Name, bytes: z.int().openapi({ description: 'Memory used.' }) })),
  })
  .openapi('BiggestKeys');
