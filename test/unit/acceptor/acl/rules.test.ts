/** Parsing ACL rules into users, and describing users as rules. */

import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyRule } from '../../../../src/acceptor/acl/rules.js';
import type { User } from '../../../../src/acceptor/acl/user.js';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { CATEGORIES } from '../../../../src/config/commands/spec.js';
import { COMMANDS, commandByFullName, PUBLIC_COMMANDS } from '../../../../src/config/commands/table.js';
import { COMMAND_MAX } from '../../../../src/engine/layout/command.js';
import { RIGHTS_BITS } from '../../../../src/engine/layout/rights.js';
import { problemOf, userOf } from './user-of.js';

const hash = (text: string) => createHash('sha256').update(text).digest('hex');
const commandsOf = (user: User) => user.selectors[0].describeCommands();
const allows = (user: User, name: string, first?: string) => {
  const command = commandByFullName(name);
  if (command === undefined) throw new Error(name);
  return user.selectors[0].allowsCommand(command, first);
};

describe('a user', () => {
  it('starts without permissions', () => {
    expect(userOf('').describe()).toBe('off sanitize-payload resetchannels -@all');
    expect(userOf('').isUnrestricted).toBe(false);
  });

  it('is unrestricted only if one selector has all commands, keys and channels', () => {
    expect(userOf('allcommands allkeys allchannels').isUnrestricted).toBe(true);
    for (const less of ['-get', '-config|set', '-@dangerous', 'resetkeys', 'resetchannels', 'nocommands'])
      expect(userOf(`+@all ~* &* ${less}`).isUnrestricted).toBe(false);
    expect(userOf('+@all ~* &* -get +get').isUnrestricted).toBe(true);
    expect(userOf('+@all (~* &*)').isUnrestricted).toBe(false);
  });

  it('stores passwords only as hashes', () => {
    const user = userOf(`on >one #${hash('two')} >one`);
    expect(user.passwords).toEqual([hash('one'), hash('two')]);
    expect(user.accepts(Buffer.from('two'))).toBe(true);
    expect(user.accepts(Buffer.from('three'))).toBe(false);
    expect(userOf(`on >one >two <one !${hash('two')}`).passwords).toEqual([]);
    expect(userOf('on >one nopass').accepts(Buffer.from('any'))).toBe(true);
    expect(userOf('on nopass >one').accepts(Buffer.from('any'))).toBe(false);
    expect(userOf('>one off').accepts(Buffer.from('one'))).toBe(false);
    expect(userOf('on >one resetpass').accepts(Buffer.from('one'))).toBe(false);
  });

  it('equals a new user after reset', () => {
    expect(userOf('on >a ~* &* +@all (+get ~b) skip-sanitize-payload reset').describe()).toBe(userOf('').describe());
  });

  it.each([
    ['nonsense', 'Syntax error'],
    ['%~a', 'Syntax error'],
    ['%', 'Syntax error'],
    ['%RR~a', 'Syntax error'],
    ['~a b', 'Syntax error'],
    ['+debug|', 'Syntax error'],
    ['(nonsense)', 'Syntax error'],
    ['+nix', 'Unknown command or category name in ACL'],
    ['-config|nix', 'Unknown command or category name in ACL'],
    ['+get|a|b', 'Unknown command or category name in ACL'],
    ['+@nix', 'Unknown command or category name in ACL'],
    ['+config|get|a', 'Allowing first-arg of a subcommand is not supported'],
    ['#abc', 'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters'],
    ['<nix', 'The password you are trying to remove from the user does not exist'],
  ])('rejects %s', (rule, reason) =>
    expect(problemOf(rule)).toBe(`Error in ACL SETUSER modifier '${rule}': ${reason}`),
  );

  it('rejects a pattern after the * pattern, and an unclosed selector', () => {
    expect(problemOf('~*', '~a')).toMatch(/Try 'resetkeys'/);
    expect(problemOf('&*', '&a')).toMatch(/Try 'resetchannels'/);
    expect(problemOf('(~a', '+get')).toBe("Unmatched parenthesis in acl selector starting at '(~a'.");
  });
});

