/** A file of users: a line `user <name> <rules>` each. It is written by the server, so it has no comments. */
import type { Steps } from '../scheduling/slices.js';
import { ByName } from './by-name.js';
import { UNKNOWN } from './problems.js';
import { applyRule, mergeSelectors } from './rules.js';
import { hasSpaces } from './selector.js';
import { type RuleDefaults, User } from './user.js';

/** Short lines are put together to pieces of that size. */
const PIECE = 16 * 1024;

/** The users of the file, or all that is wrong with it, in one line. */
export function* parseAclFile(text: string, path: string, defaults: RuleDefaults): Steps<ByName<User> | string> {
  const users = new ByName<User>();
  const errors: string[] = [];
  for (let [start, number] = [0, 1]; start < text.length; number++) {
    const end = text.indexOf('\n', start);
    const line = text.slice(start, end < 0 ? undefined : end).trim();
    start = end < 0 ? text.length : end + 1;
    if (line === '') continue;
    yield;
    const at = `${path}:${number}`;
    const [keyword, name = '', ...words] = line.split(/[ \t]+/);
    if (keyword !== 'user' || name === '') {
      errors.push(`${at} should start with user keyword followed by the username.`);
    } else if (hasSpaces(name)) {
      errors.push(`'${at}: username '${name}' contains invalid characters.`);
    } else if (users.get(name) !== undefined) {
      errors.push(`WARNING: Duplicate user '${name}' found on line ${number}.`);
    } else {
      const user = new User(name, defaults);
      users.set(user);
      errors.push(...(yield* applyLine(user, words, at, defaults)));
    }
  }
  if (errors.length === 0) return users;
  errors.push('WARNING: ACL errors detected, no change to the previously active ACL rules was performed');
  return errors.join(' ');
}

/** All rules of which a command is not known, and the first that is wrong otherwise: it may be why the next one is. */
function* applyLine(
  user: User,
  words: readonly string[],
  at: string,
  defaults: RuleDefaults,
): Steps<readonly string[]> {
  const rules = mergeSelectors(words);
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

/** The file's text, in pieces. */
export function* formatAclFile(users: Iterable<User>): Steps<readonly Buffer[]> {
  const pieces: Buffer[] = [];
  let text = '';
  for (const user of users) {
    text += `${lineOf(user)}\n`;
    if (text.length >= PIECE) {
      pieces.push(Buffer.from(text, 'latin1'));
      text = '';
    }
    yield;
  }
  return [...pieces, Buffer.from(text, 'latin1')];
}

export function lineOf(user: User): string {
  return `user ${user.name} ${user.describe()}`;
}
