/** Validation of rooms, names, messages and events, and the rate limit. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { eventOf } from '../../../../../src/http/chat/room/events.js';
import { movesBetween } from '../../../../../src/http/chat/room/people.js';
import { RateLimit } from '../../../../../src/http/chat/room/rate.js';
import { identityOf, nameOf, roomOf, textOf } from '../../../../../src/http/chat/room/rules.js';
import { anyText } from '../../../../support/any-text.js';

describe('rooms', () => {
  it.each([
    ['lobby', 'lobby'],
    [' Tea-2 ', 'tea-2'],
    ['0', '0'],
    ['a'.repeat(32), 'a'.repeat(32)],
  ])('%s is %s', (text, room) => expect(roomOf(text)).toBe(room));

  it.each(['', ' ', '-a', 'a b', 'a:b', 'ü', 'a{b}', '*', 'a'.repeat(33)])("'%s' is invalid", (text) => {
    expect(() => roomOf(text)).toThrow(/^a room's name is made of/);
  });
});

describe('names', () => {
  it.each([
    ['Ada', 'Ada'],
    ['  Ada   Lovelace ', 'Ada Lovelace'],
    ['J\u0308urgen', 'J\u0308urgen'],
    ['Ju\u0308rgen', 'J\u00fcrgen'],
    ['李', '李'],
    ['𝒜'.repeat(24), '𝒜'.repeat(24)],
  ])('%s is %s', (text, name) => expect(nameOf(text)).toBe(name));

  it.each(['', '.', '<b>', 'a\u0000b', 'a\u202eb', '-a', 'a"b', 'a\u200bb', 'a'.repeat(25)])(
    "'%s' is invalid",
    (text) => {
      expect(() => nameOf(text)).toThrow(/^a name is made of/);
    },
  );

  it('compare equal regardless of case and width', () => {
    expect(identityOf('ADA')).toBe(identityOf('ada'));
    expect(identityOf(nameOf('Ａda'))).toBe(identityOf('ada'));
  });
});

describe('messages', () => {
  it('are stripped of control characters and limited in length', () => {
    expect(textOf(' a\x1b[2Jb\r\nc\u202ed ')).toBe('a [2Jb\nc d');
    expect(textOf('a\rb\n\n c\n')).toBe('a b\n\n c');
    expect(() => textOf('a\n'.repeat(21))).toThrow('a message has at most 20 lines');
    expect(textOf('<b>&amp;')).toBe('<b>&amp;');
    expect(textOf('𝒜'.repeat(1000))).toHaveLength(2000);
    expect(() => textOf('a'.repeat(1001))).toThrow('the message has 1001 characters, and at most 1000 are allowed');
    expect(() => textOf(' \n')).toThrow('the message is empty');
  });

  it('are sanitised idempotently', () => {
    fc.assert(
      fc.property(anyText(40), (text) => {
        let clean = '';
        try {
          clean = textOf(text);
        } catch {
          return;
        }
        expect(textOf(clean)).toBe(clean);
        expect(clean.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/u);
      }),
    );
  });
});

describe('events', () => {
  const message = { type: 'message', n: 1, name: 'Ada', text: 'hi', at: 1_700_000_000_000 };

  it('keep only the known fields', () => {
    expect(eventOf(JSON.stringify(message))).toEqual(message);
    expect(eventOf(JSON.stringify({ ...message, more: '<script>' }))).toEqual(message);
    expect(eventOf('{"type":"left","name":"Ada"}')).toEqual({ type: 'left', name: 'Ada' });
  });

  it.each([
    ...['', 'null', '1', '[]', '"x"', '{', '{}', '{"type":"left"}', '{"type":"kicked","name":"Ada"}'],
    ...[
      { n: 0 },
      { n: 1.5 },
      { n: '1' },
      { name: '' },
      { name: 'a\u0007' },
      { name: 1 },
      { text: '' },
      { text: 'a\x1b[2J' },
      { text: 'a'.repeat(1001) },
      { at: 'now' },
      { at: 1e300 },
    ].map((wrong) => JSON.stringify({ ...message, ...wrong })),
  ])('are not parsed from %s', (json) => expect(eventOf(json)).toBeUndefined());

  it('never make the parser throw', () => {
    fc.assert(fc.property(fc.oneof(fc.string(), fc.json()), (json) => void eventOf(json)));
  });
});

describe('the rate limit', () => {
  it('allows a burst of five, then one per second', () => {
    const rate = new RateLimit();
    const says = (at: number) => {
      try {
        rate.check(at);
        return true;
      } catch {
        return false;
      }
    };
    expect([0, 0, 0, 0, 0, 0, 0].map(says)).toEqual([true, true, true, true, true, false, false]);
    expect([900, 1000, 1000, 2000].map(says)).toEqual([false, true, false, true]);
    expect([60_000, 60_000, 60_000, 60_000, 60_000, 60_000].map(says)).toEqual([...Array(5).fill(true), false]);
  });
});

it('reports joins and leaves', () => {
  expect(movesBetween(['a', 'b'], ['b', 'c'])).toEqual({ come: ['c'], gone: ['a'] });
});
