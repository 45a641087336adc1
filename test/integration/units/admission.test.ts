/** With a log: writes that store far more than their request must be refused before they are committed. */
import { expect, it, vi } from 'vitest';
import type { ShardPort } from '../../../dist/acceptor/shards/shard-port.js';
import { MIB } from '../../../src/engine/layout/memory.js';
import { shrink, start, times } from '../../support/admission.js';
import { request } from '../../support/raw-client.js';

const OOM = expect.stringMatching(/^-OOM/);

it('stops a pipeline soon after memory is full', async () => {
  const { s, log, send, setRoom } = await start({ maxmemory: 16 * MIB });
  const used = (): number => s.server.parts.ports.reduce((sum, { engine }) => sum + engine.exports.usedBytes(), 0);
  setRoom(16 * MIB);
  for (const lines of [
    [`SETRANGE k% ${MIB} x`],
    [`SETBIT k% ${8 * MIB} 1`],
    [`BITFIELD k% GET u8 0 INCRBY u8 #${MIB} 1`],
    [`SETRANGE {a}t ${MIB} x`, 'RENAME {a}t {a}k%'],
    ['BITOP NOT {a}k% a'],
    ['APPEND {a}copy% x'],
    ['MULTI', 'BITOP NOT k% a', 'EXEC'],
  ]) {
    await send([`SETRANGE a ${MIB} x`, ...times(60, 'COPY a {a}copy%')]);
    expect(await send(times(60, ...lines)), lines[0]).toContainEqual(OOM);
    expect(used(), lines[0]).toBeGreaterThan(15 * MIB);
    expect(used(), lines[0]).toBeLessThan(30 * MIB);
    await send(['FLUSHALL']);
    await expect.poll(used, { timeout: 30_000 }).toBeLessThan(MIB);
    log.evictor.check();
  }
});

it('refuses only what may not fit, and keeps batching the rest', async () => {
  const { s, log, send, setRoom } = await start({});
  const [a, b] = s.keys;
  const exec = async (lines: string[]) => (await send(['MULTI', ...lines, 'EXEC'])).at(-1);
  expect(await exec(times(20, `SETRANGE k% ${500 * MIB} x`))).toEqual(OOM);
  expect(await exec([`SETRANGE k ${500 * MIB} x`, ...times(20, 'BITOP NOT k% k')])).toEqual(OOM);
  expect(await s.call('DBSIZE')).toBe(0);

  setRoom(32 * MIB);
  const measured = vi.spyOn(log.admission, 'admitMeasured');
  await send(times(500, `SETBIT ${a} ${64 * MIB} 0`));
  expect(measured).not.toHaveBeenCalled();

  await send(["for i = 1, 1000 do redis.call('zadd', 'z', i, string.rep('m', 400) .. i) end", 'SADD s 1 2']);
  setRoom(4 * MIB);
  expect(await exec(times(50, 'SUNIONSTORE u% s s', 'ZUNIONSTORE t 1 z'))).toHaveLength(100);
  expect(await exec(times(50, 'ZUNIONSTORE t% 1 z'))).toEqual(OOM);
  expect(await send([`COPY ${a} ${b}`, `RENAME ${a} ${b}`, `RENAME ${a} {${a}}2`])).toEqual([OOM, OOM, 'OK']);

  expect(await send([`SETRANGE edited ${3 * MIB} x`, 'SUNIONSTORE {s}2 s'])).toEqual([3 * MIB + 1, 2]);
  await s.server.stop({ saves: false });
  const again = await start({ dir: s.server.parts.config.current.dir });
  expect(await again.send(['STRLEN edited', 'SCARD {s}2', `EXISTS ${a} ${b}`])).toEqual([3 * MIB + 1, 2, 0]);
});

