/**
 * `npm run bench -- cache --next`: a page's latency in each state of the server, against rendering it without a cache.
 */
import { setTimeout as after } from 'node:timers/promises';
import { HAS_FRAMEWORKS, NextApp, type NextProcess } from '../../test/support/frameworks.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { UsageError } from '../support/options.js';
import type { Peers } from '../support/peers.js';
import type { Report } from '../support/report.js';
import { rotated } from '../support/rounds.js';
import { ringshardCommand, withServer } from '../support/servers.js';
import { spreadOf } from '../support/statistics.js';
import { judge, shareOf, targetTable } from '../support/targets.js';
import type { Options } from './options.js';

const [OURS, BASE] = ['ringshard', 'no cache'];
const REQUESTS = 80;
/** The signal that brings the server into each state. */
const STATES = { silent: 'SIGSTOP', up: 'SIGCONT', down: 'SIGKILL' } as const;

const labelOf = (state: string) => `a page's latency with the server ${state}`;
const TARGETS = ['silent', 'down'].map((figure) => ({
  figure,
  text: labelOf(figure),
  server: OURS,
  peer: BASE,
  ...shareOf(1.2, 1),
}));

/** Each site's median, in microseconds. They take turns. */
async function latencies(sites: readonly NextProcess[], requests: number): Promise<(number | undefined)[]> {
  const runs = sites.map((site) => ({ site, times: [] as number[] }));
  for (let i = 0; i < requests; i++) {
    for (const { site, times } of rotated(runs, i)) {
      const began = performance.now();
      const text = await site.read('/lamp');
      times.push((performance.now() - began) * 1000);
      if (text !== 'lamp') throw new Error(`the page is wrong: ${text}`);
    }
  }
  return runs.map(({ times }) => spreadOf(times)?.median);
}

export async function measureNext({ rounds, smoke }: Options, peers: Peers): Promise<Report & { metrics: Metrics }> {
  if (!HAS_FRAMEWORKS) throw new UsageError('--next needs `npm run frameworks`');
  const [app, metrics, requests] = [new NextApp('bench/cache/next-app'), new Metrics(), smoke ? 2 : REQUESTS];
  try {
    await app.build({ NO_CACHE: '1' });
    await withServer(ringshardCommand(OURS, []), async ({ port, pid }) => {
      const env = { REDIS_URL: `redis://127.0.0.1:${port}` };
      const sites = await Promise.all([app.start({ ...env, NO_CACHE: '1' }), app.start(env)]);
      await latencies(sites, 1);
      for (const [id, signal] of Object.entries(STATES)) {
        process.kill(pid, signal);
        await Promise.all([latencies(sites, requests), after(1000)]);
        for (let round = 0; round < rounds; round++) {
          const medians = await latencies(sites, requests);
          for (const [i, column] of [BASE, OURS].entries())
            metrics.add({ id, group: 'Next.js', label: labelOf(id), unit: 'us' }, column, round, medians[i]);
        }
      }
    });
  } finally {
    await app.remove();
  }
  return {
    setup: `${countText(rounds, 'round')} of ${countText(requests, 'request')}, one at a time, after the first second; a static page of 100 paragraphs that the build has not rendered`,
    peers,
    metrics,
    columns: [
      { name: BASE, title: BASE, role: 'peer' },
      { name: OURS, title: OURS, role: 'ours' },
    ],
    tables: [targetTable(judge(metrics, TARGETS))],
  };
}
