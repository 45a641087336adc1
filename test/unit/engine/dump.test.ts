/** DUMP, RESTORE and DEBUG DIGEST of values of any size. */
import { expect, it } from 'vitest';
import { dict, LATER, largeDicts, linesOf, payload, requestsFor, smallDicts } from '../../support/dicts.js';
import { dump } from '../../support/payloads.js';
import { Random } from '../../support/random.js';
import { request } from '../../support/resp.js';
import { snapshotOf } from '../../support/snapshot-reader.js';
import { Stack } from '../../support/stack.js';
import { askStrings, expectNoLeak, names } from '../../support/values.js';

const OK = '+OK\r\n';

it('restores what it dumps, with the same digest in another form and on other shards', async () => {
  const keys = [...smallDicts(true), ...largeDicts(true)];
  const from = new Stack({ shards: 4, enableDebugCommand: 'yes', setMaxIntsetEntries: 0 });
  const to = new Stack({ enableDebugCommand: 'yes' });
  for (const key of keys) {
    for (const words of requestsFor(key)) await from.askAll(words);
    expect(await to.ask('RESTORE', key.key, key.expiry, await dump(from, key.key), 'ABSTTL')).toBe(OK);
  }
  expect(linesOf(await snapshotOf(to))).toEqual(linesOf(keys));
  expect(await askStrings(to, 'HKEYS', 'ordered')).toEqual(['z', '', 'm', 'a']);
  const digests = new Set([await from.line('DEBUG DIGEST'), await to.line('DEBUG DIGEST')]);
  expect(digests.size).toBe(1);
  for (const change of ['HSET fields f9 x', 'SREM members 5', 'HPERSIST fields FIELDS 1 f7', 'PERSIST table']) {
    await to.line(change);
    digests.add(await to.line('DEBUG DIGEST'));
  }
  expect(digests.size).toBe(5);
  await expectNoLeak(from);
  await expectNoLeak(to);
});

it.each([0, 16_384, 16_385, 65_536, 65_537, 600_000])('restores a string of %i bytes', async (length) => {
  const stack = new Stack();
  for (const value of [new Random(1).bytes(length), Buffer.alloc(length, 'abc')]) {
    await stack.ask('SET', 'a', value);
    expect(await stack.ask('RESTORE', 'b', 0, await dump(stack, 'a'), 'REPLACE')).toBe(OK);
    expect((await stack.ask('GET', 'b')) === `$${length}\r\n${value.toString('latin1')}\r\n`).toBe(true);
  }
});

it('dumps the value as it was, while another client changes it', async () => {
  const stack = new Stack();
  await stack.ask('SADD', 's', ...names('m', 20_000));
  const before = await stack.ask('DUMP', 's');
  const [reader, writer] = [stack.connect(), stack.connect()];
  reader.send(request('DUMP', 's'));
  writer.send(Buffer.concat([request('SREM', 's', ...names('m', 100)), request('DEL', 's')]));
  await stack.settle();
  expect(reader.takeReplies()[0]?.toString('latin1') === before).toBe(true);
  await expectNoLeak(stack);
});

it('leaves out expired fields, and needs version 12 only for those that will expire', async () => {
  const stack = new Stack({ enableDebugCommand: 'yes' });
  await stack.line('DEBUG SET-ACTIVE-EXPIRE 0');
  await stack.askAll(['HSET', 'h', 'a', 1, 'b', 2], ['HPEXPIRE', 'h', 10, 'FIELDS', 1, 'a']);
  const early = await dump(stack, 'h');
  expect([early[0], early.at(-10)]).toEqual([24, 12]);
  stack.clock.advance(11);
  expect((await dump(stack, 'h')).subarray(0, -8).toString('hex')).toBe('0401016201320900');
  await stack.ask('RESTORE', 'copy', LATER, early, 'ABSTTL');
  expect(await stack.ask('RESTORE', 'h', 0, payload('18 0100000000000000 01 01 0161 0162', 12), 'REPLACE')).toBe(OK);
  expect(linesOf(await snapshotOf(stack))).toEqual(linesOf([dict('hash', 'copy', [['b', '2']], LATER)]));
});

it('keeps the old value if the payload repeats an element or does not fit', async () => {
  const source = new Stack();
  for (const prefix of 'abcdefgh') await source.ask('SADD', 's', ...names(prefix.repeat(30), 10_000));
  const stack = new Stack({ maxmemory: 4 * 1024 ** 2, maxmemoryPolicy: 'noeviction' });
  await stack.line('SADD k old');
  expect(await stack.ask('RESTORE', 'k', 0, await dump(source, 's'), 'REPLACE')).toMatch(/^-OOM/);
  for (const body of ['02 02 0131 c001', '04 02 0161 0162 0161 0163', '0b 0c 02000000 02000000 0500 0500']) {
    expect(await stack.ask('RESTORE', 'k', 0, payload(body, 9), 'REPLACE')).toBe('-ERR Bad data format\r\n');
  }
  expect(await askStrings(stack, 'SMEMBERS', 'k')).toEqual(['old']);
  await expectNoLeak(stack);
});
