/** With a log: writes whose sources grow between their admission and their place in the log. */
import { expect, it, vi } from 'vitest';
import type { GrowthImports } from '../../../dist/shards/wasm/admission-exports.js';
import { SMALL_VALUE } from '../../../src/engine/layout/growth-kinds.js';
import { MIB } from '../../../src/engine/layout/memory.js';
import { pipeline, start, times } from '../../support/admission.js';

const GREW = expect.stringMatching(/^-OOM .* has grown/);
/** With this room, a source may grow by about 300 KB. */
const ROOM = 16 * MIB;

type Started = Awaited<ReturnType<typeof start>>;

/** Admission takes every value for small, as on a node that has not applied the latest writes. */
function hideSizes({ s, setRoom }: Started): void {
  vi.spyOn(s.server.parts.acceptor.engine.growth as GrowthImports, 'storedSize').mockReturnValue(SMALL_VALUE);
  setRoom(ROOM);
}

function released({ s }: Started): Promise<void> {
  const { exports } = s.server.parts.acceptor.engine;
  return expect.poll(() => exports.worstGrowth() + exports.chargedCopies(), { timeout: 30_000 }).toBe(0);
}

/** A value of each type with about `count` KB. */
function values(count: number): string[] {
  const long = `${'x'.repeat(1000)}%`;
  return [
    ...times(count, `APPEND text ${long}`, `SADD set ${long}`, `RPUSH list ${long}`, `HSET hash % ${long}`),
    ...times(count, `GEOADD zset 1 1 ${long}`, `XADD stream 1-* field ${long}`),
    `JSON.SET doc $ "${'x'.repeat(1000 * count)}"`,
  ];
}

const COPIES = [
  ...['text', 'set', 'list', 'hash', 'zset', 'stream', 'doc'].map((key) => `COPY ${key} %`),
  'BITOP OR % none text',
  'SUNIONSTORE % none set',
  'SINTERSTORE % set set',
  'SDIFFSTORE % set none',
  'ZUNIONSTORE % 2 none zset',
  'ZINTERSTORE % 1 zset',
  'ZDIFFSTORE % 1 set',
  'ZRANGESTORE % zset 0 -1',
  'GEOSEARCHSTORE % zset FROMLONLAT 1 1 BYRADIUS 1 km',
  'GEORADIUS zset 1 1 1 km STORE %',
  'SORT list ALPHA STORE %',
];
const copiesTo = (prefix: string): string[] => COPIES.map((line, i) => line.replace('%', prefix + i));

it.each([
  [1, 3],
  [3, 1],
])('refuses only what has grown by much, on %i shards and in a replay on %i', async (shards, later) => {
  const node = await start({ shards });
  const { s, send } = node;
  await send(values(17));
  hideSizes(node);
  await released(node);
  expect(await send(copiesTo('little'))).toEqual(COPIES.map(() => expect.any(Number)));
  await send(values(1000));
  await released(node);
  expect(await send(copiesTo('much'))).toEqual(COPIES.map(() => GREW));
  // The large source does not make these results large.
  expect(await send(['SINTERSTORE both set little1', 'SDIFFSTORE rest little1 set'])).toEqual([17, 0]);
  for (const line of copiesTo('much'))
    expect((await send(['MULTI', 'SET before 1', line, 'DEL text', 'EXEC'])).at(-1), line).toEqual(GREW);
  expect((await send(['MULTI', 'INCR n', 'COPY little1 again', 'EXEC'])).at(-1)).toEqual([1, 1]);
  const state = ['KEYS much*', 'EXISTS before', 'EXISTS text', 'DBSIZE'];
  const expected = [[], 0, 1, 10 + COPIES.length];
  expect(await send(state)).toEqual(expected);
  await s.server.stop({ saves: false });
  expect(await (await start({ dir: s.server.parts.config.current.dir, shards: later })).send(state)).toEqual(expected);
});

