import { performance } from 'node:perf_hooks';
import { afterEach, expect, it, vi } from 'vitest';
import { onStopSignal } from '../../../../src/cli/shared/signals.js';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

/** `sent` has signals with their times, such as `SIGINT@5`. Returns those that have reached the handler. */
function handled(script: string, sent: string): string {
  vi.stubEnv('npm_lifecycle_script', script);
  vi.stubEnv('npm_lifecycle_event', 'npx');
  const now = vi.spyOn(performance, 'now');
  const on = vi.spyOn(process, 'on').mockReturnThis();
  const seen: string[] = [];
  onStopSignal((signal) => seen.push(`${signal}@${performance.now()}`));
  const listener = on.mock.calls[0]?.[1] as (signal: string) => void;
  for (const [signal = '', ms] of sent.split(' ').map((one) => one.split('@'))) {
    now.mockReturnValue(Number(ms));
    listener(signal);
  }
  return seen.join(' ');
}

it.each([
  ['SIGTERM@0 SIGTERM@5', 'SIGTERM@0'],
  ['SIGINT@0 SIGINT@5 SIGINT@300 SIGINT@305', 'SIGINT@0 SIGINT@300'],
  ['SIGTERM@0 SIGTERM@1500', 'SIGTERM@0 SIGTERM@1500'],
  ['SIGTERM@0 SIGINT@5', 'SIGTERM@0 SIGINT@5'],
])("under npm, leaves out npm's copies: %s", (sent, expected) => {
  expect(handled('ringshard cache', sent)).toBe(expected);
});

it('otherwise counts every signal', () => {
  expect(handled('vitest', 'SIGTERM@0 SIGTERM@5')).toBe('SIGTERM@0 SIGTERM@5');
});
