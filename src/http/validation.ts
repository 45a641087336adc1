/** Turns a zod error into a one-line message. */
import type { z } from 'zod';

type Issue = z.core.$ZodIssue;
interface Found {
  readonly issue: Issue;
  readonly path: readonly PropertyKey[];
}

/** `whole` names the subject of a root-level error. `above` is the path of the validated value in its document. */
export function explain(error: z.ZodError, whole = 'the document', above: readonly PropertyKey[] = []): string {
  const [first] = error.issues;
  if (first === undefined) return 'the document is not as expected';
  const { issue, path } = innermost(first, above);
  const place = path.map((part) => (typeof part === 'number' ? `[${part}]` : `.${String(part)}`)).join('');
  return `${place === '' ? whole : place.replace(/^\./, '')}: ${issue.message}`;
}

/** For a union, picks the issue of the alternative that matched furthest. */
function innermost(issue: Issue, above: readonly PropertyKey[]): Found {
  const path = [...above, ...issue.path];
  const forms = issue.code === 'invalid_union' ? issue.errors : [];
  const found = forms.flatMap(([first]) => (first === undefined ? [] : [innermost(first, path)]));
  return found.length === 0 ? { issue, path } : found.reduce((best, each) => (fitsLonger(each, best) ? each : best));
}

function fitsLonger(one: Found, other: Found): boolean {
  const at = one.path.findIndex((part, i) => part !== other.path[i]);
  if (at < 0) return one.issue.code !== 'invalid_type' && other.issue.code === 'invalid_type';
  const [place, otherPlace] = [one.path[at], other.path[at]];
  return typeof place === 'number' && (typeof otherPlace !== 'number' || place > otherPlace);
}
