/** Zeroes a range of a file and syncs it. */
import type { DiskFile, Done } from './disk.js';

const ZEROS = Buffer.alloc(1024 ** 2);

/** Does not extend the file. */
export function writeZeros(file: DiskFile, from: number, to: number, done: Done): void {
  const length = Math.min(ZEROS.length, Math.min(to, file.size()) - from);
  if (length <= 0) {
    file.datasync(done);
    return;
  }
  file.write(ZEROS.subarray(0, length), from, (error) => {
    if (error === undefined) writeZeros(file, from + length, to, done);
    else done(error);
  });
}