it('refuses a move between shards, a copy to a waited key, and a request that is too long for a batch', async () => {
  const node = await start({});
  const { s, send } = node;
  const [a, b] = s.keys as [string, string];
  await send([`RPUSH ${a} ${'x'.repeat(MIB)}`]);
  hideSizes(node);
  const waiter = s.call('BLPOP', `{${a}}waited`, 0);
  await s.waiting(1);
  const lines = [`RENAME ${a} ${b}`, `COPY ${a} {${a}}waited`, `COPY ${a} {${a}}${'k'.repeat(20_000)}`];
  expect(await send([...lines, `RENAME ${a} {${a}}2`, `RPUSH {${a}}waited 1`])).toEqual([GREW, GREW, GREW, 'OK', 1]);
  expect(await waiter).toEqual([`{${a}}waited`, '1']);
});

it.each(
  [
    ['BITOP NOT copy text', `SETRANGE text ${MIB} x`],
    [`JSON.MSET copy $ 1 k1 $ 1 k2 $ 1 doc $[*] "${'x'.repeat(2000)}"`, `JSON.SET doc $ [${'0,'.repeat(2000)}0]`],
    ['SORT list BY nosort GET * STORE copy', `SETRANGE text ${8 * MIB} x`],
    [`JSON.SET doc $[*] "${'x'.repeat(2000)}"`, `JSON.SET doc $ [${'0,'.repeat(2000)}0]`],
  ].map(([line, growth]) => ({ name: line?.split(' ')[0], line: line as string, growth: growth as string })),
)('refuses $name if a key grows after its measurement', async ({ name, line, growth }) => {
  for (const lines of [[line], ['MULTI', line, 'EXEC']]) {
    const node = await start({});
    const { s, log, send, setRoom } = node;
    await send(['SET text 1', 'RPUSH list text', 'JSON.SET doc $ [0]']);
    setRoom(ROOM);
    const isIdle = vi.spyOn(log.admission, 'isIdle', 'get').mockReturnValue(false);
    log.evictor.check();
    const admitMeasured = log.admission.admitMeasured.bind(log.admission);
    vi.spyOn(log.admission, 'admitMeasured').mockImplementationOnce(async (describe) => {
      const admitted = await admitMeasured(describe);
      isIdle.mockRestore();
      setRoom(4 * ROOM);
      await pipeline(await s.open(), [growth]);
      setRoom(ROOM);
      await released(node);
      return admitted;
    });
    expect((await send(lines)).at(-1)).toEqual(lines.length === 1 || name === 'BITOP' ? GREW : [GREW]);
    const state = ['EXISTS copy', 'JSON.GET doc $[0]'];
    expect(await send(state)).toEqual([0, '[0]']);
    await s.server.stop({ saves: false });
    expect(await (await start({ dir: s.server.parts.config.current.dir, shards: 1 })).send(state)).toEqual([0, '[0]']);
  }
});

it('foresees what the earlier writes of a pipeline make of a source', async () => {
  const { send, setRoom } = await start({ shards: 1 });
  await send([`RPUSH long ${'x'.repeat(MIB)}`]);
  setRoom(ROOM);
  const lines = [
    ...[`SETRANGE a ${MIB} x`, 'RENAME a b', 'BITOP NOT c b', 'COPY c d'],
    ...['LMOVE long e LEFT LEFT', 'COPY e f', 'MOVE f 1', 'SELECT 1', 'COPY f g'],
    ...[...times(100, `SADD s ${'m'.repeat(10_000)}%`), 'SUNIONSTORE t s', 'SUNIONSTORE u s t'],
  ];
  expect((await send(lines)).filter((reply) => String(reply).startsWith('-'))).toEqual([]);
});

it('shows a script nothing of the refused writes that are in flight before it', async () => {
  const node = await start({ appendfsync: 'always' });
  const [a, b] = node.s.keys as [string, string];
  const script = `return redis.call('incrby', 'seen', redis.call('exists', '${b}', '{${a}}2'))`;
  await node.send([`SET ${a} ${'x'.repeat(400_000)}`, script, script]);
  hideSizes(node);
  node.setRoom(ROOM / 4);
  await released(node);
  for (const lines of [[`COPY ${a} ${b}`], [`COPY ${a} {${a}}2`], ['MULTI', `COPY ${a} {${a}}2`, 'EXEC']]) {
    for (let i = 0; i < 10; i++) expect((await node.send([...lines, script])).slice(-2), lines[0]).toEqual([GREW, 0]);
  }
  // Its dry run has shown that it fits.
  expect((await node.send(['MULTI', `COPY ${a} ${b}`, script, 'EXEC'])).at(-1)).toEqual([1, 1]);
});
