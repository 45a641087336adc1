/** Parses server URLs: `redis://[[user]:password@]host[:port]`, or `rediss://` for TLS. */
import { percentDecoded } from '../../config/text/percent.js';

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

function decoded(text: string): string {
  return percentDecoded(text) ?? text;
}
