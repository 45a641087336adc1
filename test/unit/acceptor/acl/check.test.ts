/** ACL checks of commands, keys and channels. */
import { describe, expect, it } from 'vitest';
import { mayListen, refusalOf, refusalText } from '../../../../src/acceptor/acl/check.js';
import { type Command, commandByFullName } from '../../../../src/config/commands/table.js';
import { userOf } from './user-of.js';

/** Returns `reason object` if a user with these rules may not make the request. */
function refused(rules: string, request: string): string | undefined {
  const words = request.split(' ');
  const [first = '', second = ''] = words;
  const sub = commandByFullName(`${first}|${second}`);
  const command = sub ?? (commandByFullName(first) as Command);
  const refusal = refusalOf(userOf(rules), command, words.slice(sub === undefined ? 1 : 2));
  return refusal === undefined ? undefined : `${refusal.reason} ${refusal.object}`;
}

describe('keys', () => {
  it.each([
    ['+@all ~a*', 'get ab', undefined],
    ['+@all ~a*', 'get b', 'key b'],
    ['+@all ~a*', 'mset a1 b a2 b', undefined],
    ['+@all ~a*', 'mset a1 b c b', 'key c'],
    ['+@all ~a*', 'del a1 a2 b', 'key b'],
    ['+@all ~a*', 'object freq b', 'key b'],
    ['+@all ~a*', 'memory usage b', 'key b'],
    ['+@all %R~r* %W~w*', 'get r', undefined],
    ['+@all %R~r* %W~w*', 'get w', 'key w'],
    ['+@all %R~r* %W~w*', 'set w 1', undefined],
    ['+@all %R~r* %W~w*', 'set w 1 get', 'key w'],
    ['+@all %R~r* %W~w*', 'set r 1', 'key r'],
    ['+@all %R~r* %W~w*', 'copy r w', undefined],
    ['+@all %R~r* %W~w*', 'copy w r', 'key w'],
    ['+@all %R~r* %W~w*', 'incr w', 'key w'],
    ['+@all %R~r* %W~w*', 'bitfield r get u4 0', undefined],
    ['+@all %R~r* %W~w*', 'bitfield r set u4 0 1', 'key r'],
    // An existence check needs either read or write access.
    ['+@all %R~r* %W~w*', 'exists r w', undefined],
    ['+@all %R~r* %W~w*', 'exists x', 'key x'],
    ['+@all', 'ping', undefined],
  ])('%s: %s', (rules, request, expected) => expect(refused(rules, request)).toBe(expected));
});

describe('selectors', () => {
  it.each([
    ['(+get ~a) (+set ~b)', 'get a', undefined],
    ['(+get ~a) (+set ~b)', 'set a 1', 'key a'],
    ['(+get ~a) (+set ~b)', 'del a', 'command del'],
    // Permissions of different selectors do not combine.
    ['+@all %R~a (+@all %W~b)', 'copy a b', 'key b'],
    // The reason comes from the selector that matched the most.
    ['+mget ~a (+mget ~a ~b)', 'mget b c', 'key c'],
    ['+mget ~a (+mget ~a ~b)', 'get a', 'command get'],
    ['+publish &a', 'publish b x', 'channel b'],
  ])('%s: %s', (rules, request, expected) => expect(refused(rules, request)).toBe(expected));
});

describe('channels', () => {
  it.each([
    ['+@all &a*', 'publish ab x', undefined],
    ['+@all &a*', 'spublish b x', 'channel b'],
    ['+@all &a*', 'subscribe a1 b', 'channel b'],
    ['+@all &a*', 'ssubscribe a1 a2', undefined],
    // A subscription pattern must equal an allowed pattern.
    ['+@all &a*', 'psubscribe a*', undefined],
    ['+@all &a*', 'psubscribe ab', 'channel ab'],
    ['+@all &a*', 'unsubscribe b', undefined],
    ['+@all &a*', 'punsubscribe', undefined],
    ['+@all', 'publish a x', 'channel a'],
  ])('%s: %s', (rules, request, expected) => expect(refused(rules, request)).toBe(expected));

  it('may be subscribed to if any selector allows it', () => {
    const user = userOf('&a (&b*)');
    expect(mayListen(user, 'bc', false)).toBe(true);
    expect(mayListen(user, 'bc', true)).toBe(false);
    expect(mayListen(user, 'c', false)).toBe(false);
  });
});

describe('commands', () => {
  it.each([
    ['+get ~*', 'set a 1', 'command set'],
    ['+@all -config|set', 'config set a b', 'command config|set'],
    // These are always allowed.
    ['-@all', 'auth a b', undefined],
    ['-@all', 'hello 3', undefined],
    ['-@all', 'quit', undefined],
    ['-@all', 'ping', 'command ping'],
  ])('%s: %s', (rules, request, expected) => expect(refused(rules, request)).toBe(expected));

  it('are refused with the messages of Redis 7.2', () => {
    const user = userOf('');
    expect(refusalText(user, { reason: 'command', object: 'config|get' }, false)).toBe(
      "User alice has no permissions to run the 'config|get' command",
    );
    expect(refusalText(user, { reason: 'key', object: 'k' }, false)).toBe('No permissions to access a key');
    expect(refusalText(user, { reason: 'channel', object: 'c' }, true)).toBe(
      "User alice has no permissions to access the 'c' channel",
    );
  });
});
