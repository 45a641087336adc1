/** The main thread's handle on the consensus thread (worker.ts). */

import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { THREAD_LIMITS } from '../base/system/thread-limits.js';
import { within } from '../base/system/within.js';
import type { FromConsensus, ToConsensus } from '../rings/messages/consensus.js';
import type { LargeProposal } from '../rings/messages/to-consensus.js';
import type { ConsensusData, ConsensusTask } from './settings.js';

/** A thread that has not stopped within this time is terminated. */
const STOP_MS = 5000;

export interface ConsensusEvents {
  readonly message: (message: FromConsensus) => void;
  /** The thread has thrown or exited unexpectedly. */
  readonly failed: (error: Error) => void;
}

export class Consensus {
  readonly #worker: Worker;
  readonly #ended: Promise<void>;
  readonly #large = new MessageChannel();
  #stopping = false;

  constructor(task: ConsensusTask, { message, failed }: ConsensusEvents) {
    const workerData: ConsensusData = { ...task, largePort: this.#large.port2 };
    const transferList = [workerData.largePort];
    this.#worker = new Worker(new URL('./worker.js', import.meta.url), {
      workerData,
      transferList,
      resourceLimits: THREAD_LIMITS,
    });
    this.#worker.on('message', message);
    this.#worker.on('error', (error) => failed(error instanceof Error ? error : new Error(String(error))));
    this.#ended = new Promise((resolve) => {
      this.#worker.on('exit', (code) => {
        if (!this.#stopping) failed(new Error(`the consensus thread has ended with code ${code}`));
        resolve();
      });
    });
  }

  post(message: ToConsensus): void {
    if (message.type === 'large') this.#postLarge(message);
    else if (message.type === 'guest-channel') this.#worker.postMessage(message, [message.port as MessagePort]);
    else if (message.type === 'run-done')
      this.#worker.postMessage(
        message,
        message.entries.map(({ buffer }) => buffer as ArrayBuffer),
      );
    else this.#worker.postMessage(message, 'data' in message ? [message.data.buffer as ArrayBuffer] : []);
  }

  /** As a DataView, because Deno visits every element of a typed array in a message. */
  #postLarge({ number, data }: LargeProposal): void {
    const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
    this.#large.port1.postMessage([number, view], [data.buffer as ArrayBuffer]);
  }

  /** Stops the thread from keeping the process alive. */
  unref(): void {
    this.#worker.unref();
  }

  /** Syncs the log and stops the thread. `goesOn`: the server keeps running without the log. */
  async stop(goesOn: boolean): Promise<void> {
    if (!this.#stopping) {
      this.#stopping = true;
      this.post({ type: 'stop', goesOn });
    }
    await within(STOP_MS, this.#ended);
    await this.#worker.terminate();
  }
}
