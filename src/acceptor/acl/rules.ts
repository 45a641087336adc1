/** Applies a list of ACL rules from ACL SETUSER, a `user` directive or a line of the ACL file. */
import type { Steps } from '../scheduling/slices.js';
import { type Problem, SYNTAX } from './problems.js';
import { Selector } from './selector.js';
import type { RuleDefaults, User } from './user.js';

/** Rules to apply between yields. */
const RULES_PER_STEP = 32;

/** Joins the words from `(` to `)` into one selector rule. Returns an error message for an unclosed parenthesis. */
export function* mergeSelectors(words: readonly string[]): Steps<readonly string[] | string> {
  const merged: string[] = [];
  let open: { readonly first: string; text: string } | undefined;
  let read = 0;
  for (const word of words) {
    if (++read % RULES_PER_STEP === 0) yield;
    if (open !== undefined) open.text += ` ${word}`;
    else if (word.startsWith('(') && !word.endsWith(')')) open = { first: word, text: word };
    else merged.push(word);
    if (open !== undefined && word.endsWith(')')) {
      merged.push(open.text);
      open = undefined;
    }
  }
  return open === undefined ? merged : `Unmatched parenthesis in acl selector starting at '${open.first}'.`;
}

/** Applies rules in order. Stops at the first invalid rule and returns its error message. */
export function* applyRules(user: User, words: readonly string[], defaults: RuleDefaults): Steps<Problem> {
  const rules = yield* mergeSelectors(words);
  if (typeof rules === 'string') return rules;
  for (const [i, rule] of rules.entries()) {
    const problem = yield* applyRule(user, rule, defaults);
    if (problem !== undefined) return `Error in ACL SETUSER modifier '${rule}': ${problem}`;
    if (i % RULES_PER_STEP === 0) yield;
  }
  return undefined;
}

/** Applies one rule. Yields because a selector may contain very many rules. */
export function* applyRule(user: User, rule: string, defaults: RuleDefaults): Steps<Problem> {
  if (!rule.startsWith('(')) return user.apply(rule, defaults);
  if (!rule.endsWith(')')) return SYNTAX;
  const selector = new Selector(defaults.off);
  for (const [i, word] of rule.slice(1, -1).split(' ').entries()) {
    const problem = word === '' ? undefined : selector.apply(word);
    if (problem !== undefined) return problem;
    if (i % RULES_PER_STEP === 0) yield;
  }
  user.addSelector(selector);
  return undefined;
}
