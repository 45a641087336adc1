/** `/dashboard/keys`: the hottest and biggest keys, in base64 because they may be binary. */

import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { StatsParts } from '../../stats/parts.js';
import { hotKeys } from '../../stats/top-keys/hot-keys.js';

const SHOWN = 12;

export async function topKeys(server: RequestParts & StatsParts): Promise<object> {
  const { perSecond, sampledEvery, keys } = await hotKeys(server, SHOWN);
  const { looked, of, isWhole, keys: big } = server.bigKeys.report();
  return {
    hottest: { perSecond, sampledEvery, keys: keys.map(shown) },
    biggest: { looked, of, isWhole, keys: big.slice(0, SHOWN).map(shown) },
  };
}

function shown<K extends { readonly key: Buffer; readonly keyBytes: number }>(one: K): object {
  return { ...one, key: one.key.toString('base64'), isWhole: one.key.length === one.keyBytes };
}
