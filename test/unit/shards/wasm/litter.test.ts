import { constants, PerformanceObserver } from 'node:perf_hooks';
import { expect, it } from 'vitest';
import { ownBytes } from '../../../../src/consensus/own-bytes.js';
import { waitFor } from '../../../support/wait.js';

const ENTRY_BYTES = 256 * 1024;

it('collects the young generation while entries pass through a thread', async () => {
  let minor = 0;
  const observer = new PerformanceObserver((list) => {
    for (const { detail } of list.getEntries() as unknown as { detail: { kind: number } }[])
      minor += Number(detail.kind === constants.NODE_PERFORMANCE_GC_MINOR);
  });
  observer.observe({ entryTypes: ['gc'] });
  try {
    // 90 MB, for which V8 by itself makes three minor collections at most.
    for (let i = 0; i < 360; i++) ownBytes(ENTRY_BYTES);
    await waitFor(() => minor !== 0);
    expect(minor).toBeGreaterThanOrEqual(29);
  } finally {
    observer.disconnect();
  }
});
