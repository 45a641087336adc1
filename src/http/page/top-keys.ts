/** `/dashboard/keys`: the hottest and biggest keys, in base64 because they may be binary. */

import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import { hotKeys } from '../../acceptor/stats/top-keys/hot-keys.js';

const SHOWN = 12;

export interface ShownKey {
  readonly key: string;
  /** False if `key` is only the beginning of a long name. */
  readonly isWhole: boolean;
  readonly database: number;
}

/** The response, as src/http/browser/dashboard reads it. */
export interface TopKeys {
  readonly hottest: {
    readonly perSecond: number;
    readonly sampledEvery: number;
    readonly keys: readonly (ShownKey & Record<'perSecond' | 'writesPerSecond' | 'share', number>)[];
  };
  readonly biggest: {
    readonly looked: number;
    readonly of: number;
    readonly isWhole: boolean;
    readonly keys: readonly (ShownKey & { readonly bytes: number })[];
  };
}

export async function topKeys(server: RequestParts & StatsParts): Promise<TopKeys> {
  const { perSecond, sampledEvery, keys } = await hotKeys(server, SHOWN);
  const { looked, of, isWhole, keys: big } = server.bigKeys.report();
  return {
    hottest: { perSecond, sampledEvery, keys: keys.map(shown) },
    biggest: { looked, of, isWhole, keys: big.slice(0, SHOWN).map(shown) },
  };
}

function shown<K extends { readonly key: Buffer; readonly keyBytes: number }>(one: K) {
  return { ...one, key: one.key.toString('base64'), isWhole: one.key.length === one.keyBytes };
}
