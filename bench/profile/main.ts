/** `npm run bench -- profile`: where the server's threads spend their time. See `--help`. */

import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { onEnd } from '../../test/support/child.js';
import { storeKeys } from '../support/drive.js';
import { countText, formatNumber } from '../support/format.js';
import { type LoadRun, lengthArgs, runLoad } from '../support/load.js';
import { publish } from '../support/report.js';
import { valueText } from '../support/requests.js';
import { runBenchmark } from '../support/run.js';
import { type RunningServer, ringshardCommand, startServer } from '../support/servers.js';
import type { HeadedTable } from '../support/table.js';
import { readProfiles, type ThreadProfile } from './cpu-profile.js';
import { COMMAND_LINE, type Options } from './options.js';

/** Returns the directory for profiles: `--out`, or a temporary one that is removed on exit. */
function directoryFor({ out }: Options): string {
  if (out !== undefined) {
    mkdirSync(out, { recursive: true });
    return resolve(out);
  }
  const directory = mkdtempSync(join(tmpdir(), 'ringshard-profile-'));
  onEnd(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function tableOf({ thread, busyMs, idleMs, functions }: ThreadProfile, top: number): HeadedTable {
  const name = thread === 0 ? 'main thread (acceptor)' : `thread ${thread}`;
  const rows = functions
    .slice(0, top)
    .map(({ name, place, ms }) => [name, formatNumber(ms), `${((ms / busyMs) * 100).toFixed(1)}%`, place]);
  return {
    heading: `${name}: busy ${formatNumber(busyMs)} ms, idle or asleep ${formatNumber(idleMs)} ms`,
    rows: [['function', 'self ms', 'of busy', 'where'], ...rows],
  };
}

/** Fills the server and runs the workload. Returns the requests per second. */
async function drive(server: RunningServer, options: Options): Promise<number> {
  const { workload, keys, value, connections, pipeline } = options;
  await storeKeys(server, { prefix: 'key:', count: keys }, valueText(value));
  const common = [`redis://127.0.0.1:${server.port}`, '--timeout', '60s', ...lengthArgs({ ...options, warmup: 0 })];
  const load = (...args: string[]): Promise<LoadRun> => runLoad([...common, ...args], server.pid);
  const isKeys = workload === 'keys';
  const pace = isKeys ? ['--rate', `${500 * connections}`, '--pacing', 'sleep'] : ['-P', `${pipeline}`];
  const [{ result }] = await Promise.all([
    load('-t', isKeys ? 'get' : workload, '-r', `${keys}`, '-d', `${value}`, '-c', `${connections}`, ...pace),
    isKeys && load('--command', 'KEYS *', '-c', '1'),
  ]);
  return result.totals.throughput;
}

await runBenchmark(COMMAND_LINE, async (options) => {
  const { shards, dispatch, interval, workload, pipeline, connections, keys, value, top } = options;
  const directory = directoryFor(options);
  const server = await startServer(
    ringshardCommand(
      'ringshard',
      ['--shards', `${shards}`, '--dispatch', dispatch],
      ['--cpu-prof', `--cpu-prof-dir=${directory}`, `--cpu-prof-interval=${interval}`],
    ),
  );
  // Node writes the profiles only on a clean exit.
  const perSecond = await drive(server, options).finally(() => server.stop());
  const threads = readProfiles(directory);
  if (threads.length === 0) throw new Error(`no profile was written\n${server.output()}`);
  publish(
    COMMAND_LINE,
    {
      setup: `${workload}, pipeline ${pipeline}, ${countText(connections, 'connection')}, ${countText(keys, 'key')}, values of ${value} B, ${countText(shards, 'shard')}, dispatch ${dispatch}`,
      notes: [
        `${formatNumber(perSecond)} requests per second with profiling on. The profile includes the initial fill.`,
      ],
      tables: threads.map((thread) => tableOf(thread, top)),
      more: { perSecond, threads },
    },
    options,
  );
});
