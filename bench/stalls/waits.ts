/** How long other clients' GETs wait beside each kind of work. */
import { setTimeout as sleep } from 'node:timers/promises';
import { burn } from '../support/burner.js';
import { storeKeys } from '../support/drive.js';
import type { Metrics } from '../support/metrics.js';
import { type Pace, Pacer } from '../support/pacer/pacer.js';
import { rotated } from '../support/rounds.js';
import type { RunningServer } from '../support/servers.js';
import { VALUE } from '../support/workloads.js';
import type { Options } from './options.js';
import { type Work, workOf } from './work.js';

/** What waiting costs on this machine without any work, and when something else uses a core. */
function controlOf(name: string, ms: number): Work | undefined {
  if (name === 'idle') return { run: () => sleep(ms) };
  return name === 'busy-core' ? { run: () => sleep(ms).finally(burn(1)) } : undefined;
}

export async function measureWaits(
  label: string,
  servers: readonly RunningServer[],
  options: Options,
  metrics: Metrics,
): Promise<void> {
  const ms = 1000 * options.seconds;
  const control = controlOf(label, ms);
  const { fill, prepare, run, prefix = 'get:' } = control ?? workOf(label, options);
  const pace: Pace = { keys: { prefix, count: 10_000 }, valueBytes: VALUE.length, connections: 50, rate: 100 };
  for (const server of servers) {
    await storeKeys(server, pace.keys, VALUE);
    await fill?.(server);
  }
  const pacer = new Pacer();
  try {
    // Round -1 is a warm-up.
    for (let round = options.smoke ? 0 : -1; round < options.rounds; round++) {
      for (const server of rotated(servers, round + 1)) {
        const add = (id: string, group: string, us: number | undefined): void => {
          if (round >= 0)
            metrics.add({ id: `waits/${label}/${id}`, group, label, unit: 'ms' }, server.name, round, us && us / 1000);
        };
        const lead = (): Promise<unknown> => prepare?.(server) ?? sleep(ms / 10);
        const waits = await pacer.during(server.port, pace, lead, async () => {
          const began = performance.now();
          let runs = 0;
          do {
            await run(server);
            runs++;
          } while (!prepare && !control && performance.now() < began + ms);
          if (!control) add('time', 'Duration of the work', (1000 * (performance.now() - began)) / runs);
        });
        add('p50', 'GET meanwhile, p50', waits.p50);
        add('p999', 'GET meanwhile, p99.9', waits.p999);
        add('max', 'GET meanwhile, slowest', waits.max);
        add('generator-stall', 'Stalls of the GET generator, p99', waits.ownStallP99);
      }
    }
  } finally {
    await pacer.close();
  }
}
