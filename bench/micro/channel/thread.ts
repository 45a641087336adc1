/** Starts and stops the worker thread at the far end of a channel. */
import { Worker } from 'node:worker_threads';
import type { Task } from './messages.js';

export interface WorkerHandle {
  stop(): Promise<void>;
}

/** Resolves when the thread is ready to take records. */
export async function startThread(task: Task): Promise<WorkerHandle> {
  const worker = new Worker(new URL('./worker.mjs', import.meta.url), {
    workerData: task,
    // worker.mjs registers the TypeScript loader itself.
    execArgv: [],
    ...(task.kind === 'port' && { transferList: [task.port] }),
  });
  await new Promise<void>((resolve, reject) => {
    worker.once('message', () => resolve());
    worker.once('error', reject);
  });
  worker.on('error', (error) => {
    throw error;
  });
  return {
    stop: async () => {
      await worker.terminate();
    },
  };
}