it('counts a JSON write at every place that its path may select', async () => {
  const { log, send, setRoom } = await start({});
  await send([`JSON.SET doc $ [${'0,'.repeat(2999)}0]`]);
  setRoom(8 * MIB);
  const measured = vi.spyOn(log.admission, 'admitMeasured');
  const long = `"${'x'.repeat(4000)}"`;
  expect(await send([`JSON.SET doc $[0] ${long}`, `JSON.MSET doc $[1] ${long}`])).toEqual(['OK', 'OK']);
  expect(measured).not.toHaveBeenCalled();
  const refused = [`JSON.SET doc $[*] ${long}`, `JSON.MSET other $ 1 doc $[2:] ${long}`];
  expect(await send([...refused, 'JSON.SET doc $[2:] 1'])).toEqual([OOM, OOM, 'OK']);
  expect((await send(['MULTI', ...refused, 'EXEC'])).at(-1)).toEqual(OOM);
});

it('counts what earlier writes add to a source', async () => {
  const { log, send, setRoom } = await start({ shards: 1 });
  const long = 'm'.repeat(10_000);
  const copies = times(100, 'SUNIONSTORE copy% s');
  const adds = times(100, `SADD s ${long}%`);
  setRoom(32 * MIB);
  expect((await send(['MULTI', ...adds, ...copies, 'EXEC'])).at(-1)).toEqual(OOM);
  await send(times(100, `RPUSH list% ${long}`));
  const moves = times(100, 'LMOVE list% all LEFT LEFT');
  expect((await send(['MULTI', ...moves, ...times(100, 'SORT all BY nosort STORE d%'), 'EXEC'])).at(-1)).toEqual(OOM);
  // An earlier transaction of the pipeline is still in flight.
  const edit = ['MULTI', `SETRANGE text ${MIB} x`, 'EXEC'];
  expect((await send([...edit, 'MULTI', ...times(50, 'BITOP NOT not% text'), 'EXEC'])).at(-1)).toEqual(OOM);
  await send(['FLUSHALL']);
  // A few elements may be most of their source.
  await send([`ZADD z 0 ${'m'.repeat(MIB)}`]);
  expect((await send(['MULTI', ...times(50, 'ZRANGESTORE r% z 0 0'), 'EXEC'])).at(-1)).toEqual(OOM);
  expect(log.admission.isIdle).toBe(true);
});

it('measures the copies of a union in the same pipeline', async () => {
  const { s, log, send, setRoom } = await start({ shards: 1 });
  await send(times(100, `SADD s% ${'m'.repeat(10_000)}%`));
  setRoom(32 * MIB);
  const before = (s.server.parts.ports[0] as ShardPort).engine.exports.usedBytes();
  let atFirstCheck = 0;
  const admitMeasured = log.admission.admitMeasured.bind(log.admission);
  vi.spyOn(log.admission, 'admitMeasured').mockImplementationOnce(async (describe) => {
    const admitted = await admitMeasured(describe);
    atFirstCheck = (s.server.parts.ports[0] as ShardPort).engine.exports.usedBytes();
    return admitted;
  });
  await send([`SUNIONSTORE all ${times(100, 's%').join(' ')}`, ...times(40, 'SUNIONSTORE copy% all')]);
  expect(atFirstCheck).toBeGreaterThan(before);
  expect(atFirstCheck).toBeLessThan(before + 16 * MIB);
});

it('keeps other writers waiting from the check of a large write to its reply', async () => {
  const { s, log, send } = await start({});
  const [other, reader] = [await s.open(), await s.open()];
  await other.call('SADD', 'source', 1);
  const bytes = await log.admission.admitMeasured(function* (growth) {
    growth.bytes = 1000;
    growth.copies = 100;
    yield;
  });
  const writes = [other.call('SADD', 'source', 2), send([`SETRANGE text ${MIB} x`])];
  await expect.poll(() => s.server.parts.acceptor.connections.filter((one) => one?.isWaiting).length).toBe(2);
  expect([await reader.call('SCARD', 'source'), await reader.call('EXISTS', 'text')]).toEqual([1, 0]);
  log.admission.release(bytes as number);
  expect(await Promise.all(writes)).toEqual([1, [MIB + 1]]);
});

it('checks moves of long elements, also those of blocked clients', async () => {
  const { s, send, setRoom } = await start({});
  const [a, b] = s.keys as [string, string];
  const waiter = s.call('BLMOVEM', a, `{${a}}2`, 'LEFT', 'LEFT', 0);
  await s.waiting(1);
  await send([`RPUSH {${a}}long ${'x'.repeat(5 * MIB)}`]);
  setRoom(4 * MIB);
  expect(await send([`LMOVE {${a}}long ${b} LEFT LEFT`, `RENAME {${a}}long ${a}`])).toEqual([OOM, 'OK']);
  expect(await waiter).toEqual(OOM);
  setRoom(16 * MIB);
  expect(await send([`BLMOVEM ${a} ${b} LEFT LEFT 0`, `LLEN ${b}`])).toEqual([expect.anything(), 1]);
});

