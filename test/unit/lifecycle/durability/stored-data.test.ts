import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, sep } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type ConfigOptions, configOf } from '../../../../src/config/index.js';
import { describePersistence, StoredData } from '../../../../src/lifecycle/durability/stored-data.js';
import { compileEngine } from '../../../../src/shards/wasm/load.js';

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
function startWith(files: readonly string[], options: ConfigOptions): void {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-stored-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  for (const [i, file] of files.entries()) {
    const path = join(dir, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, 'data');
    utimesSync(path, 1e9 + 10 * i, 1e9 + 10 * i);
  }
  new StoredData(configOf({ dir, ...options }, machine).config, compileEngine()).refuseOldData(
    options.appendonly !== undefined,
  );
}

const INCREMENT = 'appendonlydir/appendonly.aof.1.incr.aof';
const LOG = 'appendonlydir/000000000001.log';

it.each<[string[], ConfigOptions, RegExp]>([
  [['appendonly.aof'], { appendonly: true }, /appendonly.aof is Redis's AOF.*and there is no \S/],
  [['dump.rdb', 'appendonly.aof'], { appendonly: true }, /is Redis's AOF.*dump.rdb is older.*SHUTDOWN SAVE/],
  [['appendonlydir/appendonly.aof.manifest', 'dump.rdb', INCREMENT], { save: '60 1' }, /incr.aof is Redis's AOF/],
  [[INCREMENT, 'dump.rdb'], { appendonly: true }, /incr.aof is Redis's AOF/],
  [['dump.rdb', 'other.aof'], { appendonly: true, appendfilename: 'other.aof' }, /other.aof is Redis's AOF/],
  [[LOG], {}, /the log in .* would not be read, and there is no .*--appendonly yes/],
  [[LOG], { appendonly: false, save: '60 1' }, /the log in .* would not be read/],
  [['dump.rdb', LOG], { appendonly: false, save: '' }, /the log in .* would not be read, and .*dump.rdb is older/],
])('refuses to leave out the newest writes in %j with %j', (files, options, text) => {
  expect(() => startWith(files, options)).toThrow(text);
});

it.each<[string[], ConfigOptions]>([
  [[], {}],
  [['dump.rdb'], {}],
  [['dump.rdb'], { appendonly: true }],
  [['appendonly.aof'], {}],
  [['appendonly.aof', INCREMENT, 'dump.rdb'], { save: '60 1' }],
  [[INCREMENT, 'dump.rdb', 'appendonlydir/appendonly.aof.manifest'], {}],
  [['appendonly.aof', 'dump.rdb'], { appendonly: true }],
  [['appendonly.aof', LOG], { appendonly: true }],
  [[LOG, 'dump.rdb'], {}],
  [[LOG], { appendonly: false }],
])('starts on %j with %j', (files, options) => {
  expect(() => startWith(files, options)).not.toThrow();
});
