import { expect, it } from 'vitest';
import { followSnapshotLimits } from '../../../src/server/durability/snapshot-limits.js';

it('puts snapshots off while the group imports bins, also after a change of the options', async () => {
  const listeners = new Map<string, () => void>();
  const listen = (name: string, listener: () => void) => {
    listeners.set(name, listener);
    return () => listeners.delete(name);
  };
  const config = { current: { autoAofRewriteMinSize: 100, autoAofRewritePercentage: 50 }, on: listen };
  const group = { state: {}, onChange: (listener: () => void) => listen('group', listener) };
  const sent: unknown[] = [];
  const ends = followSnapshotLimits(config as never, group as never, (message) =>
    sent.push('minBytes' in message && message.minBytes),
  );
  const enter = (state: object) => {
    group.state = state;
    listeners.get('group')?.();
  };
  enter({});
  enter({ incoming: {} });
  enter({ incoming: {} });
  config.current.autoAofRewriteMinSize = 200;
  listeners.get('auto-aof-rewrite-min-size')?.();
  await Promise.resolve();
  enter({});
  expect(sent).toEqual([800, 1600, 200]);
  for (const end of ends) end();
  expect(listeners.size).toBe(0);
});