it("refuses a result that fits a shard but not the machine's memory", async () => {
  const { s, log, send } = await start({ maxmemory: 16 * MIB });
  vi.spyOn(s.server.parts.config, 'machineBudget', 'get').mockReturnValue(32 * MIB);
  log.evictor.check();
  const lines = [`SETRANGE k ${40 * MIB} x`, `SET k ${'x'.repeat(10 * MIB)}`, `SETRANGE k ${10 * MIB} x`];
  expect(await send(lines)).toEqual([OOM, OOM, 10 * MIB + 1]);
});

it('counts what the patterns of SORT can find', async () => {
  const { send, setRoom } = await start({});
  await send([`SETRANGE {a}v ${MIB} x`, ...times(100, 'RPUSH {a}list v'), 'RPUSH {a}short v']);
  setRoom(64 * MIB);
  const sorts = ['BY nosort GET {a}* STORE {a}d', 'BY nosort GET {a}*', 'BY {a}* ALPHA STORE {a}d'];
  expect(await send(sorts.map((options) => `SORT {a}list ${options}`))).toEqual([OOM, OOM, OOM]);
  expect((await send(['MULTI', `SORT {a}list ${sorts[0]}`, 'EXEC'])).at(-1)).toEqual(OOM);
  expect(await send([`SORT {a}list ${sorts[0]} LIMIT 0 3`, 'SORT {a}list ALPHA STORE {a}d'])).toEqual([3, 100]);
});

const length32 = (n: number): Buffer => Buffer.from(`80${n.toString(16).padStart(8, '0')}`, 'hex');

/** An RDB string of `head`, then its last byte 264 times for each run, then `tail`. LZF takes 3 bytes for a run. */
function compressed(head: readonly number[], runs: number, tail: readonly number[] = []): Buffer {
  const literal = (bytes: readonly number[]) => Buffer.from(bytes.length === 0 ? [] : [bytes.length - 1, ...bytes]);
  const lzf = Buffer.concat([literal(head), Buffer.alloc(3 * runs, 'e0ff00', 'hex'), literal(tail)]);
  return Buffer.concat([Buffer.of(0xc3), length32(lzf.length), length32(head.length + 264 * runs + tail.length), lzf]);
}

/** A listpack of 6601 times the number 1, each of which is the bytes 1, 1. */
const ONES = compressed([0x99, 0x33, 0, 0, 0xc9, 0x19, 1, 1], 50, [0xff]);
const repeated = (count: number, part: (i: number) => Buffer[]): Buffer[] => [
  length32(count),
  ...Array.from({ length: count }, (_, i) => part(i)).flat(),
];

it.each([
  ['a string', 0, [compressed([7], 32_000)]],
  ['a list', 18, repeated(200, () => [Buffer.of(2), ONES])],
  ['a hash', 4, repeated(200, (i) => [Buffer.of(1, i), compressed([7], 150)])],
])('counts what RESTORE unpacks of %s', async (_, type, value) => {
  const { s, setRoom } = await start({});
  const client = await s.open();
  // Version 11, and no checksum.
  const payload = Buffer.concat([Buffer.of(type), ...value, Buffer.of(11), Buffer.alloc(9)]);
  setRoom(6 * MIB);
  expect(await client.call('RESTORE', 'copy', 0, payload)).toEqual(OOM);
  await client.call('MULTI');
  await client.call('RESTORE', 'copy', 0, payload);
  expect(await client.call('EXEC')).toEqual(OOM);
  setRoom(20 * MIB);
  expect(
    await client.call('RESTORE', 'copy', 0, Buffer.concat([payload.subarray(0, 1000), payload.subarray(-10)])),
  ).toMatch(/^-ERR Bad data/);
  expect(await client.call('RESTORE', 'copy', 0, payload)).toBe('OK');
  await s.server.stop({ saves: false });
  const again = await start({ dir: s.server.parts.config.current.dir });
  expect(await again.send(['EXISTS copy'])).toEqual([1]);
});

