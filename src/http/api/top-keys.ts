/** `GET /v1/keys:hottest` and `:biggest`. */
import type { z } from '@hono/zod-openapi';
import { BIG_KEYS_WAIT_MS } from '../../stats/top-keys/big-keys.js';
import { hotKeys } from '../../stats/top-keys/hot-keys.js';
import type { HttpContext } from '../context.js';
import type { BiggestKeys, HottestKeys, TopKeysQuery } from './top-keys-schemas.js';

type Query = z.infer<typeof TopKeysQuery>;

export async function hottestKeys(
  { server }: HttpContext,
  { count, encoding }: Query,
): Promise<z.infer<typeof HottestKeys>> {
  const { perSecond, sampledEvery, keys } = await hotKeys(server, count);
  return { perSecond, sampledEvery, keys: keys.map((one) => ({ ...one, key: one.key.toString(encoding) })) };
}

export async function biggestKeys(
  { server }: HttpContext,
  { count, encoding }: Query,
): Promise<z.infer<typeof BiggestKeys>> {
  const { looked, of, isWhole, keys } = await server.bigKeys.fresh(BIG_KEYS_WAIT_MS);
  const shown = keys.slice(0, count).map((one) => ({ ...one, key: one.key.toString(encoding) }));
  return { lookedAt: looked, of, complete: isWhole, keys: shown };
}
