/** Entry point of the disk thread. It creates the file, and serves the shards until it gets any message. */
import { statfsSync } from 'node:fs';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { freeSpaceOf } from '../base/files/free-space.js';
import { withFaults } from './faults.js';
import { RealFile } from './file.js';
import { DiskMemory } from './memory.js';
import { Transfers } from './transfers.js';

export interface DiskTask {
  readonly memory: WebAssembly.Memory;
  readonly path: string;
}

export type DiskNews =
  | { readonly type: 'ready'; readonly isDirect: boolean; readonly isInMemory: boolean; readonly freeBytes: number }
  | { readonly type: 'trouble'; readonly operation: 'read' | 'write'; readonly error: string }
  | { readonly type: 'removed' };

/** libuv's default. The process has one pool, which also looks up host names. */
const POOL_THREADS = 4;
/** What Linux's `statfs` says of tmpfs and ramfs. */
const IN_MEMORY = [0x01021994, 0x858458f6];

const port = parentPort as MessagePort;
const tell = (news: DiskNews): void => port.postMessage(news);
const { memory, path } = workerData as DiskTask;
const shared = new DiskMemory(memory);
const file = new RealFile(path, shared);
// One thread of the pool stays free however long the disk hangs.
const lanes = Math.max(1, (Number(process.env.UV_THREADPOOL_SIZE) || POOL_THREADS) - 1);

new Transfers(shared, withFaults(file, shared), lanes, (operation, error) =>
  tell({ type: 'trouble', operation, error }),
).listen();
port.on('message', () => {
  file.remove();
  tell({ type: 'removed' });
});
const isInMemory = process.platform === 'linux' && IN_MEMORY.includes(statfsSync(path).type);
tell({ type: 'ready', isDirect: file.isDirect, isInMemory, freeBytes: freeSpaceOf(path) });
