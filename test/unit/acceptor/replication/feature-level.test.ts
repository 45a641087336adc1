/** What a node refuses at feature level 1. Gate and shards are tested apart, so that neither covers for the other. */
import { describe, expect, it } from 'vitest';
import { levelOfCommand } from '../../../../src/config/commands/levels.js';
import { PUBLIC_COMMANDS } from '../../../../src/config/commands/table.js';
import { Stack } from '../../../support/stack.js';

/** A DUMP payload without a checksum. */
const payload = (type: number, body: string) => Buffer.from([type, ...Buffer.from(body), 9, ...Buffer.alloc(9)]);
const SET = payload(2, '\x01\x01m');

describe.each([1, 4])('the gate with %i shards', (shards) => {
  function atLevelOne(): Stack {
    const stack = new Stack({ shards });
    stack.gate.set({ level: 1 });
    return stack;
  }

  it('refuses every newer command, in order with the other replies', async () => {
    const stack = atLevelOne();
    const newer = PUBLIC_COMMANDS.filter(({ id }) => levelOfCommand(id) > 1);
    expect(newer.map(({ name }) => name)).toEqual(expect.arrayContaining(['hset', 'hget', 'smove']));
    for (const [i, { name, arity }] of newer.entries()) {
      const args = Array.from({ length: Math.abs(arity) - 1 }, () => '1');
      expect(await stack.askAll(['INCR', 'n'], [name, ...args], ['EXISTS', '1'])).toEqual([
        `:${i + 1}\r\n`,
        expect.stringContaining(`-FEATURELEVEL '${name}' needs feature level`),
        ':0\r\n',
      ]);
    }
  });

  it('refuses RESTORE only for a newer type', async () => {
    const stack = atLevelOne();
    expect(await stack.ask('RESTORE', 'k', '0', payload(0, '\x01v'))).toBe('+OK\r\n');
    for (const newer of [SET, payload(4, 'x'.repeat(600_000))]) {
      expect(await stack.ask('RESTORE', 'k', '0', newer, 'REPLACE')).toMatch(/^-FEATURELEVEL .* feature level 2, /);
    }
    expect(await stack.ask('RESTORE', 'other', '0', '')).toMatch(/^-ERR DUMP payload/);
    expect(await stack.line('GET k')).toBe('$1\r\nv\r\n');
  });
});

it('a shard at level 1 fails the RESTORE of a set, as the release that logged it did', async () => {
  const stack = new Stack();
  for (const { exports } of stack.shards) exports.setLevel(1);
  await stack.line('SET k v');
  expect(await stack.ask('RESTORE', 'k', '0', SET, 'REPLACE')).toMatch(/^-FEATURELEVEL /);
  expect(await stack.line('GET k')).toBe('$1\r\nv\r\n');
});
