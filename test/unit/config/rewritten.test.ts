/** For every option, any value that CONFIG SET accepts must survive CONFIG REWRITE and a restart. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { Slices } from '../../../src/acceptor/scheduling/slices.js';
import { parseCommandLine } from '../../../src/cli/parse-command-line.js';
import { LiveConfig, OPTION_LIST, SHARD_MAX_BYTES } from '../../../src/config/index.js';
import { textOfBytes } from '../../../src/config/text/byte-text.js';

const machine = { cores: 5, memoryBytes: 8 * 1024 ** 3, directory: '/data' };
const folder = mkdtempSync(join(tmpdir(), 'ringshard-rewritten-'));
const path = join(folder, 'redis.conf');
afterAll(() => rmSync(folder, { recursive: true }));

/** Boundary numbers and sizes, keywords, and strings that could break the file's syntax. */
const VALUES = [
  ...['', '0', '1', '-1', '2', '99', '1000', '65535', '2147483647', '4294967295', String(Number.MAX_SAFE_INTEGER)],
  ...['1b', '1mb', '16mb', '3gb', '5%', '0%', '100%', 'yes', 'no', 'any', 'auto', 'local', '*', '/tmp', '.', '-', '--'],
  ...['900 1', '900 1 60 10000', '3600 1 300 100 60 10000', '50 99.9 100', '0 0 0', '-2000 0 2000', 'KEA', 'g$'],
  ...['normal 0 0 0', 'pubsub 1mb 1 2 replica 3gb 1 1', 'save force', 'a.example b.example', 'ä€😀', '\u007f'],
  ...[
    'a b',
    ' a',
    'a ',
    '  ',
    '"',
    "'",
    '"a"',
    "'a b'",
    '\\',
    '\\x41',
    '#',
    '# a',
    'a"b\'c',
    '\t',
    'a\nport 7',
    '\r\n',
  ],
  ...['\0', textOfBytes(Buffer.of(0xff, 0x41, 0xc3, 0x28, 0x80))],
];
const options = OPTION_LIST.filter(({ live, unlisted }) => live && !unlisted);

function restarted(): LiveConfig {
  const line = parseCommandLine([path], {}, (name) => textOfBytes(readFileSync(name)), machine);
  if (line.kind !== 'serve') throw new Error(line.kind === 'error' ? line.message : line.kind);
  return new LiveConfig(line.config, { machine, file: path });
}

/** Starts from a file that also allows setting protected options, and fixes those whose default follows `maxmemory`. */
function fresh(): LiveConfig {
  writeFileSync(path, 'enable-protected-configs yes\nshards 4\nlog-cache-size 8mb\ncluster-pending-max 8mb\n');
  return restarted();
}

function takenBy(live: LiveConfig, { name, type }: (typeof options)[number]): string[] {
  const words = type.expects.replace('one of ', '').split(', ');
  return [...VALUES, ...words].filter((value) => {
    // A server refuses more than its shards can hold.
    if (name === 'maxmemory' && Number(value) > 4 * SHARD_MAX_BYTES) return false;
    try {
      live.set([[name, value]]);
      return true;
    } catch {
      return false;
    }
  });
}

it('a restart preserves every value that CONFIG SET accepted', async () => {
  const probe = fresh();
  const taken = options.map((option) => ({ name: option.name, values: takenBy(probe, option) }));
  expect(taken.filter(({ values }) => values.length === 0)).toEqual([]);
  const rounds = Math.max(...taken.map(({ values }) => values.length));
  for (let round = 0; round < rounds; round++) {
    const live = fresh();
    for (const { name, values } of taken) live.set([[name, values[round % values.length] as string]]);
    await live.rewrite(new Slices());
    const names = taken.map(({ name }) => name);
    expect(restarted().get(['*', ...names]), `round ${round}`).toEqual(live.get(['*', ...names]));
  }
});
