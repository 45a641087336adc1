/** RESTORE accepts DUMP payloads from any version of Redis and Valkey. */

import { expect, it } from 'vitest';
import { payload } from '../../support/dicts.js';
import { Stack } from '../../support/stack.js';

it.each([
  ['Redis 7.4', '00 03556c6d', 12],
  ['Valkey 9', '00 03556c6d', 80],
  ['Redis 8.6, with what modules keep of the key', 'f3 01 6b6d6574 02 05 05 0161 00 00 03556c6d', 13],
])('restores a string of %s', async (_, body, version) => {
  const stack = new Stack();
  expect(await stack.ask('RESTORE', 'city', 0, payload(body, version))).toBe('+OK\r\n');
  expect(await stack.ask('GET', 'city')).toBe('$3\r\nUlm\r\n');
});

it.each([
  ['a hash with a template', '1d 00', /^-ERR.* a hash/],
  ['a set whose members expire', '23 0000000000000000 01 00 0161', /^-ERR.* a set/],
  ['a truncated stream', '1b 00', /^-ERR Bad data format/],
  ['half of what modules keep of a key', 'f3 02 6b6d6574 02 05 00', /^-ERR Bad data format/],
  ['a type that nobody knows', '3c 00', /^-ERR Bad data format/],
])('refuses %s', async (_, body, reason) => {
  const stack = new Stack();
  expect(await stack.ask('RESTORE', 'a', 0, payload(body, 15))).toMatch(reason);
  const wrong = payload('00 03556c6d', 12);
  wrong[wrong.length - 1] = 1;
  expect(await stack.ask('RESTORE', 'a', 0, wrong)).toMatch(/^-ERR DUMP payload version or checksum are wrong/);
  expect(await stack.ask('EXISTS', 'a')).toBe(':0\r\n');
});
