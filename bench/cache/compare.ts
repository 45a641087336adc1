/** Replays every trace against every server and the exact policies. */
import type { RedisPeer } from '../../test/support/installed.js';
import { printProgress } from '../support/run.js';
import type { ServerCommand } from '../support/servers.js';
import { PEER_POLICIES, peerWith, ringshardWith } from './contestants.js';
import { type ExactCache, ExactFifo, ExactLru, replayExact } from './exact.js';
import { type Replayed, RINGSHARD, replay } from './replay.js';
import { ExactS3Fifo } from './s3-fifo.js';
import type { Trace } from './traces.js';

export interface Limits {
  /** `maxmemory` in bytes for the equal-memory comparison. */
  readonly memory: number;
  /** `maxmemory` at which ringshard holds as many items as the fuller peer does with `memory`. */
  readonly sameItems: number;
  readonly peers: readonly RedisPeer[];
}

export interface Result {
  readonly policy: string;
  readonly gets: number;
  readonly hits: number;
  /** Items held: a server's average, or an exact policy's fixed number. */
  readonly items: number;
  /** This field and the following ones are set for servers only. */
  readonly maxmemory?: number;
  readonly evicted?: number;
  readonly seconds?: number;
}

export interface Comparison {
  readonly trace: string;
  readonly sameMemory: readonly Result[];
  /** The exact policies hold what ringshard held on average. */
  readonly sameItems: readonly Result[];
}

const EXACT_LRU = 'exact LRU';
const EXACT_FIFO = 'exact FIFO';
/** S3-FIFO as published, which the engine's policies extend. It is not ranked with the other policies. */
export const EXACT_S3_FIFO = 'exact S3-FIFO';

/** Limited because each ringshard process has several threads. */
const RINGSHARDS_AT_ONCE = 2;

/**
 * The peers all run concurrently, so that each trace spans a long time. Redis records accesses in whole seconds
 * and decays frequencies by the minute: in a trace of a second or two, all accesses would look alike. ringshard's
 * policy does not depend on time.
 */
export async function compareAll(traces: readonly Trace[], limits: Limits, valueBytes: number): Promise<Comparison[]> {
  const take = pool(RINGSHARDS_AT_ONCE);
  return Promise.all(
    traces.map(async (trace) => {
      const one = async (policy: string, command: ServerCommand, maxmemory: number): Promise<Result> =>
        resultOf(policy, maxmemory, await replay(command, trace, valueBytes));
      const own = (limit: number) => take(() => one(RINGSHARD, ringshardWith(limit), limit));
      const { memory, sameItems, peers } = limits;
      const theirs = (peer: RedisPeer) =>
        PEER_POLICIES.map((policy) => one(`${peer.name} ${policy}`, peerWith(peer, policy, memory), memory));
      const [ringshard, byFrequency, ...rivals] = await Promise.all([
        own(sameItems),
        take(() => one(`${RINGSHARD} LFU`, ringshardWith(sameItems, 'LFU'), sameItems)),
        ...(peers.length > 0 ? [...peers.flatMap(theirs), own(memory)] : []),
      ]);
      const large = rivals.pop();
      printProgress(`${trace.name}\n`);
      return {
        trace: trace.name,
        sameMemory: large === undefined ? [] : [large, ...rivals],
        sameItems: [ringshard, byFrequency, ...rivals, ...exactly(trace, Math.round(ringshard.items))],
      };
    }),
  );
}

function resultOf(policy: string, maxmemory: number, replayed: Replayed): Result {
  const { gets, hits, items, evicted, seconds } = replayed;
  return { policy, gets, hits, items, maxmemory, evicted, seconds };
}

function exactly(trace: Trace, items: number): Result[] {
  const one = (policy: string, cache: ExactCache): Result => ({ policy, items, ...replayExact(trace, cache) });
  return [
    one(EXACT_LRU, new ExactLru(items, trace.keyCount)),
    one(EXACT_FIFO, new ExactFifo(items, trace.keyCount)),
    one(EXACT_S3_FIFO, new ExactS3Fifo(items, trace.keyCount)),
  ];
}

/** Returns a function that runs at most `size` actions concurrently. */
function pool(size: number): <T>(action: () => Promise<T>) => Promise<T> {
  const lanes: Promise<unknown>[] = Array.from({ length: size }, () => Promise.resolve());
  let next = 0;
  return (action) => {
    const lane = next++ % size;
    const mine = (lanes[lane] as Promise<unknown>).then(action);
    lanes[lane] = mine.catch(() => {});
    return mine;
  };
}
