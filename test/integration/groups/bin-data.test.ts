/** Keys move from a group with 4 shards to one whose nodes have 1 and 3. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { loadFlushedImport, saveFlushedImport } from '../../../dist/coordinator/partition/data/flushed-import.js';
import { CONFINED } from '../../../dist/coordinator/transactions/runner/flags.js';
import { slotOfText } from '../../../src/base/slots.js';
import { commandId } from '../../../src/config/commands/table.js';
import { BIN_ABSENT, BIN_IMPORTING, BIN_OWNED, BIN_SEALED } from '../../../src/engine/layout/bins.js';
import { ALL_BINS, BinNodes, chunksOf } from '../../support/bin-nodes.js';
import { dictWrite } from '../../support/dict-writes.js';
import { binOfKey, tagIn } from '../../support/groups.js';
import { Random } from '../../support/random.js';
import type { Word } from '../../support/raw-client.js';
import { sized } from '../../support/seed.js';
import { treeRead, treeWrite } from '../../support/tree-writes.js';
import { waitFor } from '../../support/wait.js';

let source: BinNodes;
let target: BinNodes;
let lastToken = 0;

beforeAll(async () => {
  [source, target] = await Promise.all([BinNodes.start([4]), BinNodes.start([1, 3])]);
});
afterAll(() => Promise.all([source?.close(), target?.close()]));
beforeEach(() => Promise.all([source.reset(), target.reset()]));

const range = (count: number): number[] => Array.from({ length: count }, (_, i) => i);
const BIN = 5;
/** The tags of the bin that the tests move or hide, and of owned bins in other shards. */
const [AWAY, HERE, ALSO_HERE] = [BIN, 6, 7].map(tagIn) as [string, string, string];
const TRYAGAIN = expect.stringMatching(/^-TRYAGAIN /);

async function beginImport(bins: readonly number[]): Promise<number> {
  await target.setStates(bins, BIN_IMPORTING, ++lastToken);
  return lastToken;
}

async function exportAll(bins: readonly number[]): Promise<Uint8Array[]> {
  const keys = await source.data.export(bins);
  return chunksOf(keys).finally(() => keys.close());
}

async function move(bins: readonly number[]): Promise<void> {
  const token = await beginImport(bins);
  for (const chunk of await exportAll(bins)) await target.data.load(token, chunk);
  await target.setStates([], BIN_OWNED);
}

