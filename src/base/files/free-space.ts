/** The free space of a file system. */
import { statfsSync } from 'node:fs';
import { resolve } from 'node:path';

const USUAL_BLOCK = 4096;
const DF_TIMEOUT_MS = 2000;

/**
 * Linux counts blocks in units of `frsize`. `bsize` is the best size of a transfer, which is 256 times that in a folder
 * that a virtual machine shares. Node.js 20 and 22 do not report `frsize`.
 */
interface Counts {
  readonly blocks: number;
  readonly bavail: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/** Returns a function that measures the bytes that are free for files in `path`. */
export function freeSpaceOf(path: string, count: (path: string) => Counts = statfsSync): () => number {
  let unit: number | undefined;
  return () => {
    const { blocks, bavail, bsize, frsize } = count(path);
    // Some file systems report no size.
    if (blocks === 0) return Number.POSITIVE_INFINITY;
    unit ??= frsize || (process.platform === 'linux' && bsize > USUAL_BLOCK && unitByDf(path, blocks)) || bsize;
    return bavail * unit;
  };
}

/** A large `bsize` may also be the true unit, so it takes the total size to tell. Undefined without `df`. */
function unitByDf(path: string, blocks: number): number | undefined {
  try {
    // Loaded here, because hardly any server needs it.
    const { execFileSync } = process.getBuiltinModule('node:child_process');
    const table = execFileSync('df', ['-Pk', resolve(path)], { stdio: 'pipe', timeout: DF_TIMEOUT_MS });
    const kib = /\s(\d+)\s+\d+\s+\d+\s+\d+%/.exec(String(table))?.[1];
    return kib === undefined ? undefined : 2 ** Math.round(Math.log2((Number(kib) * 1024) / blocks));
  } catch {
    return undefined;
  }
}
