/** Snapshots for clients to download (SYNC). Each is a temporary file that loses its name once it is complete. */
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import { temporaryName } from '../../../base/files/new-file.js';
import type { LiveConfig } from '../../../config/index.js';

/** Each download takes disk space for all data. */
const DOWNLOADS_MAX = 4;

export function downloads(
  config: LiveConfig,
  write: (path: string, signal: AbortSignal) => Promise<unknown>,
): PersistenceParts['withSnapshot'] {
  let running = 0;
  return async (signal, use) => {
    if (running === DOWNLOADS_MAX) throw new Error(`${DOWNLOADS_MAX} snapshots are being sent already`);
    running++;
    // Named like a save's temporary file, so that the next save removes it after a crash.
    const path = temporaryName(join(config.current.dir, config.current.dbfilename || 'dump.rdb'));
    let file: FileHandle | undefined;
    try {
      await write(path, signal);
      file = await open(path).finally(() => rm(path, { force: true }));
      await use(file);
    } finally {
      running--;
      await file?.close();
    }
  };
}
