/** The free space of a file system. */
import { statfsSync } from 'node:fs';

/** Linux counts blocks in units of `frsize`, which Bun and Deno lack. `bsize` is the best size of a transfer. */
interface Counts {
  readonly blocks: number;
  readonly bavail: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/** The bytes that are free for files in `path`. */
export function freeSpaceOf(path: string, count: (path: string) => Counts = statfsSync): number {
  const { blocks, bavail, bsize, frsize } = count(path);
  // Some file systems report no size.
  return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * (frsize || bsize);
}
