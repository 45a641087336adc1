import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type ConfigOptions, configOf } from '../../../../src/config/index.js';
import { describePersistence, warningsOnFiles } from '../../../../src/lifecycle/durability/stored-data.js';

const machine = { cores: 3, memoryBytes: 8 * 1024 ** 3, directory: '/data' };
const PEERS = 'a=h:1,b=h:2,c=h:3';

it.each<[ConfigOptions, string]>([
  [{}, "in memory only, and gone when the server ends (see 'save' and 'appendonly')"],
  [
    { save: '900 1 60 100' },
    'in /data/dump.rdb, saved after 900 s with 1 change, 60 s with 100 changes, and when the server ends',
  ],
  [{ appendonly: 'yes', appendfsync: 'no' }, 'in the log in /data/appendonlydir (appendfsync no)'],
  [
    { clusterEnabled: 'yes', nodeId: 'a', peers: PEERS },
    'in the log in /data/appendonlydir (appendfsync always); on all nodes of the cluster (3 to begin with)',
  ],
])('%j', (options, text) => {
  expect(describePersistence(configOf(options, machine).config)).toBe(`data is kept ${text.replaceAll('/', sep)}`);
});

/** `files` are in the order in which they were written. */
function warningsWith(files: readonly string[], options: ConfigOptions): string[] {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-stored-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [i, file] of files.entries()) {
    const path = join(dir, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'data');
    utimesSync(path, 1e9 + 10 * i, 1e9 + 10 * i);
  }
  return warningsOnFiles(configOf({ dir, ...options }, machine).config, options.save !== undefined);
}

const INCREMENT = 'appendonlydir/appendonly.aof.1.incr.aof';

it.each<[string[], ConfigOptions, RegExp]>([
  [['dump.rdb'], {}, /dump.rdb is loaded at every start, but nothing is saved/],
  [['appendonly.aof'], {}, /appendonly.aof is Redis's AOF, which is not read, and there is no \S/],
  [['dump.rdb', 'appendonly.aof'], { appendonly: true }, /is Redis's AOF.*dump.rdb is older.*SHUTDOWN SAVE/],
  [['appendonlydir/appendonly.aof.manifest', 'dump.rdb', INCREMENT], { save: '60 1' }, /incr.aof is Redis's AOF/],
  [['dump.rdb', 'other.aof'], { appendonly: true, appendfilename: 'other.aof' }, /other.aof is Redis's AOF/],
])('warns of old data in %j with %j', (files, options, text) => {
  expect(warningsWith(files, options)).toEqual([expect.stringMatching(text)]);
});

it.each<[string[], ConfigOptions]>([
  [[], {}],
  [['dump.rdb'], { save: '' }],
  [['dump.rdb'], { appendonly: true }],
  [['appendonly.aof', INCREMENT, 'dump.rdb'], { save: '60 1' }],
  [['appendonly.aof', 'appendonlydir/000000000001.log'], { appendonly: true }],
])('does not warn of %j with %j', (files, options) => {
  expect(warningsWith(files, options)).toEqual([]);
});
