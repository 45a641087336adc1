/**
 * Snapshots for clients to download (SYNC). Each is a temporary file that loses its name once it is complete. A node
 * without a disk streams it instead, at its reader's pace.
 */
import { type FileHandle, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import type { Download, PersistenceParts } from '../../../acceptor/persistence.js';
import { temporaryName } from '../../../base/files/new-file.js';
import type { LiveConfig } from '../../../config/index.js';
import { BytePipe } from '../../../rings/byte-pipe.js';

/** Each download takes disk space for all data. */
const DOWNLOADS_MAX = 4;
const CHUNK_BYTES = 128 * 1024;
const PIPE_BYTES = 2 * 1024 ** 2;
const POLL_MS = 1;

interface Taker {
  takeTemporary(path: string, signal: AbortSignal): Promise<unknown>;
  takeStream(pipe: SharedArrayBuffer, signal: AbortSignal): Promise<unknown>;
}

type Use = (download: Download) => Promise<void>;

export function downloads(config: LiveConfig, taker: Taker): PersistenceParts['withSnapshot'] {
  let running = 0;
  return async (signal, use) => {
    if (running === DOWNLOADS_MAX) throw new Error(`${DOWNLOADS_MAX} snapshots are being sent already`);
    running++;
    try {
      await (config.current.clusterStorage === 'memory'
        ? fromPipe(taker, signal, use)
        : fromFile(config, taker, signal, use));
    } finally {
      running--;
    }
  };
}

async function fromFile({ current }: LiveConfig, taker: Taker, signal: AbortSignal, use: Use): Promise<void> {
  // Named like a save's temporary file, so that the next save removes it after a crash.
  const path = temporaryName(join(current.dir, current.dbfilename || 'dump.rdb'));
  await taker.takeTemporary(path, signal);
  const file: FileHandle = await open(path).finally(() => rm(path, { force: true }));
  try {
    const { size } = await file.stat();
    await use({ size, chunks: file.createReadStream({ highWaterMark: CHUNK_BYTES, autoClose: false }) });
  } finally {
    await file.close();
  }
}

async function fromPipe(taker: Taker, signal: AbortSignal, use: Use): Promise<void> {
  const pipe = BytePipe.withCapacity(PIPE_BYTES);
  const taken = taker.takeStream(pipe.buffer, signal).then(() => true);
  const hasEnded = (): Promise<boolean> => Promise.race([taken, after(POLL_MS, false)]);
  async function* chunks(): AsyncGenerator<Buffer> {
    for (let isComplete = false; !isComplete || pipe.length !== 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, pipe.length));
      if (chunk.length === 0) isComplete = await hasEnded();
      else yield chunk.subarray(0, pipe.read(chunk));
    }
  }
  try {
    // Until the first byte, a failure can still be an error reply.
    while (pipe.length === 0) await hasEnded();
    await use({ size: undefined, chunks: chunks() });
  } finally {
    pipe.break();
    await taken.catch(() => {});
  }
}
