import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const MODULE = new URL('../../../dist/cli/shrink-heap.js', import.meta.url).href;

/** Fragments its heap, is busy for two checks, and then idles until the heap has halved. */
const PROGRAM = `
  import { setImmediate, setTimeout } from 'node:timers/promises';
  import { getHeapStatistics } from 'node:v8';
  import { shrinkHeapWhenIdle } from ${JSON.stringify(MODULE)};
  const size = () => getHeapStatistics().total_physical_size;
  globalThis.kept = Array.from({ length: 500_000 }, (_, i) => ({ i })).filter(({ i }) => i % 10 === 0);
  const grown = size();
  shrinkHeapWhenIdle();
  for (let i = 0; i < 12; i++) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    await setImmediate();
  }
  console.log(size() < grown / 2 ? 'shrunk while busy' : 'kept while busy');
  while (size() >= grown / 2) await setTimeout(400);
  console.log('shrunk');`;

it('shrinks the heap when the thread is idle, and not before', async () => {
  // V8's memory reducer would do the same some seconds later.
  const args = ['--no-memory-reducer', '--input-type=module', '--eval', PROGRAM];
  const { stdout } = await promisify(execFile)(process.execPath, args, { timeout: 50_000 });
  expect(stdout).toBe('kept while busy\nshrunk\n');
});
