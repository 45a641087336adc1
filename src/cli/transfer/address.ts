/** Parses server URLs: `redis://[[user]:password@]host[:port]`, or `rediss://` for TLS. */

import { percentDecoded } from '../../config/text/percent.js';
import { UsageError } from '../../load/plan/usage-error.js';

export interface Address {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  readonly user: string;
  /** '' for none. */
  readonly password: string;
}

const DEFAULT_PORT = 6379;

export function isAddress(text: string): boolean {
  return /^rediss?:\/\//.test(text);
}

/** Returns undefined if the URL is invalid. `password` overrides the one in the URL. */
export function readAddress(text: string, password?: string): Address | undefined {
  if (!isAddress(text) || !URL.canParse(text)) return undefined;
  const url = new URL(text);
  if (url.hostname === '') return undefined;
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || DEFAULT_PORT),
    isSecure: url.protocol === 'rediss:',
    user: decoded(url.username),
    password: password ?? decoded(url.password),
  };
}

/** Like `readAddress`, but throws a UsageError. */
export function addressOf(url: string, password?: string): Address {
  const address = readAddress(url, password);
  if (address === undefined) throw new UsageError(`'${url}' is no address: expected redis://host:port`);
  return address;
}

function decoded(text: string): string {
  return percentDecoded(text) ?? text;
}
