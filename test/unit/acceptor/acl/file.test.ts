import { describe, expect, it } from 'vitest';
import { formatAclFile, parseAclFile } from '../../../../src/acceptor/acl/acl-file.js';
import { Users } from '../../../../src/acceptor/acl/users.js';
import { atOnce } from '../../../../src/acceptor/scheduling/slices.js';
import { configOf, LiveConfig } from '../../../../src/config/index.js';

const DEFAULTS = { allChannels: false };

describe('an ACL file', () => {
  it('round-trips through parsing and formatting', () => {
    const lines = [
      'alice on nopass sanitize-payload ~a* &* +@all -get',
      'b\xff off sanitize-payload resetchannels -@all (~x resetchannels -@all +get)',
    ];
    const text = lines.map((line) => `user ${line}\n`).join('');
    const users = atOnce(parseAclFile(text, 'f', DEFAULTS));
    if (typeof users === 'string') throw new Error(users);
    expect(Buffer.concat(atOnce(formatAclFile(users.inOrder()))).toString('latin1')).toEqual(text);
  });

  it('makes an object of a user only when it is needed, and then keeps it', () => {
    const long = Array.from({ length: 300 }, (_, i) => `~key${i}`).join(' ');
    const users = atOnce(parseAclFile(`user a on >pw (+get ~x)\nuser b on\nuser c ${long}\n`, 'f', DEFAULTS));
    if (typeof users === 'string') throw new Error(users);
    const needed = () => [...users.needed].map(({ name }) => name);
    const [listed] = users.inOrder();
    expect([users.size, needed()]).toEqual([3, ['c']]);
    const a = users.get('a');
    expect([a?.describe(), a?.accepts(Buffer.from('pw')), users.get('a') === a]).toEqual([
      listed?.describe(),
      true,
      true,
    ]);
    expect([users.delete('a') === a, users.delete('b'), users.size, needed()]).toEqual([true, undefined, 1, ['c']]);
  });

  it('may have comments, as in Redis 8', () => {
    const users = atOnce(parseAclFile('# user a on\r\n  #b\r\nuser c on\r\n', 'f', DEFAULTS));
    if (typeof users === 'string') throw new Error(users);
    expect([...users.inOrder()].map(({ name }) => name)).toEqual(['c']);
  });

  it('reports all errors with line numbers', () => {
    const text = 'user a on +nix\n\nno user\nuser a on\nuser b ~* ~a +wrong\nuser c (+get\n';
    expect(atOnce(parseAclFile(text, 'f', DEFAULTS))).toBe(
      "f:1: Error in applying operation '+nix': Unknown command or category name in ACL. " +
        'f:3 should start with user keyword followed by the username. ' +
        "WARNING: Duplicate user 'a' found on line 4. " +
        "f:5: Error in applying operation '+wrong': Unknown command or category name in ACL. " +
        "f:5: Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. " +
        "Try 'resetkeys' to start with an empty list of patterns. " +
        'f:6: Unmatched parenthesis in selector definition. ' +
        'WARNING: ACL errors detected, no change to the previously active ACL rules was performed',
    );
  });
});

describe('configured users', () => {
  const usersOf = (options: Parameters<typeof configOf>[0]) => new Users(new LiveConfig(configOf(options).config));

  it('begin with the default user, whose password is requirepass', () => {
    expect([...usersOf({}).describe()]).toEqual(['default on nopass sanitize-payload ~* &* +@all']);
    expect([...usersOf({}).lines()]).toEqual([]);
    const users = usersOf({ requirepass: 'p' });
    expect(users.default.isOpen).toBe(false);
    expect(users.default.accepts(Buffer.from('p'))).toBe(true);
    expect([...users.lines()]).toEqual([]);
  });

  it('round-trip through user directives', () => {
    const users = usersOf({ requirepass: 'p', user: 'alice on >a ~x +get\ndefault off' });
    expect([...users.all].map(({ name }) => name)).toEqual(['alice', 'default']);
    expect(users.default.enabled).toBe(false);
    expect([...users.lines()][1]).toBe('default off sanitize-payload resetchannels -@all');
    expect([...usersOf({ user: [...users.lines()].join('\n') }).describe()]).toEqual([...users.describe()]);
  });

  it('get all channels if acl-pubsub-default is allchannels', () => {
    expect(usersOf({ user: 'a on', aclPubsubDefault: 'allchannels' }).get('a')?.describe()).toContain('&*');
  });

  it('are rejected with a one-line error if invalid', () => {
    expect(() => usersOf({ user: 'a on +nix' })).toThrow(
      "user a: Error in ACL SETUSER modifier '+nix': Unknown command or category name in ACL",
    );
    expect(() => usersOf({ user: 'a on\na off' })).toThrow('Duplicate user found');
    expect(() => usersOf({ user: 'a on', aclfile: 'f' })).toThrow('not in both');
    expect(() => usersOf({ aclfile: '/nowhere/users.acl' })).toThrow('Error loading ACLs, opening file');
  });
});
