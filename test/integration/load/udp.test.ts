/** Lost, duplicate, late, unmatched and multi-datagram replies. */
import { describe, expect, it } from 'vitest';
import type { LoadResult } from '../../../src/cli/load/result/result.js';
import { errorsOf, inconsistenciesOf, load } from '../../support/load/runs.js';
import { useStarted } from '../../support/load/started.js';
import { UdpServer } from '../../support/load/udp-server.js';

type Datagrams = NonNullable<LoadResult['datagrams']>;

const started = useStarted();
const urlOf = ({ port }: UdpServer) => `memcached+udp://127.0.0.1:${port}`;
const LOOPS = [
  { loop: 'closed', args: [] },
  { loop: 'open', args: ['--rate', 2000, '--arrivals', 'constant'] },
] as const;

describe('datagrams', () => {
  it.each(LOOPS)('$loop loop: each reply is classified correctly', async ({ args }) => {
    const server = await started(new UdpServer());
    Object.assign(server.faults, { loseEvery: 101, twiceEvery: 50, strangeEvery: 67 });
    const result = await load(urlOf(server), '-n', 600, '-c', 8, '--timeout', '600ms', ...args);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.end).toBe('complete');
    expect(server.requests).toBe(600);
    const { sent, lost, duplicates, late, strange } = result.datagrams as Datagrams;
    // If the machine stalls for a whole timeout, answered requests also count as lost.
    const givenUp = lost - server.lost;
    expect(givenUp).toBeGreaterThanOrEqual(0);
    expect(late).toBeLessThanOrEqual(2 * givenUp);
    // The run does not wait for a duplicate of its last reply.
    expect(duplicates).toBeGreaterThanOrEqual(server.twice - 1 - givenUp);
    expect(duplicates).toBeLessThanOrEqual(server.twice);
    expect(strange).toBeGreaterThanOrEqual(server.strange - givenUp);
    expect(strange).toBeLessThanOrEqual(server.strange);
    expect(sent).toBe(600);
    expect(result.totals).toMatchObject({ failed: lost, succeeded: 600 - lost });
    expect(errorsOf(result, 'timeout')).toBe(lost);
  });

  it('a late reply counts as both lost and late', async () => {
    const server = await started(new UdpServer());
    server.faults.lateEvery = 50;
    const result = await load(urlOf(server), '-n', 200, '-c', 2, '-P', 1, '--timeout', '300ms');
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(server.held).toBe(4);
    expect(server.late).toBeGreaterThanOrEqual(2);
    expect(result.datagrams?.lost).toBeGreaterThanOrEqual(server.held);
    expect(result.datagrams?.late).toBeGreaterThanOrEqual(server.late);
  });

  it('reassembles reordered multi-datagram replies despite losses', async () => {
    const server = await started(new UdpServer());
    Object.assign(server.faults, { pieces: 400, loseEvery: 250 });
    const args = ['-n', 600, '-c', 2, '-r', 20, '-d', '16-5000', '--verify', '--timeout', '500ms'] as const;
    const result = await load(urlOf(server), ...args);
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.verification).toMatchObject({ wrong: 0, stale: 0, missing: 0 });
    expect(result.datagrams?.lost).toBe(result.totals.failed);
  });

  it('the run fails if the port is closed', async () => {
    const server = await started(new UdpServer());
    await server.stop();
    const result = await load(urlOf(server), '--duration', '300ms', '-c', 2, '--timeout', '100ms');
    expect(inconsistenciesOf(result)).toEqual([]);
    expect(result.end).toBe('failed');
    expect(result.totals.succeeded).toBe(0);
    expect(result.errors.map(({ kind }) => kind)).toContain('timeout');
  });

  it('the preload completes although datagrams are lost', async () => {
    const server = await started(new UdpServer());
    server.faults.loseEvery = 150;
    const args = ['-n', 100, '-c', 2, '-r', 500, '--preload', '--workload', 'get', '--timeout', '300ms'] as const;
    const result = await load(urlOf(server), ...args);
    expect(server.store.size).toBe(500);
    expect(result.totals.misses).toBe(0);
    expect(result.datagrams?.sent).toBe(100);
  });
});
