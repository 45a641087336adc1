/**
 * A Unix socket in the locked directory, used only as a liveness check. The kernel closes it however the process exits,
 * and any container that sees the file can connect to it.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, closeSync, openSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { Reach } from './judge.js';

/** `sun_path` holds 104 bytes including the NUL (108 on Linux). */
const PATH_BYTES_MAX = 103;

export interface LockSocket {
  readonly name: string;
  close(): void;
}

/** Returns undefined if the file system or the platform has no Unix sockets. */
export async function listen(directory: string): Promise<LockSocket | undefined> {
  if (process.platform === 'win32') return undefined;
  const base = `lock-${randomBytes(6).toString('hex')}`;
  const name = `${base}.socket`;
  const server = createServer((socket) => socket.on('error', () => {}).destroy());
  const first = `${base}.new`;
  const close = () => {
    server.close();
    for (const each of [first, name]) rmSync(join(directory, each), { force: true });
  };
  try {
    // Bind under a temporary name, then rename. The final name thus never exists before it is listening. It also
    // survives the termination of this thread, when Node unlinks the name that was bound.
    await withAddress(directory, first, async (path) => {
      await new Promise<void>((resolve, reject) => {
        server.on('error', reject);
        server.listen({ path, exclusive: true }, resolve);
      });
    });
    server.unref();
    chmodSync(join(directory, first), 0o666);
    renameSync(join(directory, first), join(directory, name));
    if ((await reach(directory, name)) === 'yes') return { name, close };
  } catch {
    // Do without the socket: heartbeats still work.
  }
  close();
  return undefined;
}

export async function reach(directory: string, name: string): Promise<Reach> {
  try {
    return await withAddress(directory, name, connectTo);
  } catch {
    return 'unknown';
  }
}

function connectTo(path: string): Promise<Reach> {
  return new Promise((resolve) => {
    const socket = connect({ path });
    socket.once('connect', () => {
      socket.destroy();
      resolve('yes');
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      // EAGAIN: the backlog is full, so there is a listener.
      resolve(code === 'ECONNREFUSED' ? 'no' : code === 'EAGAIN' ? 'yes' : 'unknown');
    });
  });
}

/** Calls `use` with the socket's path. On Linux, a path that is too long is shortened through /proc/self/fd. */
async function withAddress<T>(directory: string, name: string, use: (path: string) => Promise<T>): Promise<T> {
  const path = join(directory, name);
  if (Buffer.byteLength(path) <= PATH_BYTES_MAX) return use(path);
  if (process.platform !== 'linux') throw new Error('the path is too long for a socket');
  const fd = openSync(directory, 'r');
  try {
    return await use(`/proc/self/fd/${fd}/${name}`);
  } finally {
    closeSync(fd);
  }
}