describe('a move', () => {
  const NAMES = range(12).map((i) => `n${i}`);
  const STRINGS = range(40).map((i) => `key:${i}`);
  const MOVED = ALL_BINS.filter((bin) => bin % 5 !== 0);

  function stringWrite(random: Random): Word[] {
    const key = random.pick(STRINGS);
    return random.pick<Word[]>([
      ['SET', key, random.word(), ...random.pick([[], ['EX', 9000], ['PX', 5]])],
      ['APPEND', key, 'a'.repeat(random.pick([1, 9000]))],
      ['SETRANGE', key, random.below(700_000), 'edit'],
      ['SETBIT', key, random.below(5000), 1],
      ['INCR', key],
      ['PFADD', `hll:${key}`, random.word()],
      ['BF.INSERT', `bf:${key}`, 'CAPACITY', random.pick([3, 900_000]), 'ITEMS', ...range(30).map(() => random.word())],
      ['JSON.MERGE', `json:${key}`, '$', JSON.stringify({ [random.below(9)]: range(random.pick([2, 2000])) })],
      ['MSET', `filler:${random.below(6000)}`, random.word(), `new:${random.word()}`, 1],
      ['DEL', key, `filler:${random.below(6000)}`],
      ['RENAME', key, random.pick(STRINGS)],
      random.pick<Word[]>([
        ['PERSIST', key],
        ['EXPIRE', key, 9000],
      ]),
      ['EVAL', "redis.call('set', KEYS[1], ARGV[1])", 1, key, random.word()],
    ]);
  }

  async function writeSome(random: Random): Promise<void> {
    const writers = [stringWrite, () => dictWrite(random, NAMES, 0), () => treeWrite(random, NAMES)];
    const writes = (database: number) => [['SELECT', database], ...range(45).map(() => random.pick(writers)(random))];
    const [key, other] = [random.pick(STRINGS), random.pick(STRINGS)];
    await Promise.all([
      source.pipeline(writes(0)),
      source.pipeline(writes(2)),
      source.memcached(`set ${key} ${random.below(99)} 0 1\r\n7\r\ntouch ${other} 9000\r\n`, 2),
    ]);
  }

  /** What the digest leaves out. */
  async function details(group: BinNodes): Promise<unknown[]> {
    const isMoved = (key: string) => MOVED.includes(binOfKey(key));
    const keys = (type: string) => NAMES.map((name) => `${type}:${name}`).filter(isMoved);
    const replies = await group.pipeline([
      ...STRINGS.filter(isMoved).map((key) => ['PEXPIRETIME', key]),
      ...keys('hash').map((key) => ['HPEXPIRETIME', key, 'FIELDS', 10, ...range(10)]),
      ...keys('stream').map((key) => treeRead(key)),
    ]);
    const flags = STRINGS.filter(isMoved).map((key) => `mg ${key} f s\r\n`);
    return [...replies, await group.memcached(flags.join(''), flags.length)];
  }

  it.each([1, 2].slice(0, sized(2)))(
    'ends with equal data although all types are written meanwhile, seed %i',
    async (seed) => {
      const random = new Random(seed);
      await source.pipeline(
        range(12).map((i) => ['MSET', ...range(1000).flatMap((j) => [`filler:${i * 1000 + j}`, j])]),
      );
      for (let i = 0; i < 4; i++) await writeSome(random);
      const token = await beginImport(MOVED);
      const keys = await source.data.export(MOVED);
      for (let rounds = 0; !keys.hasScanned || rounds++ < 6;) {
        const [chunk] = await Promise.all([keys.next(), writeSome(random)]);
        if (chunk !== undefined) await target.data.load(token, chunk);
      }
      await source.setStates(MOVED, BIN_SEALED);
      for (const chunk of await chunksOf(keys)) await target.data.load(token, chunk);
      expect(keys.changed).toBe(0);
      keys.close();
      // Outlives the shortest expiry.
      await new Promise((resolve) => setTimeout(resolve, 6));
      for (const group of [source, target]) await group.setStates(MOVED, BIN_OWNED, 0, BIN_ABSENT);
      const [digest] = await source.digests();
      expect(await target.digests()).toEqual([digest, digest]);
      expect(await details(target)).toEqual(await details(source));
      expect(await target.call(['DBSIZE'])).toBeGreaterThan(8000);
    },
  );

  it('carries values and keys that are longer than a chunk', async () => {
    const many = range(3000).map((i) => `${i}`.padEnd(100, '.'));
    const long = 'x'.repeat(300_000);
    await source.pipeline([
      ['SET', 'string', long.repeat(4)],
      ['SET', long, long],
      ['SADD', `${long}:set`, ...many],
      ['RPUSH', 'list', ...many, long, ...many],
      ['ZADD', 'zset', ...many.flatMap((member, i) => [i % 7, member])],
      ['HSET', 'hash', ...many, long, long],
      ['HSETEX', 'expiring', 'EX', 9000, 'FIELDS', 1500, ...many],
      ...many.map((value) => ['XADD', 'stream', '*', 'field', value]),
      ['XADD', 'stream', '*', 'field', long],
      ['XADD', 'stream', '*', 'field', 'last'],
      ['XGROUP', 'CREATE', 'stream', 'group', 0],
      ['XREADGROUP', 'GROUP', 'group', 'consumer', 'COUNT', 2000, 'STREAMS', 'stream', '>'],
    ]);
    await move(ALL_BINS);
    const [digest] = await source.digests();
    expect(await target.digests()).toEqual([digest, digest]);
    expect(await target.call(['DBSIZE'])).toBe(8);
  });

  it('carries a module value in parts, which snapshots keep while it is unfinished', async () => {
    const items = range(40_000);
    await source.call(['BF.INSERT', AWAY, 'CAPACITY', 400_000, 'ITEMS', ...items]);
    const token = await beginImport([BIN]);
    const chunks = await exportAll([BIN]);
    expect(chunks.length).toBeGreaterThan(1);
    for (const chunk of chunks) {
      await Promise.all([target.parts.replication()?.snapshot(), target.data.load(token, chunk)]);
    }
    await target.setStates([], BIN_OWNED);
    const [digest] = await source.digests();
    expect(await target.digests()).toEqual([digest, digest]);
    expect(await target.call(['BF.MEXISTS', AWAY, ...items], 1)).toEqual(items.map(() => 1));
  });

  it('follows changes that Redis does not announce', async () => {
    await source.pipeline([
      ['XADD', AWAY, '1-1', 'field', 'value'],
      ['XGROUP', 'CREATE', AWAY, 'group', 0],
      ['XGROUP', 'CREATECONSUMER', AWAY, 'group', 'b'],
    ]);
    const keys = await source.data.export([BIN]);
    await chunksOf(keys);
    const changes = ['XREADGROUP GROUP group b STREAMS $ >', 'XCLAIM $ group b 0 1-1', 'XACK $ group 1-1'];
    for (const line of changes) {
      await source.call(line.replace('$', AWAY).split(' '));
      expect([line, keys.changed, (await chunksOf(keys)).length]).toEqual([line, 1, 1]);
    }
    await source.call(['SET', HERE, 1]);
    expect(await keys.next()).toBeUndefined();
    keys.close();
  });

  it('sends the effect of an invalidation that came just before the seal, and refuses later ones', async () => {
    const names = range(6000).map((i) => `${AWAY}${i}`);
    await source.pipeline(names.map((key, i) => ['CACHE.SET', key, 'v', 'TAGS', i % 3]));
    const [token, keys] = [await beginImport([BIN]), await source.data.export([BIN])];
    for (const chunk of await chunksOf(keys)) await target.data.load(token, chunk);
    await source.pipeline([
      ['CACHE.INVALIDATE', 0],
      ['CACHE.STALE', 1],
    ]);
    await source.setStates([BIN], BIN_SEALED);
    expect(await source.call(['CACHE.INVALIDATE', 2])).toEqual(TRYAGAIN);
    for (const chunk of await chunksOf(keys)) await target.data.load(token, chunk);
    keys.close();
    await target.setStates([], BIN_OWNED);
    const entries = (await target.pipeline(names.map((key) => ['CACHE.GET', key]))) as string[][];
    expect(entries.map(([state]) => state)).toEqual(names.map((_, i) => ['miss', 'stale', 'fresh'][i % 3]));
  });

  it('ignores expiry in a sealed bin, which may never end', async () => {
    const keys = await source.data.export([BIN]);
    await source.call(['SET', AWAY, 1, 'PX', 100]);
    await source.setStates([BIN], BIN_SEALED);
    await chunksOf(keys);
    // A shard frees keys by the time of its last write.
    await waitFor(async () => (await source.pipeline([['DEL', tagIn(BIN + 4)], ['DBSIZE']]))[1] === 0);
    expect(await keys.next()).toBeUndefined();
    keys.close();
  });

  it('keeps CAS ids, and the groups give out different ones for the same place in their logs', async () => {
    const casOf = async (group: BinNodes) =>
      BigInt(/ c(\d+)/.exec(await group.memcached(`mg ${AWAY} c\r\n`))?.[1] ?? 0);
    await source.memcached(`set ${AWAY} 9 0 1\r\na\r\n`);
    const old = await casOf(source);
    await move([BIN]);
    expect(await target.memcached(`cas ${AWAY} 9 0 1 ${old}\r\nb\r\n`)).toBe('STORED\r\n');
    const distance = (await casOf(target)) - old;
    expect(distance > 2n ** 44n || distance < -(2n ** 44n)).toBe(true);
  });

  it('keeps the CAS id of a string that was written over RESP', async () => {
    await source.call(['SET', AWAY, 'a']);
    const id = / c(\d+)/.exec(await source.memcached(`mg ${AWAY} c\r\n`))?.[1];
    await move([BIN]);
    expect(await target.memcached(`cas ${AWAY} 0 0 1 ${id}\r\nb\r\n`)).toBe('STORED\r\n');
  });

  it('makes no notifications, and counts as no command', async () => {
    await source.call(['SET', AWAY, 1]);
    await target.pipeline([
      ['CONFIG', 'SET', 'notify-keyspace-events', 'KEAn'],
      ['CONFIG', 'RESETSTAT'],
    ]);
    const listener = await target.nodes[0]?.open();
    await listener?.call('PSUBSCRIBE', '__keyevent*');
    await move([BIN]);
    await target.setStates([BIN], BIN_ABSENT);
    await target.data.purge([BIN], 0);
    expect(await target.call(['INFO', 'commandstats'])).not.toMatch(/cmdstat_(_|set|del)/);
    await target.call(['SET', HERE, 1]);
    expect(JSON.stringify(await listener?.reply())).toContain(JSON.stringify(Buffer.from(HERE)));
    listener?.close();
    await target.call(['CONFIG', 'SET', 'notify-keyspace-events', '']);
  });

  it('completes a string while snapshots keep its first parts', async () => {
    await source.call(['SET', AWAY, range(200_000).join()]);
    const token = await beginImport([BIN]);
    for (const chunk of await exportAll([BIN])) {
      await Promise.all([target.parts.replication()?.snapshot(), target.data.load(token, chunk)]);
    }
    await target.setStates([], BIN_OWNED);
    const [digest] = await source.digests();
    expect(await target.digests()).toEqual([digest, digest]);
  });

  it('fails a WATCH of a key that arrives', async () => {
    await source.call(['SET', AWAY, 1]);
    await target.call(['WATCH', AWAY]);
    await move([BIN]);
    for (const words of [['MULTI'], ['SET', HERE, 1]]) await target.call(words);
    expect(await target.call(['EXEC'])).toBeNull();
  });

  it.each([
    ['RPUSH', AWAY, ...range(9000)],
    ['SET', AWAY, 'v'.repeat(600_000)],
  ])('drops the rest of a value from %s if its first part has gone', async (...words) => {
    await source.call(words);
    const [first, ...rest] = await exportAll([BIN]);
    const token = await beginImport([BIN]);
    await target.data.load(token, first as Uint8Array);
    await target.data.purge([BIN], token);
    for (const chunk of rest) await target.data.load(token, chunk);
    expect([rest.length > 0, (await target.data.sizes()).keys[BIN]]).toEqual([true, 0]);
  });
});

