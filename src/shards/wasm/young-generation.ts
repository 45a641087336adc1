/**
 * Keeps V8's young generations small. V8 doubles one whenever enough objects have survived in all, however long that
 * took, so each of a server's would end at 32 MiB or more. Here one grows only if collecting it is costly.
 *
 * The main thread's size cannot be set once it runs, but the factor of growth can. That is a flag of the whole process,
 * so the threads share a count of the reasons for growth. In an embedded server there is none, and nothing is changed.
 */
import type { PerformanceEntry } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { RUNTIME } from '../../base/system/runtime.js';
import { TimeShare } from '../../base/time-share.js';
import { Flag } from '../../rings/flag.js';

// The bundle replaces an import of this module with one that has only the clock.
const { constants, PerformanceObserver } = process.getBuiltinModule('node:perf_hooks');

const COUNT = 'ringshard:growing';
/** A young generation grows once its collections take this long within a second. */
const COSTLY_MS = 10;
/** It may then double several times, because V8 shrinks it in each pause between bursts. */
const GROWTH_MS = 1000;
/** One collection counts for at most this. */
const COLLECTION_MAX_MS = 1;
/** The last release that is known to have the flag. V8 prints an error for one that it lacks. */
const NODE_MAX = 26;
/** The flags with which a user sizes or replaces the young generation, or forbids further flags. */
const USERS_FLAG = /(semi|new)[-_]space|heap[-_]size|minor[-_]m[cs]|freeze[-_]flags/;

/**
 * Call on the main thread of a process that is only a server, before any other thread starts. The limit begins when the
 * result is called. That should be after the start, because V8 rejects cached code once a flag has changed.
 */
export function prepareYoungLimit(): () => void {
  const isKnown = RUNTIME === 'Node.js' && Number.parseInt(process.versions.node, 10) <= NODE_MAX;
  if (!isKnown || USERS_FLAG.test([...process.execArgv, process.env.NODE_OPTIONS].join(' '))) return () => {};
  const count = new Int32Array(new SharedArrayBuffer(4)).fill(1);
  setEnvironmentData(COUNT, count);
  return () => {
    add(count, -1);
    growYoungIfCostly();
  };
}

/** Watches the collections of this thread, which must run its event loop. */
export function growYoungIfCostly(costlyMs: number = COSTLY_MS): void {
  if (getEnvironmentData(COUNT) === undefined) return;
  const share = new TimeShare(costlyMs, COLLECTION_MAX_MS);
  const pending: (() => void)[] = [];
  const endOldest = (): void => pending.shift()?.();
  // A guest's thread may end before its timers.
  process.once('exit', () => {
    while (pending.length !== 0) endOldest();
  });
  new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries().filter(isForSpace)) {
      if (!share.isUsedUpBy(startTime, startTime + duration)) continue;
      pending.push(allowYoungGrowth());
      setTimeout(endOldest, GROWTH_MS).unref();
    }
  }).observe({ type: 'gc' });
}

/** Lets all young generations grow until the result is called. */
export function allowYoungGrowth(): () => void {
  const count = getEnvironmentData(COUNT) as Int32Array | undefined;
  if (count === undefined) return () => {};
  add(count, 1);
  return () => add(count, -1);
}

function add(words: Int32Array, change: number): void {
  const count = new Flag(words, 0);
  const before = count.add(change);
  if (before !== 0 && before + change !== 0) return;
  let isGrowing: boolean;
  // Another thread may change the count, and set the flag, before this one has.
  do {
    isGrowing = count.get() !== 0;
    setFlagsFromString(`--semi-space-growth-factor=${isGrowing ? 2 : 1}`);
  } while (isGrowing !== (count.get() !== 0));
}

/** Whether a larger young generation would have put this collection off. */
function isForSpace(entry: PerformanceEntry): boolean {
  const { kind, flags } = (entry as PerformanceEntry & { readonly detail: { kind: number; flags: number } }).detail;
  return kind === constants.NODE_PERFORMANCE_GC_MINOR && (flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) === 0;
}
