/** The load generator's worker threads: one Piscina task (worker/worker.ts) and one message port each. */

import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { THREAD_LIMITS } from '../../../base/system/thread-limits.js';
import type { Plan } from '../plan/plan.js';
import { compileLoadEngine } from '../worker/load-engine.js';
import type { Report, Topology, WorkerCommand, WorkerTask } from '../worker/messages.js';

export interface WorkerThreadsOptions {
  readonly plan: Plan;
  readonly topology: Topology;
  readonly onReport: (thread: number, report: Report) => void;
  /** A thread has died. */
  readonly onFailure: (error: Error) => void;
}

export class WorkerThreads {
  readonly #piscina: Piscina;
  readonly #ports: MessagePort[] = [];
  readonly #running: Promise<void>[] = [];

  constructor({ plan, topology, onReport, onFailure }: WorkerThreadsOptions) {
    const { threads } = plan;
    this.#piscina = new Piscina({
      filename: new URL('../worker/worker.js', import.meta.url).href,
      minThreads: threads,
      maxThreads: threads,
      resourceLimits: THREAD_LIMITS,
      concurrentTasksPerWorker: 1,
    });
    const module = compileLoadEngine();
    for (let thread = 0; thread < threads; thread++) {
      const { port1, port2 } = new MessageChannel();
      port1.on('message', (report: Report) => onReport(thread, report));
      this.#ports.push(port1);
      const task: WorkerTask = { plan, module, thread, topology, port: port2 };
      // Piscina derives the list's type from the wrong overload of `postMessage`.
      const running = this.#piscina.run(task, { transferList: [port2] as never }).catch((error: unknown) => {
        onFailure(error instanceof Error ? error : new Error(String(error)));
      });
      this.#running.push(running as Promise<void>);
    }
  }

  broadcast(command: WorkerCommand): void {
    for (const port of this.#ports) port.postMessage(command);
  }

  /** Terminates the threads. */
  async end(): Promise<void> {
    for (const port of this.#ports) port.close();
    await this.#piscina.destroy();
  }
}
