/** Builds the TLS settings. Certificate and key files are read and validated here, before any connection is made. */

import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { TlsSettings } from '../../shared/dialer.js';
import { UsageError } from '../../shared/usage-error.js';
import type { LoadEnvironment } from './environment.js';
import type { CommonValues } from './table.js';
import { readFileOf, refuseTogether } from './values.js';

const NAMES = [
  ['insecure', '--insecure'],
  ['caFile', '--cacert'],
  ['certFile', '--cert'],
  ['keyFile', '--key'],
  ['serverName', '--sni'],
] as const;

export type TlsValues = Pick<CommonValues, (typeof NAMES)[number][0]>;

export function tlsOf(
  isSecure: boolean,
  values: TlsValues,
  environment: Pick<LoadEnvironment, 'readFile'>,
): TlsSettings | undefined {
  if (!isSecure) {
    const given = NAMES.find(([key]) => values[key] !== undefined)?.[1];
    if (given !== undefined) throw new UsageError(`${given} is for TLS: give a URL such as rediss:// or https://`);
    return undefined;
  }
  refuseTogether(values, ['insecure', '--insecure'], ['caFile', '--cacert']);
  if ((values.certFile === undefined) !== (values.keyFile === undefined)) {
    throw new UsageError('--cert and --key belong together: give both');
  }
  const ca = read(values.caFile, '--cacert', environment);
  const cert = read(values.certFile, '--cert', environment);
  const key = read(values.keyFile, '--key', environment);
  const { serverName: name } = values;
  return {
    insecure: values.insecure === true,
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(name === undefined ? {} : { name }),
  };
}

/** Reads a PEM file and checks that it holds the certificate or key that `option` expects. */
function read(
  path: string | undefined,
  option: string,
  environment: Pick<LoadEnvironment, 'readFile'>,
): string | undefined {
  if (path === undefined) return undefined;
  const text = readFileOf(path, option, environment);
  const isKey = option === '--key';
  try {
    if (isKey) createPrivateKey(text);
    else new X509Certificate(text);
  } catch {
    throw new UsageError(`'${path}' of ${option} is no ${isKey ? 'key without a password' : 'certificate'} in PEM`);
  }
  return text;
}
