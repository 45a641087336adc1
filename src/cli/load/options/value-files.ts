/** Reads the files of `--values`, and derives the workload's values from them. */
import { closeSync, lstatSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { listDirectory } from '../../../base/files/list-directory.js';
import { systemErrorText } from '../../../config/error.js';
import { UsageError } from '../../shared/usage-error.js';
import { MAX_FILES_BYTES } from '../plan/limits.js';
import { MAX_VALUE_BYTES } from '../plan/template.js';
import type { ValueFiles, ValueSizes } from '../plan/workload.js';

interface File {
  readonly path: string;
  readonly size: number;
}

/** Of more than `limit` bytes, it reads an even sample of the files, so that every subfolder has its share. */
export function readValueFiles(folder: string, limit = MAX_FILES_BYTES): ValueFiles {
  try {
    let total = 0;
    for (const { size } of filesIn(folder)) total += size;
    if (total === 0) throw new UsageError(`'${folder}' of --values has no file with contents`);
    // Shared, so that sending the plan to a thread does not copy it.
    const contents = new Uint8Array(new SharedArrayBuffer(Math.min(total, limit)));
    const starts = [0];
    let used = 0;
    let passed = 0;
    for (const { path, size } of filesIn(folder)) {
      const isDue = used <= passed * (contents.length / total);
      passed += size;
      // A file that is too large to be a whole value can only be cut from, so a part of it will do.
      const fits = used + size <= contents.length || (size > MAX_VALUE_BYTES && used < contents.length);
      if (!isDue || !fits) continue;
      used += readInto(path, contents.subarray(used, used + size));
      starts.push(used);
    }
    return { folder, contents: contents.subarray(0, used), starts: Uint32Array.from(starts) };
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { path = folder } = error as NodeJS.ErrnoException;
    throw new UsageError(`can't read '${path}' of --values: ${systemErrorText(error)}`, { cause: error });
  }
}

/** The sizes of values that are whole files. */
export function wholeFiles({ folder, starts }: ValueFiles): ValueSizes {
  const sizes = starts.subarray(1).map((end, i) => end - (starts[i] as number));
  const most = sizes.reduce((a, b) => Math.max(a, b));
  if (most > MAX_VALUE_BYTES) {
    throw new UsageError(`'${folder}' has a file of over ${MAX_VALUE_BYTES} bytes: give --value-size to cut it up`);
  }
  return { kind: 'files', least: sizes.reduce((a, b) => Math.min(a, b)), most };
}

/** In the order of their names. Leaves out empty and hidden files, and links to folders, which might form a cycle. */
function* filesIn(path: string, isLink = false): Generator<File> {
  const stats = statSync(path);
  if (stats.isFile() && stats.size > 0) yield { path, size: stats.size };
  if (!stats.isDirectory() || isLink) return;
  for (const name of listDirectory(path).sort()) {
    const inner = join(path, name);
    if (!name.startsWith('.')) yield* filesIn(inner, lstatSync(inner).isSymbolicLink());
  }
}

function readInto(path: string, target: Uint8Array): number {
  const file = openSync(path, 'r');
  try {
    let done = 0;
    for (let read = -1; read !== 0 && done < target.length; done += read) read = readSync(file, target.subarray(done));
    return done;
  } finally {
    closeSync(file);
  }
}
