/** The digest of a snapshot: that of its keys, which the codec computes, plus those of its function libraries. */
import { createHash } from 'node:crypto';
import type { Engine } from '../../wasm/engine.js';

/** 16 hexadecimal digits. The order of the libraries does not matter. */
export function digestOf(codec: Engine, libraries: readonly string[]): string {
  let digest = codec.exports.codecDigest();
  for (const source of libraries) digest += createHash('sha1').update(source, 'latin1').digest().readBigUInt64LE();
  return BigInt.asUintN(64, digest).toString(16).padStart(16, '0');
}
