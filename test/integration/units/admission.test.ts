/** With a log: writes that store far more than their request must be refused before they are committed. */
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Replication } from '../../../dist/acceptor/replicated/replication.js';
import { MIB } from '../../../src/engine/layout/memory.js';
import { plain, request } from '../../support/raw-client.js';
import { LONG, UnitServer } from '../../support/unit-server.js';

async function start(options: Parameters<typeof UnitServer.start>[0]) {
  const s = await UnitServer.start({ shards: 2, appendonly: true, maxmemoryPolicy: 'noeviction', ...options });
  onTestFinished(() => s.close());
  const log = s.server.parts.replication() as Replication;
  const client = await s.open();
  await expect.poll(() => client.call('EXISTS', 'k'), { timeout: 30_000 }).toBe(0);
  /** Sends lines, or scripts, as one pipeline. */
  const send = async (lines: readonly string[]): Promise<unknown[]> => {
    const requests = lines.map((line) => (line.includes('(') ? request('EVAL', line, 0) : request(...line.split(' '))));
    client.send(Buffer.concat(requests));
    return (await client.replies(lines.length)).map(plain);
  };
  const setRoom = (bytes: number): void => {
    vi.spyOn(log.admission, 'room', 'get').mockReturnValue(bytes);
    log.evictor.check();
  };
  return { s, log, send, setRoom };
}

/** Replaces % by the number of the repetition. */
const times = (count: number, ...lines: string[]): string[] =>
  Array.from({ length: count }, (_, i) => lines.map((line) => line.replaceAll('%', String(i)))).flat();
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
  expect(await exec(times(50, 'SUNIONSTORE u% s s', 'ZRANGESTORE r% z 0 1', 'ZUNIONSTORE t 1 z'))).toHaveLength(150);
  expect(await exec(times(50, 'ZUNIONSTORE t% 1 z'))).toEqual(OOM);
  expect(await send([`COPY ${a} ${b}`, `RENAME ${a} ${b}`, `RENAME ${a} {${a}}2`])).toEqual([OOM, OOM, 'OK']);

  expect(await send([`SETRANGE edited ${3 * MIB} x`, 'SUNIONSTORE {s}2 s'])).toEqual([3 * MIB + 1, 2]);
  await s.server.stop({ saves: false });
  const again = await start({ dir: s.server.parts.config.current.dir });
  expect(await again.send(['STRLEN edited', 'SCARD {s}2', `EXISTS ${a} ${b}`])).toEqual([3 * MIB + 1, 2, 0]);
});

it('rolls back the scripts beyond the room of their entry, also at replay', async () => {
  const { s, send, setRoom } = await start({ scriptMaxStored: 4 * MIB });
  setRoom(16 * MIB);
  const script = `return redis.call('setrange', redis.call('incr', 'n'), ${MIB}, 'x')`;
  const replies = (await send(['MULTI', ...times(4, script, LONG + script), 'EXEC'])).at(-1);
  expect(replies).toEqual([...new Array(5).fill(MIB + 1), OOM, OOM, OOM]);
  const stored = (await send(times(100, script))).filter((reply) => reply === MIB + 1).length;
  expect(stored).toBeLessThan(50);
  // Only one entry at a time gets room now.
  expect((await send(times(5000, "return redis.call('incr', 'count')"))).at(-1)).toBe(5000);
  await s.server.stop({ saves: false });
  const again = await start({ dir: s.server.parts.config.current.dir, shards: 3 });
  expect(await again.send(['GET n', 'DBSIZE'])).toEqual([String(5 + stored), 7 + stored]);
});
