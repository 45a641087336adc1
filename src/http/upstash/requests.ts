/** Reads commands from a request's path, query and body. Malformed input is a Problem. */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import { documentOf } from '../json/document.js';
import { Problem } from '../problem.js';
import { decodeBytes } from '../target.js';
import { TOKEN_PARAMETER } from './tokens.js';

/** A command as it was sent. Its words are checked later, so that a bad one fails only its command in a pipeline. */
export type SentCommand = readonly unknown[];

/** Commands in one pipeline or transaction. */
const COMMANDS_MAX = 100_000;

/** The path's segments, still percent-encoded. A final slash adds none. */
export function segmentsOf(path: string): readonly string[] {
  const segments = path.split('/').slice(1);
  if (segments.at(-1) === '') segments.pop();
  return segments;
}

/** `/set/key?EX=100` with a body is `SET key body EX 100`. A parameter without a value, such as `NX`, is one word. */
export function commandOfPath(
  segments: readonly string[],
  body: Buffer,
  query: URLSearchParams | undefined,
): SentCommand {
  const words: (string | Buffer)[] = segments.map(decodeBytes);
  if (body.length !== 0) words.push(body);
  for (const [name, value] of query ?? []) {
    if (name === TOKEN_PARAMETER) continue;
    words.push(name);
    if (value !== '') words.push(value);
  }
  return words;
}

export function* commandOfBody(body: Buffer): Steps<SentCommand> {
  return yield* arrayOf(body, 'a command');
}

export function* commandsOfBody(body: Buffer): Steps<readonly SentCommand[]> {
  const commands = yield* arrayOf(body, 'commands');
  if (commands.every(Array.isArray)) return commands;
  throw new Problem(400, 'each command must be a JSON array');
}

function* arrayOf(body: Buffer, what: string): Steps<unknown[]> {
  const options = { isExact: true, isLossy: true, maxContainers: COMMANDS_MAX + 1 };
  const document = body.length === 0 ? undefined : yield* documentOf(body, options);
  if (Array.isArray(document) && document.length !== 0) return document;
  throw new Problem(400, `the body must be a JSON array with ${what}`);
}
