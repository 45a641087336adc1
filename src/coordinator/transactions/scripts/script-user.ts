/** ACL checks for the calls of scripts. A run carries its user's rules as text, to other threads and nodes. */

import { refusalOf, refusalOfPrefixes, refusalText, sortDenied } from '../../../acceptor/acl/check.js';
import { Selector } from '../../../acceptor/acl/selector.js';
import { User } from '../../../acceptor/acl/user.js';
import type { Command } from '../../../config/commands/table.js';
import { ACCESS_READ } from '../../../engine/layout/rights.js';
import { readsIndex } from '../../search/reads.js';
import type { Denial, ScriptUser } from '../runner/run.js';

const PARSED_MAX = 64;

/** By root selector, because a change of rules replaces it. */
const described = new WeakMap<Selector, ScriptUser>();
const users = new WeakMap<ScriptUser, User>();
/** By rules, for users that arrive as a new copy with each run. */
const parsed = new Map<string, User>();

export function scriptUserOf(user: User | undefined): ScriptUser | undefined {
  if (user === undefined || user.isUnrestricted) return undefined;
  const { name, selectors } = user;
  let known = described.get(selectors[0]);
  if (known === undefined) {
    known = { name, selectors: selectors.map((selector) => selector.describeWithDisabled()) };
    described.set(selectors[0], known);
    users.set(known, user.copy());
  }
  return known;
}

export function checkAccess(scriptUser: ScriptUser, command: Command, args: readonly string[]): Denial | undefined {
  const user = users.get(scriptUser) ?? restore(scriptUser);
  const refusal =
    refusalOf(user, command, args) ??
    (readsIndex(command) ? refusalOfPrefixes(user, command, args, ACCESS_READ) : undefined);
  if (refusal === undefined) return undefined;
  const { reason, object, option } = refusal;
  if (option !== undefined) return { reason, object, error: sortDenied(option) };
  return { reason, object, error: `ERR ACL failure in script: ${refusalText(user, refusal, false)}` };
}

function restore(scriptUser: ScriptUser): User {
  const text = [scriptUser.name, ...scriptUser.selectors].join('\n');
  const user = parsed.get(text) ?? parse(scriptUser);
  if (parsed.size > PARSED_MAX) parsed.clear();
  parsed.set(text, user);
  users.set(scriptUser, user);
  return user;
}

function parse({ name, selectors }: ScriptUser): User {
  const user = new User(name, { allChannels: false });
  for (const [i, rules] of selectors.entries()) {
    const selector = new Selector();
    for (const rule of rules.split(' ')) selector.apply(rule);
    user.selectors[i] = selector;
  }
  return user;
}