describe('load', () => {
  it('refuses another token, another bin, and a chunk when memory is full', async () => {
    await source.call(['SET', AWAY, 1]);
    const [chunk] = (await exportAll([BIN])) as [Uint8Array];
    const token = await beginImport([BIN + 1]);
    await expect(target.data.load(token + 1, chunk)).rejects.toThrow('the import has ended');
    await expect(target.data.load(token + 1, new Uint8Array(0))).rejects.toThrow('the import has ended');
    await expect(target.data.load(token, chunk)).rejects.toThrow('not being imported');
    await target.call(['SET', ALSO_HERE, 'x'.repeat(4_000_000)]);
    await target.call(['CONFIG', 'SET', 'maxmemory-policy', 'noeviction', 'maxmemory', '2mb']);
    await expect(target.data.load(await beginImport([BIN]), chunk)).rejects.toThrow(/^OOM/);
    await target.data.purge([BIN], lastToken);
    await target.call(['CONFIG', 'SET', 'maxmemory', 0]);
  });

  it('survives damaged chunks, with equal replicas', async () => {
    const random = new Random(3);
    await source.pipeline(
      range(60).map((i) =>
        i % 2 ? treeWrite(random, ['a'], { many: 8, lengths: [0] }) : dictWrite(random, ['a'], 1e6),
      ),
    );
    const chunk = Buffer.concat(await exportAll(ALL_BINS));
    const token = await beginImport(ALL_BINS);
    await expect(target.data.load(token, chunk.subarray(0, -1))).rejects.toThrow('malformed');
    const damaged = range(300).map(() => Buffer.from(chunk));
    for (const copy of damaged) for (let i = 0; i < 3; i++) copy[random.below(copy.length)] = random.below(256);
    const results = await Promise.allSettled(damaged.map((copy) => target.data.load(token, copy)));
    expect(results.some(({ status }) => status === 'rejected')).toBe(true);
    await target.setStates([], BIN_OWNED);
    const [first, second] = await target.digests();
    expect(first).toBe(second);
  });
});

