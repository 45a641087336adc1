/** The value type of `bind` and similar options. */
import { manyWords, type OptionType, ParseFailure, replace } from './type.js';

const MAX_ADDRESSES = 16;

/** Addresses to listen on, in Redis syntax. The list may be empty. */
export function addresses(): OptionType<readonly string[]> {
  return manyWords<readonly string[]>({
    kind: 'list',
    placeholder: '<addresses>',
    expects: `at most ${MAX_ADDRESSES} addresses`,
    read: (words) =>
      words.length > MAX_ADDRESSES
        ? new ParseFailure('Too many bind addresses specified.')
        : words.filter((word) => word !== ''),
    combine: replace,
    format: (value) => value.join(' '),
  });
}

/** An address to listen on, as `net.Server.listen` takes it. */
export interface ListenAddress {
  readonly host: string;
  /** If true, the server starts even if the address is unavailable. */
  readonly optional: boolean;
}

/** Interprets `bind`: a leading `-` makes an address optional, and `*` means all interfaces. */
export function listenAddresses(bind: readonly string[]): readonly ListenAddress[] {
  return bind.map((word) => {
    const optional = word.startsWith('-');
    const address = optional ? word.slice(1) : word;
    const host = address === '*' ? '0.0.0.0' : address === '::*' ? '::' : address;
    return { host, optional };
  });
}