it('counts the field names that the entries of a stream share in a payload', async () => {
  const { s, log, send, setRoom } = await start({});
  await send([`for i = 1, 100 do redis.call('xadd', 'k', '*', string.rep('x', 30), 1) end`]);
  const client = await s.open();
  client.send(request('DUMP', 'k'));
  const [payload] = (await client.replies(1)) as [Buffer];
  setRoom(2 * payload.length);
  expect(await client.call('RESTORE', 'copy', 0, payload)).toEqual(OOM);
  await client.call('MULTI');
  for (let i = 0; i < 2; i++) await client.call('RESTORE', 'copy', 0, payload, 'REPLACE');
  expect(await client.call('EXEC')).toEqual(OOM);
  setRoom(MIB);
  const measured = vi.spyOn(log.admission, 'admitMeasured');
  expect([await client.call('RESTORE', 'copy', 0, payload), await send(['XLEN copy'])]).toEqual(['OK', [100]]);
  expect(measured).not.toHaveBeenCalled();
});

it('refuses a large request that does not fit, and keeps the order of its connection', async () => {
  const { s, log, send, setRoom } = await start({});
  const [a, b] = s.keys;
  const value = 'x'.repeat(5 * MIB);
  const lines = [`SET ${a} ${value}`, `APPEND ${a} y`, `MSET ${a} ${value} ${b} 1`, `STRLEN ${a}`];
  setRoom(4 * MIB);
  expect(await send(lines)).toEqual([OOM, 1, OOM, 1]);
  setRoom(16 * MIB);
  expect(await send(lines)).toEqual(['OK', value.length + 1, 'OK', value.length]);
  vi.restoreAllMocks();
  const { room } = log.admission;
  await send(times(3, `SET ${a} ${value}`));
  expect(log.admission.room).toBeGreaterThan(room - 2 * value.length);
});

it('refuses a string that is longer than the gaps between the others', async () => {
  const { s, log, send } = await start({ shards: 1 });
  const exports = shrink(s, 64 * MIB);
  await send([...times(28, `SETRANGE kept% ${MIB} x`, `SETRANGE gap% ${MIB - 200_000} x`), ...times(28, 'DEL gap%')]);
  log.evictor.check();
  expect(await send([`SETRANGE k ${16 * MIB} x`, `SET k ${'x'.repeat(16 * MIB)}`, 'SET k 1'])).toEqual([
    OOM,
    OOM,
    'OK',
  ]);
  expect(exports.logFailures()).toBe(0);
});

it('reads leave memory to writes, and do not end the server when they find none', async () => {
  const { s, send } = await start({ shards: 1 });
  await send(['SETRANGE v 16000 x', `RPUSH list${' v'.repeat(1700)}`, 'SETRANGE a 28000000 x']);
  const exports = shrink(s, 64 * MIB);
  const reads = ['SORT_RO list BY nosort GET *', 'LCS a none LEN'];
  const head = (reply: unknown) => (Array.isArray(reply) ? reply.length : reply);
  const refusals = [OOM, expect.stringMatching(/^-.*memory/)];
  expect((await send(reads)).map(head)).toEqual(refusals);
  // After a write, they travel with it through the log.
  expect((await send(['INCR n', ...reads])).map(head)).toEqual([1, ...refusals]);
  expect(exports.logFailures()).toBe(0);
});

it('reads also leave what has been admitted', async () => {
  const { s, log, send } = await start({ shards: 1 });
  await send(['SETRANGE a 6000000 x']);
  shrink(s, 64 * MIB);
  const bytes = await log.admission.admitMeasured(function* (growth) {
    growth.bytes = 40 * MIB;
    yield;
  });
  expect(await send(['LCS a none LEN'])).toEqual([expect.stringMatching(/^-.*memory/)]);
  log.admission.release(bytes as number);
  log.evictor.check();
  expect(await send(['LCS a none LEN'])).toEqual([0]);
});

