/** Glob matching as in KEYS and CONFIG GET: `*`, `?`, `[a-c]`, `[^a]` and backslash escapes. */

/** A pattern that needs more stars than this matches nothing. This mirrors Redis's recursion limit. */
const STARS_MAX = 1000;

/**
 * Whether all of `text` matches. O(pattern * text) at worst: a mismatch backtracks only to the last `*`, because an
 * earlier one cannot reach any match that the last one misses.
 */
export function matchesGlob(pattern: string, text: string): boolean {
  let at = 0;
  let i = 0;
  let star = -1;
  let starText = 0;
  let stars = 0;
  while (i < text.length) {
    if (pattern[at] === '*') {
      while (pattern[at + 1] === '*') at++;
      if (at + 1 < pattern.length && ++stars > STARS_MAX) return false;
      star = at++;
      starText = i;
      continue;
    }
    const next = at < pattern.length ? matchOne(pattern, at, text.charCodeAt(i)) : -1;
    if (next >= 0) {
      at = next;
      i++;
    } else if (star >= 0) {
      at = star + 1;
      i = ++starText;
    } else {
      return false;
    }
  }
  while (pattern[at] === '*') at++;
  return at === pattern.length;
}

/** Matches one character against the element at `at`. Returns the position after the element, or -1. */
function matchOne(pattern: string, at: number, code: number): number {
  switch (pattern[at]) {
    case '?':
      return at + 1;
    case '[':
      return matchClass(pattern, at + 1, code);
    case '\\':
      if (at + 1 < pattern.length) at++;
  }
  return pattern.charCodeAt(at) === code ? at + 1 : -1;
}

/** A class without a closing bracket ends with the pattern, as in Redis. */
function matchClass(pattern: string, at: number, code: number): number {
  const negated = pattern[at] === '^';
  if (negated) at++;
  let found = false;
  for (; at < pattern.length && pattern[at] !== ']'; at++) {
    if (pattern[at] === '\\' && at + 1 < pattern.length) {
      at++;
      found ||= pattern.charCodeAt(at) === code;
    } else if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
      const [a, b] = [pattern.charCodeAt(at), pattern.charCodeAt(at + 2)];
      found ||= code >= Math.min(a, b) && code <= Math.max(a, b);
      at += 2;
    } else {
      found ||= pattern.charCodeAt(at) === code;
    }
  }
  return found === negated ? -1 : Math.min(at + 1, pattern.length);
}

/** Whether a word contains wildcards. */
export function isGlob(word: string): boolean {
  return /[[*?]/.test(word);
}
