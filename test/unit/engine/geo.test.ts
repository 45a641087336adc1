/** Geo commands against the model, and what it leaves out: errors, the order of cells, STOREDIST, long searches. */

import { describe, expect, it } from 'vitest';
import { playFocused } from '../../fuzz/focused.js';
import { GEO } from '../../fuzz/generate/geo.js';
import { request } from '../../support/resp.js';
import { runShortSlices } from '../../support/short-slices.js';
import { Stack } from '../../support/stack.js';
import { askStrings, expectNoLeak, names, stringsOf } from '../../support/values.js';

/** One member in each of nine adjacent cells, for the search AROUND. */
const COMPASS = '3 47 c 3 47.9 n 3 45.1 s 5.7 46 e -0.1 46 w 5.7 47.9 ne -0.1 47.9 nw 5.7 45.1 se -0.1 45.1 sw';
const AROUND = 'FROMLONLAT 2.8 46.5 BYRADIUS 300 km';

describe.each([1, 4])('with %i shards', (shards) => {
  it('matches the model', { timeout: 60_000 }, () =>
    playFocused(GEO, { keys: 8, valueMax: 0, elements: 1500 }, { shards, seed: shards, dispatch: 'auto', rounds: 400 }),
  );

  async function withCompass() {
    const stack = new Stack({ shards });
    await stack.line(`GEOADD a ${COMPASS}`);
    return { stack, listed: async (line: string) => stringsOf(await stack.line(line)).join(' ') };
  }

  // Stored logs depend on both.
  it("keeps Redis's order of cells and the bits of distances", async () => {
    const { stack, listed } = await withCompass();
    expect(await listed(`GEOSEARCH a ${AROUND}`)).toBe('c n s e w ne nw se sw');
    expect(await listed(`GEOSEARCH a ${AROUND} COUNT 3 ANY DESC`)).toBe('s n c');
    await stack.line(`GEOSEARCHSTORE b a ${AROUND} COUNT 2 ANY STOREDIST`);
    expect(await listed('ZRANGE b 0 -1 WITHSCORES')).toBe('c 57.663986584882 n 156.44854997443065');
    await stack.line('GEORADIUS a -100 50 20000 mi DESC COUNT 1 STORE c STOREDIST b');
    expect(await listed('ZRANGE b 0 -1 WITHSCORES')).toBe('se 4504.468258548029');
    expect(await stack.line('EXISTS c')).toBe(':0\r\n');
  });

  it('refuses bad requests and changes nothing', async () => {
    const { stack } = await withCompass();
    for (const [line, error] of Object.entries({
      'GEOADD b 1 1 m -0.5 85.06 n': 'invalid longitude,latitude pair -0.500000,85.060000',
      'GEOADD b 1 x m': 'not a valid float',
      'GEOADD b NX XX 1 1 m': 'syntax error',
      'GEOADD b CH CH CH': 'syntax error',
      'GEODIST a n s yd': 'unsupported unit',
      'GEORADIUS a 3 47 -1 km STORE b': 'radius cannot be negative',
      'GEORADIUS a 3 47 1 km STORE b WITHHASH': 'STORE option in GEORADIUS is not compatible',
      'GEORADIUS a 3 47 1 km STORE\0 b': 'syntax error',
      'GEORADIUS_RO a 3 47 1 km STORE b': 'syntax error',
      'GEORADIUSBYMEMBER a none 1 km STORE b': 'could not decode',
      'GEOSEARCHSTORE b a FROMMEMBER c BYBOX 1 x km': 'need numeric height',
      'GEOSEARCHSTORE b a FROMMEMBER c COUNT 1 ASC': 'exactly one of BYRADIUS and BYBOX',
      [`GEOSEARCHSTORE b a ${AROUND} FROMMEMBER c`]: 'syntax error',
      [`GEOSEARCHSTORE b a ${AROUND} ANY`]: 'requires COUNT',
      [`GEOSEARCHSTORE b a ${AROUND} COUNT 0`]: 'COUNT must be > 0',
    }))
      expect(await stack.line(line), line).toContain(error);
    expect(await stack.line('EXISTS b')).toBe(':0\r\n');
    await expectNoLeak(stack);
  });

  it('finds and stores long members', async () => {
    const stack = new Stack({ shards });
    const long = [600, 20_000, 200_000].map((length) => 'x'.repeat(length));
    await stack.ask('GEOADD', 'a', ...long.flatMap((member, i) => [i, 0, member]));
    await stack.line(`GEORADIUSBYMEMBER a ${long[2]} 500 km COUNT 2 STORE b`);
    expect(await askStrings(stack, 'GEORADIUS', 'b', 0, 0, 500, 'km', 'ASC')).toEqual(long.slice(1));
    await expectNoLeak(stack);
  });
});

it('sorts a long result in steps, from the set as it was', async () => {
  const stack = new Stack({ dispatch: 'ring' });
  const members = names('m', 10_000);
  // A spiral, so that the order of distances is not that of scores.
  const spiral = members.flatMap((member, i) => [(i * Math.cos(i)) / 2e4, (i * Math.sin(i)) / 2e4, member]);
  await stack.ask('GEOADD', 'a', ...spiral);
  expect(await askStrings(stack, 'GEORADIUS', 'a', 0, 0, 99, 'km', 'COUNT', 300)).toEqual(members.slice(0, 300));
  const [reader, writer] = [stack.connect(), stack.connect()];
  reader.send(request('GEORADIUS', 'a', 0, 0, 99, 'km', 'DESC'));
  writer.send(request('DEL', 'a'));
  await runShortSlices(stack, 3);
  expect([reader, writer].map((client) => client.takeBytes().toString())).toEqual(['', ':1\r\n']);
  await stack.settle();
  expect(stringsOf(reader.takeBytes())).toEqual(members.reverse());
  await expectNoLeak(stack);
});
