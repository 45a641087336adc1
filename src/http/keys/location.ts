/** The `Location` of a created key, escaped so that it survives URL normalization by clients. */
import { KEYS_PATH, type KeyRequest } from './key-request.js';

/** `.` and `..`, which clients resolve, encoded or not. */
const DOTS = /^(\.|%2e){1,2}$/i;

/** Empty for the keys `.` and `..`, which no path reaches from every client. */
export function locationHeader({ path, database }: KeyRequest): Record<string, string> {
  // Clients treat a backslash as a slash, and drop everything after `#`.
  let name = path.slice(KEYS_PATH.length).replace(/[\\#]/g, encodeURIComponent);
  if (DOTS.test(name)) return {};
  if (name.split('/').some((segment) => DOTS.test(segment))) name = name.replaceAll('/', '%2F');
  return { Location: `${KEYS_PATH}${name}${database === 0 ? '' : `?db=${database}`}` };
}