describe('commands', () => {
  it('a container includes its subcommands', () => {
    const user = userOf('+config -config|set');
    expect(allows(user, 'config|get')).toBe(true);
    expect(allows(user, 'config|set')).toBe(false);
    expect(commandsOf(user)).toBe('-@all +config -config|set');
    expect(commandsOf(userOf('+config|get +config'))).toBe('-@all +config');
  });

  it('a first-argument rule allows an otherwise forbidden command', () => {
    const user = userOf('+select|0 +debug|object');
    expect(allows(user, 'select', '0')).toBe(true);
    expect(allows(user, 'select', '1')).toBe(false);
    expect(allows(user, 'debug', 'OBJECT')).toBe(true);
    expect(commandsOf(user)).toBe('-@all +select|0 +debug|object');
    expect(allows(userOf('+select|0 -select'), 'select', '0')).toBe(false);
  });

  it.each(CATEGORIES)('@%s matches ACL CAT', (category) => {
    const user = userOf(`+@${category}`);
    const subcommands = PUBLIC_COMMANDS.flatMap((command) => [command, ...command.subcommands.values()]);
    for (const each of subcommands) {
      const container = commandByFullName(each.container ?? each.name);
      const isIn = each.categories.includes(category) || (container?.categories.includes(category) ?? false);
      expect([each.name, allows(user, each.name)]).toEqual([each.name, isIn]);
    }
  });

  it('rules for unsupported commands are kept but have no effect', () => {
    const rules = '+@all -@admin -vadd -xinfo|stream -ts.add -@search -@array';
    expect(commandsOf(userOf(rules))).toBe(rules);
    expect(commandsOf(userOf('+hget +xinfo|stream +select|0'))).toBe('-@all +hget +xinfo|stream +select|0');
    expect(userOf('on ~* &* +@all -vadd').isUnrestricted).toBe(true);
  });

  it("Valkey's alldbs is accepted, and its database restrictions are rejected", () => {
    expect(userOf('on nopass ~* &* alldbs +@all (~x alldbs +get)').describe()).not.toContain('dbs');
    for (const rule of ['resetdbs', 'db=0,2', '(~x db=5 +get)']) expect(problemOf(rule)).toMatch('have all databases');
  });

  it('memcached commands follow the permission of their Redis equivalent', () => {
    const memcached = COMMANDS.filter(({ needs }) => needs !== undefined);
    expect(memcached.length).toBeGreaterThan(10);
    for (const { id, needs } of memcached) {
      expect(userOf(`+${needs}`).selectors[0].commands.has(id)).toBe(true);
      expect(userOf(`+@all -${needs}`).selectors[0].commands.has(id)).toBe(false);
    }
  });

  it("each have a bit in the engine's block", () => expect(RIGHTS_BITS * 8).toBe(COMMAND_MAX));
});

const name = fc.stringMatching(/^[a-z*?:[\]\xe9\xff-]{1,6}$/);
const command = fc.constantFrom(...PUBLIC_COMMANDS.map((each) => each.name));
const subcommand = fc.constantFrom('config|get', 'config|set', 'client|id', 'client|kill', 'acl|log', 'object|freq');
const selectorRule = fc.oneof(
  fc.tuple(fc.constantFrom('+', '-'), fc.oneof(command, subcommand)).map(([sign, each]) => sign + each),
  fc.tuple(fc.constantFrom('+@', '-@'), fc.constantFrom(...CATEGORIES, 'all')).map(([sign, each]) => sign + each),
  fc.tuple(fc.constantFrom('~', '%R~', '%W~', '%RW~', '&'), name).map(([sign, each]) => sign + each),
  fc.constantFrom('+select|0', '+select|1', '+debug|object', '+get|a', 'resetkeys', 'resetchannels'),
);
const rule = fc.oneof(
  { weight: 8, arbitrary: selectorRule },
  fc.array(selectorRule, { maxLength: 4 }).map((rules) => `(${rules.join(' ')})`),
  name.map((password) => `>${password}`),
  fc.constantFrom('on', 'off', 'nopass', 'resetpass', 'clearselectors', 'skip-sanitize-payload', 'reset'),
);

it("a user's description reproduces the user", () => {
  let withSelectors = 0;
  fc.assert(
    fc.property(fc.array(rule, { maxLength: 20 }), (rules) => {
      // Leave out the * patterns, because any pattern after them is an error.
      const given = rules.filter((each) => !/^[~&]\*+$/.test(each));
      const user = userOf('');
      for (const each of given) atOnce(applyRule(user, each, { allChannels: false }));
      if (user.selectors.length > 1) withSelectors++;
      const again = userOf('');
      for (const each of splitRules(user.describe()))
        expect(atOnce(applyRule(again, each, { allChannels: true }))).toBeUndefined();
      expect(again.describe()).toBe(user.describe());
      expect(again.selectors.map(({ commands }) => commands)).toEqual(user.selectors.map(({ commands }) => commands));
      expect(again.selectors.map(({ keys, channels }) => [keys, channels])).toEqual(
        user.selectors.map(({ keys, channels }) => [keys, channels]),
      );
    }),
    { numRuns: 200, seed: 20261121 },
  );
  expect(withSelectors).toBeGreaterThan(20);
});

/** Splits at spaces, but keeps each selector as one rule. */
function splitRules(text: string): readonly string[] {
  return text.match(/\([^)]*\)|\S+/g) ?? [];
}
