import type { Dispatch } from '../../src/acceptor/turn/dispatcher.js';

/** All that decides what a run does: the same options do the same again. */
export interface FuzzOptions {
  /** Which fuzzer, where it is not the one that speaks as a single client. */
  readonly what?: 'crowd' | 'restarts' | 'cluster' | 'memcached';
  readonly seed: number;
  readonly shards: number;
  readonly dispatch: Dispatch;
  /** Rounds of some requests each, after which the clock may move. */
  readonly rounds: number;
}

/** The command that runs it again. */
export function replayCommand({ what, seed, shards, dispatch, rounds }: FuzzOptions): string {
  return `npm run fuzz -- ${what === undefined ? '' : `--what ${what} `}--seed ${seed} --shards ${shards} --dispatch ${dispatch} --rounds ${rounds}`;
}