it.each([[[`SETBIT k% ${8 * MIB} 1`]], [['MULTI', `SETBIT k% ${8 * MIB} 1`, 'EXEC']]])(
  'stops a pipeline soon after its database is full: %s',
  async (lines) => {
    const { s, send } = await start({ maxmemory: 256 * MIB });
    expect(await s.call('CONFIG', 'SET', 'database-maxmemory', '1 8mb')).toBe('OK');
    await send(['SELECT 1', ...times(60, ...lines)]);
    const [keys] = await send(['DBSIZE']);
    expect(keys).toBeGreaterThanOrEqual(7);
    expect(keys).toBeLessThan(16);
    expect((await send(['SELECT 0', ...times(30, ...lines), 'DBSIZE'])).at(-1)).toBe(30);
  },
);

it.each([true, false])(
  'answers write commands that only read when memory is full, appendonly %s',
  async (appendonly) => {
    const { send } = await start({ appendonly, shards: 1, maxmemory: 16 * MIB });
    await send(['GEOADD places 1 1 a', 'SET bits a', 'RPUSH list 2 1']);
    expect(await send(times(40, `SETRANGE k% ${MIB} x`))).toContainEqual(OOM);
    const reads = [
      'GEORADIUS places 1 1 1 km',
      'GEORADIUSBYMEMBER places a 1 km',
      'BITFIELD bits GET u8 0',
      'SORT list',
    ];
    expect(await send([...reads, `BITFIELD bits SET u8 #${2 * MIB} 1`])).toEqual([['a'], ['a'], [97], ['1', '2'], OOM]);
  },
);

it('follows a value into another database, and through a union of very many keys', async () => {
  const { send, setRoom } = await start({ shards: 1 });
  await send([`SETRANGE a ${MIB} x`, ...times(2000, `SADD s% ${'m'.repeat(1000)}%`)]);
  setRoom(32 * MIB);
  for (const carry of ['MOVE a 1', 'SWAPDB 0 1', 'COPY a a DB 1']) {
    const lines = ['SELECT 0', 'MULTI', carry, 'SELECT 1', ...times(50, 'BITOP NOT not% a'), 'EXEC'];
    expect((await send(lines)).at(-1), carry).toEqual(OOM);
  }
  const union = `SUNIONSTORE all ${times(2000, 's%').join(' ')}`;
  expect((await send(['SELECT 0', 'MULTI', union, ...times(50, 'SUNIONSTORE u% all'), 'EXEC'])).at(-1)).toEqual(OOM);
  expect(await send([union, `SUNIONSTORE one${' s1'.repeat(20_000)}`])).toEqual([2000, 1]);
});

it('keeps no more shared copies than a shard could load from a snapshot', async () => {
  const { send } = await start({ shards: 1 });
  const replies = await send([`SETRANGE a ${32 * MIB} x`, ...times(140, 'COPY a copy%')]);
  expect([replies[70], replies[125]]).toEqual([1, OOM]);
});

it('goes on when a read in a logged transaction finds no memory', async () => {
  const { s, send } = await start({ shards: 1 });
  await send(['SETRANGE v 16000 x', `RPUSH list${' v'.repeat(10_000)}`]);
  shrink(s, 32 * MIB);
  const replies = await send(['MULTI', 'APPEND n 1', 'SORT_RO list BY nosort GET *', 'APPEND n 2', 'EXEC', 'GET n']);
  expect(replies.slice(-2)).toEqual([[1, OOM, 2], '12']);
});

it('lets small writes beside a large value wait for no earlier ones', async () => {
  const { s, log, send } = await start({ shards: 1, maxmemory: 64 * MIB });
  await send([`SETRANGE large ${30 * MIB} x`, 'COPY large shared', 'SADD s 1']);
  await expect.poll(s.server.parts.acceptor.engine.exports.worstGrowth, { timeout: 30_000 }).toBe(0);
  const measured = vi.spyOn(log.admission, 'admitMeasured');
  await send(times(50, 'SET k% 1', 'APPEND k% 1', 'SETBIT k% 99 1', 'COPY k% l%', 'RENAME l% m%', 'SUNIONSTORE u% s%'));
  // The hash key is random, so a key may share its slot in the table of sizes with a large one.
  expect(measured.mock.calls.length).toBeLessThan(10);
});
