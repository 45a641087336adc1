/** `search-default-scorer`. It is a word in the first shard's memory, because script threads have no configuration. */
import type { Command } from '../../config/commands/table.js';
import type { LiveConfig } from '../../config/index.js';
import { isBm25 } from '../../config/options/search.js';
import { bm25Flag } from '../../rings/shard-rings.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { ByteString } from './definition.js';

export function watchDefaultScorer(config: LiveConfig, firstShard: Engine): void {
  const apply = (): void => bm25Flag(firstShard.words).set(Number(isBm25(config.current.searchDefaultScorer)));
  config.on('search-default-scorer', apply);
  apply();
}

/** Puts the default among the arguments, so that other groups use it too. A client's own SCORER comes later, and wins. */
export function withDefaultScorer({ name }: Command, args: ByteString[], firstShard: Engine): ByteString[] {
  const applies = name === 'ft.search' && bm25Flag(firstShard.words).get() !== 0;
  return applies ? args.toSpliced(2, 0, 'SCORER', 'BM25STD') : args;
}
