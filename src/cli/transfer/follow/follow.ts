/**
 * `ringshard import --follow` (docs/guide/coming-from-redis.md) is a replica of the source and a client of the
 * destination:
 *
 *   primary-link.ts ─┬─► snapshot-file.ts ─┬─► postpone.ts ─► destination.ts        driven by follower.ts
 *                    └─► stream.ts ────────┘
 *
 * comparison.ts reads both sides as a client. This file handles signals and the ending, which restores the expiry times
 * whatever has happened.
 */
import { EXIT_RUNTIME } from '../../fail.js';
import { STOP_SIGNALS } from '../../shared/signals.js';
import type { Address } from '../address.js';
import { Link } from '../link.js';
import { Destination } from './destination.js';
import { Follower, type FollowOptions } from './follower.js';
import { restoreExpiry } from './restore-expiry.js';
import { SnapshotFile } from './snapshot-file.js';

/** Under npm, one Ctrl-C arrives twice. */
const ECHO_MS = 500;
const STILL_POSTPONED = "the imported keys do not expire until you run 'ringshard import --finish <destination>'";

/** Follows until a signal comes. Resolves to a summary. */
export async function follow(options: Omit<FollowOptions, 'stop'>): Promise<string> {
  const stop = new AbortController();
  const file = new SnapshotFile();
  let firstAt: number | undefined;
  const onSignal = (): void => {
    firstAt ??= performance.now();
    stop.abort();
    if (performance.now() - firstAt < ECHO_MS) return;
    options.show('aborted', STILL_POSTPONED);
    file.remove();
    process.exit(EXIT_RUNTIME);
  };
  for (const signal of STOP_SIGNALS) process.on(signal, onSignal);
  try {
    return await followUntilStopped({ ...options, stop: stop.signal }, file);
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, onSignal);
    file.remove();
  }
}

async function followUntilStopped(options: FollowOptions, file: SnapshotFile): Promise<string> {
  const link = await Link.open(options.target, options.dialer);
  const destination = new Destination(link, file);
  const follower = new Follower(options, destination, file);
  const problems: string[] = [];
  try {
    await follower.run().catch((error: Error) => {
      problems.push(error.message, `The destination ${destination.isChanged ? 'may be incomplete' : 'is unchanged'}`);
    });
    if (destination.isChanged) {
      options.show('finishing', 'restoring expiry times');
      await restoreExpiry(link).catch((error: Error) => problems.push(`${error.message}; ${STILL_POSTPONED}`));
    }
    if (problems.length !== 0) throw new Error(problems.join('. '));
    const [keys, writes] = [follower.keys, follower.writes].map((count) => count.toLocaleString('en'));
    const repairs =
      follower.repairs === 0 ? '' : `; copied ${follower.repairs.toLocaleString('en')} again that differed`;
    return `imported ${keys} keys and ${writes} later writes${repairs}; ${await verdict(follower, options)}`;
  } finally {
    follower.close();
    link.close();
  }
}

async function verdict(follower: Follower, { compares }: FollowOptions): Promise<string> {
  const late = await follower.countLateWrites().catch(() => undefined);
  if (late === undefined) return 'the source has been lost since, and any further writes are NOT copied';
  if (late !== 0)
    return `the source has had ${late.toLocaleString('en')} more since (expirations included), which are NOT copied`;
  if (!compares || follower.compared === true) {
    return follower.isOneOfMany
      ? "the keys of the Redis Cluster's other masters are NOT copied"
      : 'nothing is missing: switch over now';
  }
  return `all writes are copied, but the two sides are NOT compared: ${follower.compared ?? 'the source was being written'}`;
}

/** `--finish`: the ending of a `--follow` that was killed. */
export async function finish(target: Address, dialer: FollowOptions['dialer']): Promise<string> {
  return `restored ${(await Link.use(target, dialer, restoreExpiry)).toLocaleString('en')} expiry times`;
}
