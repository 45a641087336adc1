/** Turns the path that a user has typed into an address that names the same key or channel. */

/** What a browser would cut off, drop, or turn into a slash. A question mark at the end begins no query. */
const ALTERED = /[#\\\s]|(?<!\?.*)\?$/g;
const NAMED = /^(v1\/(?:keys|channels)\/)([^?]*)/;

const isDots = (segment: string): boolean => /^(\.|%2e){1,2}$/i.test(segment);

/** A browser would resolve the segments `.` and `..` of a name. */
function withoutDotSegments(name: string): string {
  if (isDots(name)) throw new Error('A browser cannot address a name that is . or ..');
  return name.split('/').some(isDots) ? name.replaceAll('/', '%2F') : name;
}

/** Relative to the page, which a proxy may serve under a prefix. Throws if there is no such address. */
export function urlOf(path: string): URL {
  const encoded = path.replace(/^[\s/]+/, '').replace(ALTERED, encodeURIComponent);
  return new URL(`./${encoded.replace(NAMED, (_, start, name) => start + withoutDotSegments(name))}`, location.href);
}
