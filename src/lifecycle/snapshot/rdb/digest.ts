/** The digest of a snapshot: that of its keys, which the codec computes, plus those of its libraries and indexes. */

import { createHash } from 'node:crypto';
import { INDEXES_FIELD } from '../../../coordinator/search/stored.js';
import type { Engine } from '../../../shards/wasm/engine.js';

/** 16 hexadecimal digits. The order of the libraries does not matter. */
export function digestOf(
  codec: Engine,
  libraries: readonly string[],
  aux: Readonly<Record<string, string | Uint8Array>>,
): string {
  let digest = codec.exports.codecDigest();
  const sources: (string | Uint8Array)[] = libraries.map((source) => Buffer.from(source, 'latin1'));
  if (aux[INDEXES_FIELD] !== undefined) sources.push(aux[INDEXES_FIELD]);
  for (const source of sources) digest += createHash('sha1').update(source).digest().readBigUInt64LE();
  return BigInt.asUintN(64, digest).toString(16).padStart(16, '0');
}
