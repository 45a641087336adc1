/**
 * `ringshard import --follow` (docs/guide/coming-from-redis.md) is a replica of the source and a client of the
 * destination:
 *
 *   primary-link.ts ─┬─► snapshot-file.ts ─┬─► destination.ts ─► suspects.ts        driven by follower.ts
 *                    └─► stream.ts ────────┘
 *
 * comparison.ts reads both sides as a client. This file handles signals and the ending.
 */
import { EXIT_RUNTIME } from '../../fail.js';
import { STOP_SIGNALS } from '../../shared/signals.js';
import { Link } from '../link.js';
import { Destination } from './destination.js';
import { Follower, type FollowOptions } from './follower.js';
import { SnapshotFile } from './snapshot-file.js';

/** Under npm, one Ctrl-C arrives twice. */
const ECHO_MS = 500;
/** SIGHUP comes when the terminal is closed. */
const SIGNALS: ReadonlySet<NodeJS.Signals> = new Set([...STOP_SIGNALS, 'SIGHUP']);

const ignore = (): void => {};

/** Follows until a signal comes. Resolves to a summary, or rejects unless the destination has all of the source. */
export async function follow(options: Omit<FollowOptions, 'stop'>): Promise<string> {
  const stop = new AbortController();
  const file = new SnapshotFile();
  let firstAt: number | undefined;
  const onSignal = (): void => {
    firstAt ??= performance.now();
    stop.abort();
    if (performance.now() - firstAt < ECHO_MS) return;
    options.show('aborted', 'the destination may be incomplete');
    file.remove();
    process.exit(EXIT_RUNTIME);
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  // Writes to a closed terminal fail, which must not keep the last commands from being copied.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', ignore);
  try {
    return await followUntilStopped({ ...options, stop: stop.signal }, file);
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
    file.remove();
  }
}

async function followUntilStopped(options: FollowOptions, file: SnapshotFile): Promise<string> {
  const link = await Link.open(options.target, options.dialer);
  const destination = new Destination(link, file);
  const follower = new Follower(options, destination, file);
  try {
    await follower.run();
  } catch (error) {
    const state = destination.isChanged ? 'may be incomplete' : 'is unchanged';
    throw new Error(`${(error as Error).message}. The destination ${state}`);
  } finally {
    follower.close();
    link.close();
  }
  const [keys, writes, repairs] = [follower.keys, follower.writes, follower.repairs].map((n) => n.toLocaleString('en'));
  const again = follower.repairs === 0 ? '' : `; copied ${repairs} again that differed`;
  const { leftOut, whyNotCompared } = follower;
  const complete = leftOut === '' ? 'nothing is missing' : 'nothing else is missing';
  const checked =
    whyNotCompared === undefined ? complete : `all writes are copied, but not compared (${whyNotCompared})`;
  const verdict = leftOut === '' ? checked : `left out: ${leftOut}; ${checked}`;
  return `imported ${keys} keys and ${writes} later writes${again}; ${verdict}: switch over now`;
}
