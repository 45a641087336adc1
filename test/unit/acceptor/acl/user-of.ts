import { applyRules } from '../../../../src/acceptor/acl/rules.js';
import { User } from '../../../../src/acceptor/acl/user.js';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';

const DEFAULTS = { allChannels: false };

/** Creates a user with these rules. Throws if they are invalid. */
export function userOf(rules: string, name = 'alice'): User {
  const user = new User(name, DEFAULTS);
  const problem = atOnce(applyRules(user, rules === '' ? [] : rules.split(' '), DEFAULTS));
  if (problem !== undefined) throw new Error(problem);
  return user;
}

/** Returns the error from applying the rules to a new user, if any. */
export function problemOf(...rules: readonly string[]): string | undefined {
  return atOnce(applyRules(new User('alice', DEFAULTS), rules, DEFAULTS));
}
