/** The secrets by which a cluster's nodes know each other, and proofs of having them. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { PeerSecrets } from '../rings/messages/peer-address.js';
import type { Config } from './options/table.js';

const PROOF_BYTES = 32;

export const OTHER_SECRET = 'the two nodes differ in their cluster-secret';

/** The name by which a node logs in at another's client port with the secret. No user's name can have a space. */
export const NODE_USER = 'cluster node';

export const SECRET_OPTIONS = ['cluster-secret', 'cluster-old-secret', 'cluster-secret-optional'] as const;

export function secretsOf({ clusterSecret, clusterOldSecret, clusterSecretOptional }: Config): PeerSecrets {
  const keys = [clusterSecret, clusterOldSecret].filter((key) => key !== '');
  return { keys, isRequired: keys.length !== 0 && !clusterSecretOptional };
}

/** What a proof vouches for. The purpose keeps it from being valid anywhere else. */
type Statement = readonly [purpose: 'dial' | 'accept' | 'join' | 'link', ...parts: (string | Uint8Array)[]];

function proofOf(key: string, statement: Statement): Buffer {
  const hmac = createHmac('sha256', key);
  for (const part of statement) hmac.update(`${Buffer.byteLength(part)}:`).update(part);
  return hmac.digest();
}

/** One proof for each key. */
export function prove(keys: readonly string[], statement: Statement): Buffer {
  return Buffer.concat(keys.map((key) => proofOf(key, statement)));
}

/** The first of `keys` that one of `proofs` was made with. */
export function provenKey(keys: readonly string[], statement: Statement, proofs: Uint8Array): string | undefined {
  return keys.find((key) => {
    const expected = proofOf(key, statement);
    for (let at = 0; at + PROOF_BYTES <= proofs.length; at += PROOF_BYTES) {
      if (timingSafeEqual(expected, proofs.subarray(at, at + PROOF_BYTES))) return true;
    }
    return false;
  });
}
