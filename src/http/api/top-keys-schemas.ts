/** The documents about keys that are asked for most or take most. */
import { z } from '@hono/zod-openapi';
import { BIG_KEYS_MAX } from '../../acceptor/stats/top-keys/big-keys.js';
import { HOT_KEYS_MAX } from '../../acceptor/stats/top-keys/hot-keys.js';
import { Encoding } from './schemas.js';

const MOST = Math.min(BIG_KEYS_MAX, HOT_KEYS_MAX);

export const TopKeysQuery = z.strictObject({
  count: z.coerce.number().int().min(1).max(MOST).default(10),
  encoding: Encoding,
});

const Name = {
  key: z.string().openapi({ description: 'The key, of a very long one the beginning.', example: 'user:1' }),
  keyBytes: z.int().openapi({ description: 'Its whole length.' }),
  database: z.int(),
};

export const HottestKeys = z
  .object({
    perSecond: z.number().openapi({ description: 'Accesses to all keys, over the last twenty seconds or so.' }),
    sampledEvery: z.int().openapi({ description: 'One of so many commands is looked at; 1: rates are exact.' }),
    keys: z.array(
      z.object({
        ...Name,
        perSecond: z.number().openapi({ description: 'Accesses, hits or not.' }),
        writesPerSecond: z.number().openapi({ description: 'Those of them that were commands which write.' }),
        share: z.number().openapi({ description: 'Part of all accesses, 0 to 1.' }),
      }),
    ),
  })
  .openapi('HottestKeys');

export const BiggestKeys = z
  .object({
    lookedAt: z.int().openapi({ description: 'Keys that were looked at so far.' }),
    of: z.int().openapi({ description: 'Keys that there are.' }),
    complete: z.boolean().openapi({ description: 'All have been looked at. If not, ask again some seconds later.' }),
    keys: z.array(z.object({ ...Name, bytes: z.int().openapi({ description: 'Memory that it takes.' }) })),
  })
  .openapi('BiggestKeys');
