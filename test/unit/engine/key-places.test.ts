/**
 * The engine and the acceptor find the same keys, for every kind of key specification. The engine gets each one as the
 * specification of BITCOUNT, which takes any number of arguments.
 */
import { describe, expect, it, vi } from 'vitest';
import { encodeKeys } from '../../../src/config/commands/encode-keys.js';
import { eachKey } from '../../../src/config/commands/find-keys.js';
import { countedKeys, type KeySpec, keyAt, keysFrom } from '../../../src/config/commands/key-spec.js';
import { type Command, commandByName } from '../../../src/config/commands/table.js';
import { COMMAND_ENTRY } from '../../../src/engine/layout/command.js';
import { NOTE_READ } from '../../../src/engine/layout/note.js';
import { Failure } from '../../../src/rings/messages/value.js';
import type { Engine } from '../../../src/shards/wasm/engine.js';
import { Random } from '../../support/random.js';
import { request } from '../../support/resp.js';
import { Stack } from '../../support/stack.js';

// biome-ignore format: a table
const SPECS = {
  BLPOP: [{ ...keysFrom(1, 'RW', 'access', 'delete'), last: -2 }],
  SUNIONSTORE: [keyAt(1, 'OW', 'update'), keysFrom(2, 'RO', 'access')],
  SINTERCARD: [countedKeys(1, 'RO', 'access')],
  ZUNIONSTORE: [keyAt(1, 'OW', 'update'), countedKeys(2, 'RO', 'access')],
  MSETEX: [{ ...countedKeys(1, 'OW', 'update'), step: 2 }],
  EVAL: [countedKeys(2, 'RW', 'access', 'update')],
  XREADGROUP: [{ ...keysFrom(1, 'RO', 'access'), limit: 2, keyword: { word: 'streams', options: [['group', 2]] } }],
  SORT: [
    keyAt(1, 'RO', 'access'),
    { ...keyAt(2, 'OW', 'update'), keyword: { word: 'store', options: [['by', 1], ['get', 1]] } },
  ],
  GEORADIUS: [
    keyAt(1, 'RO', 'access'),
    { ...keyAt(2, 'OW', 'update'), keyword: { word: 'store', alternative: 'storedist', options: [] } },
  ],
} satisfies Record<string, KeySpec[]>;
type Shape = keyof typeof SPECS;

const commandOf = (shape: Shape): Command => ({ ...(commandByName('bitcount') as Command), keys: SPECS[shape] });

it.each([
  ['BLPOP a b 0', 'a b'],
  ['SINTERCARD 2 a b LIMIT 1', 'a b'],
  ...['0', '-1', '3', '01', '1x', '4294967297'].map((numkeys) => [`SINTERCARD ${numkeys} a b`, '']),
  ['ZUNIONSTORE d 2 a b WEIGHTS 1 2', 'd a b'],
  ['ZUNIONSTORE d x a', 'd'],
  ['MSETEX 2 a 1 b 2 NX', 'a b'],
  ['EVAL script 0 a', ''],
  ['XREADGROUP COUNT 1 GROUP g streams STREAMS a streams 0 0', 'a streams'],
  ['SORT a GET store ALPHA', 'a'],
  ['SORT a STORE b store store ALPHA', 'a store'],
  ['SORT a STORE', 'a'],
  ['GEORADIUS a STORE b STOREDIST store ASC', 'a store'],
])('%s has the keys "%s"', (line, keys) => {
  const [shape, ...args] = line.split(' ');
  expect(Array.from(eachKey(commandOf(shape as Shape), args), ({ key }) => key).join(' ')).toBe(keys);
});

const NUMBERS = ['0', '1', '1', '2', '2', '3', '-1', '01', '', '4294967297'];
const WORDS = [...NUMBERS, 'r', 'w', 'x', 'STORE', 'store', 'storedist', 'Streams', 'streams', 'GROUP', 'by', 'get'];

describe.each(Object.keys(SPECS) as Shape[])('with the keys of %s', (shape) => {
  const command = commandOf(shape);
  const random = new Random(1);
  const requests = Array.from({ length: 300 }, () =>
    Array.from({ length: random.between(1, 7) }, () => random.pick(WORDS)),
  );

  function start(): Stack {
    const stack = new Stack();
    for (const { bytes, exports } of [stack.engine, ...stack.shards]) {
      const entry = exports.commandEntry(command.id);
      encodeKeys(command, bytes.subarray(entry, entry + COMMAND_ENTRY));
    }
    return stack;
  }

  it('a shard reports the same keys as read', async () => {
    const stack = start();
    await stack.line('CLIENT TRACKING ON');
    const shard = stack.shards[0] as Engine;
    const read: string[] = [];
    shard.onNote = (event, _database, key, bytes) => {
      if (event === NOTE_READ) read.push(Buffer.from(shard.bytes.subarray(key, key + bytes)).toString());
    };
    for (const args of requests) {
      await stack.ask('BITCOUNT', ...args);
      expect(read.splice(0), JSON.stringify(args)).toEqual(Array.from(eachKey(command, args), ({ key }) => key));
    }
  });

  it('the framer allows exactly the requests whose keys are allowed', async () => {
    const stack = start();
    const client = stack.connectAs('user', 'on nopass +@all %R~r %W~w ~[0-9sS]*');
    vi.spyOn(stack.access, 'refusal').mockReturnValue(new Failure('NOPERM'));
    for (const args of requests) {
      client.send(request('BITCOUNT', ...args));
      await stack.settle();
      const isAllowed = [...eachKey(command, args)].every(
        ({ key, spec }) => /^[0-9sS]/.test(key) || ['r RO', 'w OW'].includes(`${key} ${spec.access}`),
      );
      expect(String(client.takeBytes()), JSON.stringify(args)).toMatch(isAllowed ? /^(:0|-ERR)/ : /^-NOPERM/);
    }
  });
});
