/** The outcome of a request as the client sees it. */

export type Outcome<T> =
  | { readonly kind: 'known'; readonly value: T }
  /** The request may have taken effect, may do so later, or never. */
  | { readonly kind: 'unknown' }
  /** The request has not taken effect and never will. */
  | { readonly kind: 'refused' };

export const UNKNOWN = { kind: 'unknown' } as const;
export const REFUSED = { kind: 'refused' } as const;

export function known<T>(value: T): Outcome<T> {
  return { kind: 'known', value };
}

/** Classifies a cluster error. Undefined for any other error. */
export function outcomeOfError(text: string): typeof UNKNOWN | typeof REFUSED | undefined {
  if (/^UNKNOWNOUTCOME\b/.test(text)) return UNKNOWN;
  // Memcached's form of TRYAGAIN has no code.
  if (text.startsWith('the key is in another group')) return REFUSED;
  // SCRIPT KILL or a shutdown may hit any script that is slow enough, and undoes its writes.
  if (/^ERR Script (killed|was stopped)/.test(text)) return REFUSED;
  // A disk that has no room for more data, in the words of each protocol.
  if (/^(OOM\b|out of memory storing)/.test(text)) return REFUSED;
  return /^(CLUSTERDOWN|LOADING|MOVED|MISCONF|TRYAGAIN|NOSCRIPT|EXECABORT)\b/.test(text) ? REFUSED : undefined;
}

/** Maps the value of a known outcome. */
export function mapped<T, U>(outcome: Outcome<T>, map: (value: T) => U): Outcome<U> {
  return outcome.kind === 'known' ? known(map(outcome.value)) : outcome;
}
