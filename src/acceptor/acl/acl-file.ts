/** The ACL file format: one `user <name> <rules>` line per user. The server writes it, so it has no comments. */
import type { Steps } from '../scheduling/slices.js';
import { UNKNOWN } from './problems.js';
import { applyRule, mergeSelectors } from './rules.js';
import { hasSpaces } from './selector.js';
import { type RuleDefaults, User } from './user.js';
import { UserTable, wordsOf } from './user-table.js';

/** Lines are joined into chunks of about this many bytes. */
const CHUNK_BYTES = 16 * 1024;
/** A line of up to this length is parsed again when its user is first needed. */
const DEFERRED_MAX = 1024;
const BLANK_OR_COMMENT = /^($|#)/;

/** Returns the file's users, or all of its errors as one line. */
export function* parseAclFile(text: string, path: string, defaults: RuleDefaults): Steps<UserTable | string> {
  const users = new UserTable();
  const errors: string[] = [];
  for (let [start, number] = [0, 1]; start < text.length; number++) {
    const end = text.indexOf('\n', start);
    const line = text.slice(start, end < 0 ? undefined : end).trim();
    start = end < 0 ? text.length : end + 1;
    if (BLANK_OR_COMMENT.test(line)) continue;
    yield;
    const at = `${path}:${number}`;
    const [keyword, name = '', ...words] = wordsOf(line);
    if (keyword !== 'user' || name === '') {
      errors.push(`${at} should start with user keyword followed by the username.`);
    } else if (hasSpaces(name)) {
      errors.push(`'${at}: username '${name}' contains invalid characters.`);
    } else if (users.has(name)) {
      errors.push(`WARNING: Duplicate user '${name}' found on line ${number}.`);
    } else {
      const user = new User(name, defaults);
      users.set(line.length <= DEFERRED_MAX ? { name, line, defaults } : user);
      errors.push(...(yield* applyLine(user, words, at, defaults)));
    }
  }
  if (errors.length === 0) return users;
  errors.push('WARNING: ACL errors detected, no change to the previously active ACL rules was performed');
  return errors.join(' ');
}

/**
 * Applies a line's rules and returns the errors: every unknown command, but only the first other error, because it may
 * have caused the later ones.
 */
function* applyLine(
  user: User,
  words: readonly string[],
  at: string,
  defaults: RuleDefaults,
): Steps<readonly string[]> {
  const rules = yield* mergeSelectors(words);
  if (typeof rules === 'string') return [`${at}: Unmatched parenthesis in selector definition.`];
  const unknown: string[] = [];
  let first: string | undefined;
  for (const rule of rules) {
    const problem = yield* applyRule(user, rule, defaults);
    if (problem === UNKNOWN) unknown.push(`${at}: Error in applying operation '${rule}': ${problem}.`);
    else if (problem !== undefined) first ??= `${at}: ${problem}.`;
  }
  return first === undefined ? unknown : [...unknown, first];
}

/** Returns the file's contents in chunks. */
export function* formatAclFile(users: Iterable<User>): Steps<readonly Buffer[]> {
  const chunks: Buffer[] = [];
  let text = '';
  for (const user of users) {
    text += `${lineOf(user)}\n`;
    if (text.length >= CHUNK_BYTES) {
      chunks.push(Buffer.from(text, 'latin1'));
      text = '';
    }
    yield;
  }
  return [...chunks, Buffer.from(text, 'latin1')];
}

export function lineOf(user: User): string {
  return `user ${user.name} ${user.describe()}`;
}
