/**
 * Parses server URLs: `redis://[user][:password]@host[:port][/database]`, or `rediss://` for TLS. A URL with any other
 * part is refused, so that none is silently ignored.
 */

import { percentDecoded } from '../../config/text/percent.js';
import { UsageError } from '../shared/usage-error.js';

export interface Address {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  /** '' for none, like `password`. */
  readonly user: string;
  readonly password: string;
  /** Undefined if the URL names none. */
  readonly database?: number | undefined;
}

export interface Passwords {
  /** Overrides the one in the URL. */
  readonly password?: string | undefined;
  /** For a URL without one. It comes from the environment, and so may be meant for another server. */
  readonly defaultPassword?: string | undefined;
}

export const URL_FORM = 'redis://[[user]:password@]host[:port]';
const DEFAULT_PORT = 6379;
const SCHEME = /^(?:redis|valkey)(s?):\/\//i;

/** Whether the text is meant as a URL, of any scheme, and not as a file. */
export function isUrl(text: string): boolean {
  return /^[a-z][a-z0-9+.-]+:\/\//i.test(text);
}

/** Throws a UsageError, which quotes nothing that may be a password. */
export function addressOf(text: string, { password, defaultPassword = '' }: Passwords = {}): Address {
  const scheme = SCHEME.exec(text);
  const url = scheme !== null && URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '') {
    const shown = /[@?#]/.test(text) ? 'the URL' : `'${text}'`;
    const hint = /:\/\/.*[/?#].*@/.test(text) ? " (in a password, '/' is %2F, '?' is %3F and '#' is %23)" : '';
    throw new UsageError(`${shown} is no address: expected redis://host:port${hint}`);
  }
  if (url.search !== '' || url.hash !== '') {
    throw new UsageError(`nothing after '?' or '#' is supported in a URL: write ${URL_FORM}[/database]`);
  }
  const database = /^\/?$|^\/(\d{1,9})\/?$/.exec(url.pathname);
  if (database === null) {
    throw new UsageError("what follows the URL's host must be a database number (a '/' in a password is %2F)");
  }
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: Number(url.port || DEFAULT_PORT),
    isSecure: scheme?.[1] !== '',
    user: decoded(url.username),
    password: password ?? (decoded(url.password) || defaultPassword),
    database: database[1] === undefined ? undefined : Number(database[1]),
  };
}

/** Like `addressOf`, for a command that concerns all databases. `what` names it. */
export function wholeServerOf(what: string, text: string, passwords?: Passwords): Address {
  const address = addressOf(text, passwords);
  if (address.database === undefined) return address;
  throw new UsageError(`${what} concerns all databases: leave /${address.database} out of the URL`);
}

export function hasLogin({ user, password }: Address): boolean {
  return user !== '' || password !== '';
}

function decoded(text: string): string {
  return percentDecoded(text) ?? text;
}
