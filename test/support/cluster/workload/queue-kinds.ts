/** The ways to use a key as a queue. `KEY` and `ELEMENT` in a request stand for the key and the element. */

export interface QueueKind {
  readonly name: string;
  readonly create?: string;
  readonly push: string;
  readonly pops: readonly [string, ...string[]];
  readonly blockingPops: readonly string[];
  /** Lists the elements that were popped, if the server keeps them. */
  readonly taken?: string;
  readonly isSorted?: boolean;
}

/** The other keys have no hash tag, so that some lie on another shard. `KEY:none` never exists. */
export const QUEUE_KINDS: readonly QueueKind[] = [
  {
    name: 'list',
    push: 'RPUSH KEY ELEMENT',
    pops: ['LPOP KEY', 'LMPOP 2 KEY:none KEY LEFT'],
    blockingPops: ['BLPOP KEY 0.2', 'BLPOP KEY:none KEY 0.02', 'BLMPOP 0.2 2 KEY KEY:none LEFT'],
  },
  {
    name: 'moved',
    push: 'LPUSH KEY ELEMENT',
    pops: ['RPOPLPUSH KEY KEY:taken'],
    blockingPops: ['BLMOVE KEY KEY:taken RIGHT LEFT 0.2', 'BLMOVEM KEY KEY:taken RIGHT LEFT 0.02'],
    taken: 'LRANGE KEY:taken 0 -1',
  },
  {
    name: 'zset',
    push: 'ZADD KEY 0 ELEMENT',
    pops: ['ZPOPMIN KEY', 'ZMPOP 2 KEY:none KEY MIN'],
    blockingPops: ['BZPOPMIN KEY 0.2', 'BZMPOP 0.02 2 KEY:none KEY MIN'],
    isSorted: true,
  },
  {
    name: 'stream',
    create: 'XGROUP CREATE KEY g 0 MKSTREAM',
    push: 'XADD KEY * f ELEMENT',
    pops: ['XREADGROUP GROUP g c COUNT 1 STREAMS KEY >'],
    blockingPops: [20, 200].map((ms) => `XREADGROUP GROUP g c COUNT 1 BLOCK ${ms} STREAMS KEY >`),
    taken: 'XREADGROUP GROUP g c STREAMS KEY 0',
  },
];