describe('a bin that is not owned', () => {
  const [away, here, also] = [`${AWAY}k`, `${HERE}k`, `${ALSO_HERE}k`];
  const many = range(3000).map((i) => `${i % 2 ? HERE : ALSO_HERE}${i}`);
  const pairs = (keys: readonly string[]) => keys.flatMap((key) => [key, 'new']);
  const REFUSED: Word[][] = [
    ['GET', away],
    ['SET', away, 1],
    ['SET', `${AWAY}${'k'.repeat(40_000)}`, 1],
    ['SET', away, 'v'.repeat(2_000_000)],
    ['MSET', ...pairs([here, away, also])],
    ['MSET', ...pairs([...many, away])],
    ['MSET', here, 'v'.repeat(100_000), away, 1],
    ['DEL', here, also, away],
    ['DEL', here, ...many.slice(0, 1500), away],
    ['EXISTS', here, away],
    ['MGET', ...many, ...many, away],
    ['MSETNX', ...pairs([...many, ...many, away])],
    ['RENAME', here, away],
    ['SUNIONSTORE', here, away],
    ['BLPOP', away, 0],
    ['OBJECT', 'ENCODING', away],
  ];

  it.each([0, 1])('refuses whole commands alike on all replicas, sent to node %i', async (node) => {
    await target.call(['MSET', away, 'old', here, 'old', also, 'old']);
    const before = await target.digests();
    await target.setStates([BIN], BIN_SEALED);
    for (const words of REFUSED) expect([words[0], await target.call(words, node)]).toEqual([words[0], TRYAGAIN]);
    const inUnit = await target.pipeline([['MULTI'], ...REFUSED, ['EXEC']], node);
    expect(inUnit.at(-1)).toEqual(REFUSED.map(() => TRYAGAIN));
    const script = `return redis.call('del', '${here}', '${away}')`;
    expect(await target.call(['EVAL', script, 0], node)).toMatch(/^-ERR .* in another group/);
    expect(await target.digests()).toEqual(before);
    expect(await target.call(['MSET', here, 1, also, 2], node)).toBe('OK');
  });

  it.each([0, 1])(
    'rolls back a script and its transaction if it has declared the key, sent to node %i',
    async (node) => {
      await target.call(['MSET', away, 'old', here, 'old']);
      await target.setStates([BIN], BIN_SEALED);
      const script = ['EVAL', "redis.call('SET', KEYS[1], 'new') return redis.pcall('GET', KEYS[2])", 2, here, away];
      const read = ['EVAL_RO', "return redis.call('GET', KEYS[1])", 1, away];
      const slow = ['EVAL', `for i = 1, 3e6 do end ${script[1]}`, 2, here, away];
      for (const words of [script, read, slow]) {
        const replies = await target.pipeline([words, ['MULTI'], ['SET', here, 'new'], words, ['EXEC']], node);
        expect([replies[0], replies[4]]).toEqual(
          Array(2).fill(expect.stringMatching(/^-TRYAGAIN the script has not run/)),
        );
      }
      expect(await target.call(['GET', here], node)).toBe('old');
    },
  );

  const writeAndCall = (call: string): Word[] => [
    'EVAL',
    `redis.call('SET', '${here}', 'new') redis.pcall(${call})`,
    0,
  ];

  it.each([0, 1])('rolls back a script that was routed while the group had all keys, on node %i', async (node) => {
    onTestFinished(() => void vi.restoreAllMocks());
    await target.call(['MSET', away, 'old', here, 'old']);
    await target.setStates([BIN], BIN_SEALED);
    vi.spyOn(target.nodes[node]?.server.parts.groups, 'isPartitioned', 'get').mockReturnValue(true);
    for (const call of [`'GET', '${away}'`, `'DEL', '${also}', '${away}'`, "'KEYS', '*'", "'FLUSHDB'"])
      expect(await target.call(writeAndCall(call), node), call).toMatch(/^-TRYAGAIN the script has not run/);
    expect(await target.call(['GET', here], node)).toBe('old');
    await target.setStates([], BIN_OWNED);
    expect(await target.call(writeAndCall("'KEYS', '*'"), node)).toBe(null);
    expect(await target.call(['GET', here], node)).toBe('new');
  });

  it('names the bin that a confined script has lost, so that its node can send it there', async () => {
    onTestFinished(() => void vi.restoreAllMocks());
    await target.setStates([BIN], BIN_SEALED);
    const { scripts } = target.parts;
    const describeRun = scripts.describe.bind(scripts);
    vi.spyOn(scripts, 'describe').mockImplementation((...args) => {
      const run = describeRun(...args);
      return { ...run, flags: run.flags | CONFINED };
    });
    const reply = await target.call(['EVAL', "return redis.pcall('SET', KEYS[1], 'new')", 1, away]);
    expect(reply).toBe(`-CROSSSLOT the script has not run, because this group does not own bin ${BIN}`);
  });

  it('refuses memcached requests, silently with noreply', async () => {
    await source.setStates([BIN], BIN_ABSENT);
    const requests = `set ${away} 0 0 1 noreply\r\na\r\nget ${away}\r\nms ${away} 1 q\r\na\r\nget ${here}\r\n`;
    expect(await source.memcached(requests, 3)).toMatch(/^(SERVER_ERROR .*another group.*\r\n){2}END\r\n$/);
  });

  it('refuses the steps of a conditional HTTP write', async () => {
    await source.setStates([BIN], BIN_ABSENT);
    const { internal } = source.parts;
    for (const [name, ...words] of [
      ['_hold', '1', '1', away],
      ['_put', away, '0', 'value'],
    ] as const) {
      const args = words.map((word) => Buffer.from(word));
      expect((await internal.call(BIN % 4, commandId(name), args)).error).toMatch(/^TRYAGAIN /);
    }
  });

  it('makes commands that could cross bins errors', async () => {
    const replies = await source.pipeline([
      ['MOVE', here, 1],
      ['COPY', here, also, 'DB', 1],
      ['SWAPDB', 0, 1],
      ['SORT', here, 'BY', 'weight:*'],
      ['SORT', here, 'GET', `${ALSO_HERE}*`],
      ['SORT', here, 'BY', `${HERE}*`, 'GET', '#', 'GET', `${HERE}:*->field`],
    ]);
    expect(replies).toEqual([...range(5).map(() => expect.stringMatching(/^-ERR .* cluster mode/i)), []]);
  });

  it.each([BIN_ABSENT, BIN_IMPORTING])('hides its keys in state %i until they are purged', async (state) => {
    await source.call(['MSET', here, 1, ...pairs(range(3000).map((i) => `${AWAY}hidden${i}`))]);
    await source.pipeline([
      ['EXPIRE', `${AWAY}hidden0`, 9000],
      ['SELECT', 1],
      ['SET', 'hidden', 1],
    ]);
    const token = state === BIN_ABSENT ? 0 : ++lastToken;
    await source.setStates([BIN, 128], state, token);
    const [size, keys, any, inSlot, info] = await source.pipeline([
      ['DBSIZE'],
      ['KEYS', '*'],
      ['RANDOMKEY'],
      ['CLUSTER', 'COUNTKEYSINSLOT', slotOfText(AWAY)],
      ['INFO', 'keyspace'],
    ]);
    expect([size, keys, any, inSlot]).toEqual([1, [here], here, 0]);
    expect(info).toMatch(/^# Keyspace\r\ndb0:keys=1,expires=0[^\r]*\r\n$/);
    expect(await source.call(['SCAN', BIN % 4, 'COUNT', 4000])).toEqual([expect.any(String), []]);
    await source.pipeline([['CLIENT', 'SETNAME', 'cluster-client'], ['SAVE']]);
    const { dir, dbfilename, snapshotDirname } = source.parts.config.current;
    const file = readFileSync(join(dir, dbfilename), 'latin1');
    expect([file.includes(here), file.includes('hidden')]).toEqual([true, false]);
    expect(await source.parts.replication()?.snapshot()).toBeUndefined();
    const ofLog = readdirSync(join(dir, snapshotDirname)).filter((name) => name.endsWith('.rdb'));
    expect(readFileSync(join(dir, snapshotDirname, ofLog.sort().at(-1) as string), 'latin1')).toContain('hidden2999');
    expect((await source.data.sizes()).keys[BIN]).toBe(3000);
    await source.data.purge(token === 0 ? ALL_BINS : [BIN, 128], token);
    await source.setStates([], BIN_OWNED);
    expect(await source.pipeline([['KEYS', '*'], ['SELECT', 1], ['DBSIZE']])).toEqual([[here], 'OK', 0]);
  });
});

describe('a flush', () => {
  it('ends the exports and imports of its databases', async () => {
    const keys = await source.data.export([BIN]);
    const token = await beginImport([BIN]);
    const check = () => target.data.load(token, new Uint8Array(0));
    for (const group of [source, target]) await group.pipeline([['SELECT', 1], ['FLUSHDB']]);
    await Promise.all([keys.next(), check()]);
    await source.call(['FLUSHALL']);
    await target.call(['EVAL', "redis.call('flushdb')", 0]);
    await expect(keys.next()).rejects.toThrow('flushed');
    await expect(check()).rejects.toThrow('flushed');
    keys.close();
    const fields = Object.entries(saveFlushedImport(target.parts)).map(([name, text]) => [name, Buffer.from(text)]);
    loadFlushedImport(target.parts, {});
    loadFlushedImport(target.parts, Object.fromEntries(fields));
    await expect(check()).rejects.toThrow('flushed');
  });

  it('is refused while one of its bins is sealed', async () => {
    await source.call(['SET', HERE, 1]);
    await source.setStates([BIN], BIN_SEALED);
    const replies = await source.pipeline([['FLUSHALL'], ['FLUSHDB'], ['DBSIZE'], ['SELECT', 1], ['FLUSHDB']]);
    expect(replies).toEqual([TRYAGAIN, TRYAGAIN, 1, 'OK', 'OK']);
  });
});

it('sizes count keys and requests, and estimate bytes from a part of the keys', async () => {
  const before = await target.data.sizes();
  const fill = (tag: string, length: (i: number) => number) =>
    range(24).map((i) => ['MSET', ...range(1000).flatMap((j) => [`${tag}${i}:${j}`, 'v'.repeat(length(j))])]);
  await target.pipeline([...fill(AWAY, (j) => j % 400), ...fill(HERE, () => 10), ['GET', ALSO_HERE]]);
  const { keys, bytes, requests } = await target.data.sizes();
  expect([keys[BIN], keys[6], keys[7], (requests[7] as number) - (before.requests[7] as number)]).toEqual([
    24_000, 24_000, 0, 1,
  ]);
  for (const [bin, tag] of [
    [BIN, AWAY],
    [6, HERE],
  ] as const) {
    const usage = (await target.pipeline(range(1000).map((j) => ['MEMORY', 'USAGE', `${tag}12:${j}`]))) as number[];
    expect((bytes[bin] as number) / (24 * usage.reduce((sum, each) => sum + each))).toBeCloseTo(1, 1);
  }
});
