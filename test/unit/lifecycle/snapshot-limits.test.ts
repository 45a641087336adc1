import { expect, it, onTestFinished, vi } from 'vitest';
import { followSnapshotLimits } from '../../../src/lifecycle/durability/snapshot-limits.js';

it('puts snapshots off from the first move until 5 s after the last, also when the options change', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const listeners = new Map<string, () => void>();
  const listen = (name: string, listener: () => void) => {
    listeners.set(name, listener);
    return () => listeners.delete(name);
  };
  const config = { current: { autoAofRewriteMinSize: 100, autoAofRewritePercentage: 50 }, on: listen };
  const group = { state: {}, onChange: (listener: () => void) => listen('group', listener) };
  const sent: string[] = [];
  const ends = followSnapshotLimits(config as never, group as never, (message) => {
    if (message.type === 'snapshot-limits') sent.push(`${message.minBytes} ${message.percentage}`);
  });
  const enter = (state: object, ms: number) => {
    group.state = state;
    listeners.get('group')?.();
    vi.advanceTimersByTime(ms);
  };
  enter({}, 9000);
  enter({ incoming: {} }, 9000);
  enter({}, 4000);
  enter({ outgoing: {} }, 9000);
  config.current.autoAofRewriteMinSize = 200;
  listeners.get('auto-aof-rewrite-min-size')?.();
  await Promise.resolve();
  enter({}, 3000);
  expect(sent).toEqual(['800 100', '1600 100']);
  enter({}, 2000);
  expect(sent.slice(2)).toEqual(['200 50']);
  enter({ incoming: {} }, 0);
  enter({}, 0);
  for (const end of ends) end();
  expect([listeners.size, vi.getTimerCount()]).toEqual([0, 0]);
});
