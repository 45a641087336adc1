/** Converts `tls-protocols` to Node's form: a version range, and flags that disable versions within it. */
import { constants } from 'node:crypto';
import type { SecureVersion } from 'node:tls';

interface Version {
  readonly name: SecureVersion;
  /** The OpenSSL flag that disables this version. */
  readonly off: number;
}

/** From the oldest to the newest. */
const VERSIONS: readonly Version[] = [
  { name: 'TLSv1', off: constants.SSL_OP_NO_TLSv1 },
  { name: 'TLSv1.1', off: constants.SSL_OP_NO_TLSv1_1 },
  { name: 'TLSv1.2', off: constants.SSL_OP_NO_TLSv1_2 },
  { name: 'TLSv1.3', off: constants.SSL_OP_NO_TLSv1_3 },
];
const USUAL = 'TLSv1.2 TLSv1.3';

export interface Protocols {
  readonly minVersion: SecureVersion;
  readonly maxVersion: SecureVersion;
  readonly secureOptions: number;
}

/** Throws on an unknown version. */
export function protocolsOf(text: string): Protocols {
  const words = (text.trim() === '' ? USUAL : text.trim()).toLowerCase().split(/[\s,]+/);
  const unknown = words.find((word) => VERSIONS.every(({ name }) => name.toLowerCase() !== word));
  if (unknown !== undefined) {
    const names = VERSIONS.map(({ name }) => `'${name}'`).join(', ');
    throw new Error(`tls-protocols: '${unknown}' is none of ${names}`);
  }
  const isOn = VERSIONS.map(({ name }) => words.includes(name.toLowerCase()));
  const [first, last] = [isOn.indexOf(true), isOn.lastIndexOf(true)];
  const gaps = VERSIONS.filter((_, i) => i > first && i < last && !isOn[i]);
  return {
    minVersion: (VERSIONS[first] as Version).name,
    maxVersion: (VERSIONS[last] as Version).name,
    secureOptions: gaps.reduce((bits, { off }) => bits | off, 0),
  };
}
