/** Open-loop schedules, and coordinated omission: an open loop exposes a server stall that a closed loop hides. */
import { describe, expect, it } from 'vitest';
import { RespServer } from '../../support/load/resp-server.js';
import { countAbove, inconsistenciesOf, load, planOf, runPlan } from '../../support/load/runs.js';
import { useStarted } from '../../support/load/started.js';

const started = useStarted();
const RATE = 1000;
const STALL_MS = 100;

async function stalling(): Promise<RespServer> {
  const server = await started(new RespServer());
  server.faults.stall = STALL_MS;
  server.faults.stallAfter = RATE;
  return server;
}

describe('a server that stalls for 100 ms', () => {
  const args = ['--warmup', '0', '-c', 4, '--timeout', '100s'] as const;

  it.each([[], ['-P', 1]])(
    'open loop (%j): requests due during the stall wait for up to 100 ms',
    async (...pipeline) => {
      const { port } = await stalling();
      const rate = ['-n', 2 * RATE, '--rate', RATE, '--arrivals', 'constant'] as const;
      const outcome = await runPlan(planOf(`redis://127.0.0.1:${port}`, ...args, ...rate, ...pipeline));
      const { totals } = outcome.result;
      expect(inconsistenciesOf(outcome.result)).toEqual([]);
      expect(totals).toMatchObject({ sent: 2 * RATE, failed: 0 });
      // Arrivals are spread evenly over the stall, so half wait longer than half of it. A busy machine adds more.
      expect(countAbove(outcome, STALL_MS / 2)).toBeGreaterThan(40);
      expect(totals.latency.max).toBeGreaterThan(90_000);
      expect(totals.latency.p99).toBeGreaterThan(60_000);
      // Measured from the send time, only one request per connection sees the stall. The others were not yet sent.
      const service = totals.service as typeof totals.latency;
      if (pipeline.length > 0) expect((totals.latency.mean - service.mean) * totals.latency.count).toBeGreaterThan(3e6);
    },
  );

  it('closed loop: in-flight requests see the stall', async () => {
    const { port } = await stalling();
    const outcome = await runPlan(planOf(`redis://127.0.0.1:${port}`, ...args, '-n', 2 * RATE));
    expect(outcome.result.totals).toMatchObject({ sent: 2 * RATE, failed: 0 });
    expect(outcome.result.totals.latency.max).toBeGreaterThan(90_000);
    expect(countAbove(outcome, STALL_MS / 2)).toBeGreaterThanOrEqual(1);
  });
});

describe('schedules', () => {
  const CASES = [
    { name: 'ramp', args: ['--ramp', '200:1800:2s'], total: 2000 },
    { name: 'ramp down to nothing', args: ['--ramp', '1000:0:2s'], total: 1000 },
    { name: 'steps', args: ['--steps', '500,1500:1s'], total: 2000 },
  ];

  it.each(CASES)('constant arrivals, $name: the count matches the integral', async ({ args, total }) => {
    const server = await started(new RespServer());
    const url = `redis://127.0.0.1:${server.port}`;
    const result = await load(url, ...args, '--arrivals', 'constant', '-T', 2, '-c', 4);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(Math.abs(result.totals.sent - total)).toBeLessThanOrEqual(2);
    expect(server.requests).toBe(result.totals.sent);
  });

  it('Poisson arrivals: within five standard deviations of the integral', async () => {
    const server = await started(new RespServer());
    const result = await load(`redis://127.0.0.1:${server.port}`, '--ramp', '500:1500:2s', '-T', 2);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(Math.abs(result.totals.sent - 2000)).toBeLessThan(5 * Math.sqrt(2000));
    expect(server.requests).toBe(result.totals.sent);
  });

  it('sleep pacing sends the same number of requests', async () => {
    const server = await started(new RespServer());
    const url = `redis://127.0.0.1:${server.port}`;
    const pacing = ['--arrivals', 'constant', '--pacing', 'sleep'];
    const result = await load(url, '--rate', 2000, '--duration', '1s', ...pacing);
    expect(result.totals).toMatchObject({ sent: 2000, succeeded: 2000 });
  });

  it('requests that find no free connection are reported as unsent', async () => {
    const server = await started(new RespServer());
    server.faults.stall = 1500;
    server.faults.stallAfter = 100;
    const args = ['--rate', 1000, '--arrivals', 'constant', '-c', 2, '-P', 1, '--duration', '1s'] as const;
    const result = await load(`redis://127.0.0.1:${server.port}`, ...args);
    expect(inconsistenciesOf(result)).toEqual([]);
    const unsent = result.errors.find(({ kind }) => kind === 'unsent')?.count ?? 0;
    expect(Math.abs(result.totals.sent + unsent - 1000)).toBeLessThanOrEqual(1);
    expect(unsent).toBeGreaterThan(800);
  });
});
