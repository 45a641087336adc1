import { applyRules } from '../../../../src/acceptor/acl/rules.js';
import { User } from '../../../../src/acceptor/acl/user.js';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';

const DEFAULTS = { allChannels: false };

/** A user with these rules, which must be right. */
export function userOf(rules: string, name = 'alice'): User {
  const user = new User(name, DEFAULTS);
  const problem = atOnce(applyRules(user, rules === '' ? [] : rules.split(' '), DEFAULTS));
  if (problem !== undefined) throw new Error(problem);
  return user;
}

/** What is wrong with rules for a new user. */
export function problemOf(...rules: readonly string[]): string | undefined {
  return atOnce(applyRules(new User('alice', DEFAULTS), rules, DEFAULTS));
}
