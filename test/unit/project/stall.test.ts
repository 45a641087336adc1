/** CI ends a run that hangs, and none that is only slow. */
import { once } from 'node:events';
import { appendFileSync, mkdtempDisposableSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { watchForStall } from '../../../scripts/ci/stall.mjs';

it('counts the time since the last report', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ringshard-stall-'));
  using stall = watchForStall(folder.path, 1000);
  // It is told of a change after the earlier watcher.
  const later = watch(folder.path);
  onTestFinished(() => later.close());
  for (let file = 0; file < 3; file++) {
    vi.advanceTimersByTime(900);
    appendFileSync(join(folder.path, 'report'), 'ended\n');
    await once(later, 'change');
    await new Promise(setImmediate);
  }
  expect(stall.signal.aborted).toBe(false);
  vi.advanceTimersByTime(1000);
  expect(stall.signal.reason.name).toBe('TimeoutError');
});
