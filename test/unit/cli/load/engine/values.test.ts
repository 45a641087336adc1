/** The contents of values: random ones, and those from the files of `--values`. */
import { brotliCompressSync, constants } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { FAIL_WRONG } from '../../../../../src/cli/load/engine/layout.js';
import { readValueFiles } from '../../../../../src/cli/load/options/value-files.js';
import { folderOf } from '../../../../support/load/folders.js';
import { errorOf, planOf, URL } from '../options/parse.js';
import { Harness } from './harness.js';
import { bulk, parseCommands } from './requests.js';

/** The values that a run writes to its first keys. */
function valuesOf(keys: number, ...args: string[]): Buffer[] {
  const harness = new Harness(planOf(URL, '--workload', 'cache', '--distribution', 'sequential', '-c', '1', ...args));
  return Array.from({ length: keys }, () => {
    harness.fill();
    harness.receive('$-1\r\n');
    const value = parseCommands(harness.build())[0]?.[2] as Buffer;
    harness.receive('+OK\r\n');
    return value;
  });
}

const NUMBERS = Array.from({ length: 30_000 }, (_, i) => `${i},`).join('');

describe('random values', () => {
  it.each([
    [1, ['-d', '300kb']],
    [1, ['-d', '300kb', '--verify']],
    [3000, ['-d', '100']],
  ])('do not compress, %i together with %j', (keys, args) => {
    const all = Buffer.concat(valuesOf(keys, ...args));
    const packed = brotliCompressSync(all, { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } });
    expect(packed.length).toBeGreaterThan(0.999 * all.length);
  });
});

describe('--values', () => {
  it('cuts values of the usual sizes from the files, at a place that depends only on the key', () => {
    const folder = folderOf({ 'b/c': NUMBERS.slice(1000), a: NUMBERS.slice(0, 1000) });
    const values = valuesOf(50, '--values', folder, '--seed', '1').map(String);
    expect(values.map(({ length }) => length)).toEqual(valuesOf(50).map(({ length }) => length));
    const places = new Set(values.map((value) => NUMBERS.indexOf(value)));
    expect(places).not.toContain(-1);
    expect(places.size).toBe(50);
    expect(valuesOf(50, '--values', folder, '--seed', '2').map(String)).toEqual(values);
  });

  it('takes whole files on request, and where nothing gives a size', () => {
    const folder = folderOf({ a: '{}', 'b/c': '[1, 2]', empty: '', '.git/config': 'hidden', 'b/Thumbs.db': 'x' });
    expect(new Set(valuesOf(30, '--values', folder, '-d', 'files').map(String))).toEqual(new Set(['{}', '[1, 2]']));
    expect(planOf(URL, '--values', folder).workload.values).toEqual({ kind: 'files', least: 2, most: 6 });
  });

  it('is verified to the last byte', () => {
    const args = ['--workload', 'cache', '-c', '1', '-r', '1', '-d', '500', '--verify'];
    const harness = new Harness(planOf(URL, ...args, '--values', folderOf({ a: NUMBERS })));
    harness.fill();
    harness.receive('$-1\r\n');
    const value = parseCommands(harness.build())[0]?.[2] as Buffer;
    expect(NUMBERS).toContain(String(value.subarray(16)));
    harness.receive('+OK\r\n');
    for (const reply of [value, Buffer.from(value).fill('x', 499)]) {
      harness.fill();
      harness.receive(bulk(reply));
    }
    expect(harness.counts().hits).toBe(1);
    expect(harness.failures).toMatchObject([{ kind: FAIL_WRONG }]);
  });

  it('samples a folder that is too large evenly', () => {
    const folder = folderOf(Object.fromEntries([...'abcdefgh'].map((name) => [name, name.repeat(2)])));
    expect(Buffer.from(readValueFiles(folder, 8).contents).toString()).toBe('aacceegg');
  });

  it('refuses what it cannot serve', () => {
    const folder = folderOf({ a: 'short', 'none/empty': '' });
    expect(errorOf(URL, '--values', folder, '-d', '6')).toContain('too few for a value of 6');
    expect(errorOf(URL, '--values', folder, '--command', 'SET k {value:9}')).toContain('too few for a value of 9');
    expect(errorOf(URL, '--values', `${folder}/none`)).toContain('has no file with contents');
    expect(errorOf(URL, '--values', `${folder}/missing`)).toContain('no such file or directory');
    expect(errorOf(URL, '-d', 'files')).toContain('is for --values');
  });
});
