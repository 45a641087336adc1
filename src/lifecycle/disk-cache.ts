/** Runs a server's disk thread (disk/worker.ts): wakes shards for it, grants its budget of writes, and logs its trouble. */

import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import { sumOfShards } from '../acceptor/stats/sum-of-shards.js';
import { humanBytes } from '../base/human-bytes.js';
import { oncePer } from '../base/rate-limit.js';
import { THREAD_LIMITS } from '../base/system/thread-limits.js';
import { within } from '../base/system/within.js';
import { type Config, problemWithDiskCache } from '../config/index.js';
import {
  BURST,
  DELAY_MS,
  type DiskMemory,
  DOWN,
  FAULT,
  FAULTS,
  GRANTED,
  READS,
  SPENT,
  TIMEOUT_MS,
  WRITES,
} from '../disk/memory.js';
import type { DiskNews, DiskTask } from '../disk/worker.js';
import { DROPS_DAMAGED, DROPS_UNREAD } from '../engine/layout/disk.js';

const FILE_NAME = 'ringshard.cache';
const DAY_MS = 86_400_000;
/** This part of a day's writes may come at once. The rest is granted evenly, so no 24 hours have more than all. */
const BURST_SHARE = 1 / 24;
/** Each kind of trouble is logged at most this often. */
const WARNING_MS = 60_000;
/** A stop waits no longer for a disk that hangs. */
const STOP_MS = 1000;

type Parts = Environment & RequestParts;

export class DiskCache {
  readonly #server: Parts;
  readonly #shared: DiskMemory;
  readonly #path: string;
  #worker: Worker | undefined;
  #onRemoved: () => void = () => {};
  #isStopped = false;
  /** `elapsed()` at the last grant of writes. */
  #grantedAt: number;
  #damaged = 0;
  #unread = 0;
  readonly #mayWarn = oncePer(WARNING_MS, () => this.#server.elapsed());

  /** Construct it before anything else listens to `appendonly`, so that it can refuse a change first. */
  constructor(server: Parts, shared: DiskMemory) {
    const { config, elapsed } = server;
    this.#server = server;
    this.#shared = shared;
    this.#path = join(config.current.dir, FILE_NAME);
    this.#grantedAt = elapsed();
    const refuse = (changed: Partial<Config>): void => {
      const problem = problemWithDiskCache({ ...config.current, ...changed });
      if (problem !== undefined) throw new Error(`disk-cache ${problem}`);
    };
    config.on('appendonly', (appendonly) => refuse({ appendonly }));
    config.on('maxmemory-policy', (maxmemoryPolicy) => refuse({ maxmemoryPolicy }));
    const live = [
      'disk-cache-writes-per-day',
      'disk-cache-timeout',
      'debug-disk-cache-fault',
      'debug-disk-cache-delay',
    ] as const;
    for (const name of live) config.on(name, () => queueMicrotask(() => this.#configure()));
    this.#configure();
  }

  #configure(): void {
    const { current } = this.#server.config;
    const { numbers } = this.#shared;
    this.#shared.setWord(TIMEOUT_MS, current.diskCacheTimeout);
    this.#shared.setWord(FAULT, FAULTS.indexOf(current.debugDiskCacheFault));
    this.#shared.setWord(DELAY_MS, current.debugDiskCacheDelay);
    const burst = current.diskCacheWritesPerDay * BURST_SHARE;
    if (burst === numbers[BURST]) return;
    numbers[GRANTED] = this.#shared.number(SPENT) + burst;
    numbers[BURST] = burst;
  }

  /** Rejects if the file can't be created. */
  start(): Promise<void> {
    const workerData: DiskTask = { memory: this.#shared.memory, path: this.#path };
    const resourceLimits = { ...THREAD_LIMITS, maxYoungGenerationSizeMb: 1 };
    const worker = new Worker(new URL('../disk/worker.js', import.meta.url), { workerData, resourceLimits });
    this.#listen();
    return new Promise((resolve, reject) => {
      worker.on('message', (news: DiskNews) => {
        if (news.type === 'removed') this.#onRemoved();
        else if (news.type === 'trouble') this.#reportTrouble(news.operation, news.error);
        else {
          this.#worker = worker;
          worker.unref();
          this.#reportStart(news);
          resolve(this.#isStopped ? this.stop() : undefined);
        }
      });
      worker.on('error', (error: Error) => {
        if (this.#worker === undefined) reject(new Error(`disk-cache: can't create ${this.#path}: ${error.message}`));
        else this.#giveUp(error);
      });
    });
  }

  readonly #listen = (): void => {
    if (this.#isStopped) return;
    this.#shared.hostBell.announce();
    for (const port of this.#server.ports) if (port.engine.disk?.hasNews === true) port.wake();
    this.#shared.hostBell.waitAsync(this.#listen);
  };

  #reportStart({ isDirect, isInMemory, freeBytes }: DiskNews & { type: 'ready' }): void {
    const { config, log } = this.#server;
    const size = config.current.diskCache;
    log.notice('Cold values move to a file', { file: this.#path, size: humanBytes(size) });
    if (isInMemory) {
      log.warning('The disk cache is on a file system in memory, so it takes as much memory as it holds', {
        action: "set 'dir' to a directory on a disk",
      });
    } else if (!isDirect) {
      log.notice("The disk cache's file system has no direct I/O, so the page cache will hold parts of the file");
    }
    if (freeBytes >= size) return;
    log.warning(`The disk has ${humanBytes(freeBytes)} free, which is less than disk-cache`, {
      action: 'lower disk-cache, or the file will fill the disk',
    });
  }

  #reportTrouble(operation: string, error: string): void {
    const outcome = operation === 'read' ? 'cold keys are missed' : 'values are evicted instead';
    if (error !== '') this.#warn(`A ${operation} of the disk cache has failed: ${outcome}`, { error });
    else this.#warn(`A ${operation} of the disk cache has taken longer than disk-cache-timeout: ${outcome}`);
  }

  #warn(message: string, fields: object = {}): void {
    const { log } = this.#server;
    if (!this.#mayWarn(message)) return;
    log.warning(message, { ...fields, file: this.#path, action: 'check that the disk is healthy and has free space' });
  }

  #giveUp(error: Error): void {
    if (this.#isStopped) return;
    this.#server.log.bug('the disk thread has failed, so all cold keys are lost', error);
    this.#worker = undefined;
    for (const health of [READS, WRITES]) this.#shared.setWord(health, DOWN);
    this.review();
  }

  /** Call periodically. */
  review(): void {
    const shared = this.#shared;
    const { config, elapsed, ports } = this.#server;
    const earned = (config.current.diskCacheWritesPerDay * (1 - BURST_SHARE) * (elapsed() - this.#grantedAt)) / DAY_MS;
    this.#grantedAt = elapsed();
    shared.numbers[GRANTED] = Math.min(shared.number(GRANTED) + earned, shared.number(SPENT) + shared.number(BURST));
    const damaged = sumOfShards(this.#server, (exports) => exports.diskCount(DROPS_DAMAGED));
    if (damaged > this.#damaged) this.#warn('Records in the disk cache are damaged or lost: their keys are missed');
    this.#damaged = damaged;
    const unread = sumOfShards(this.#server, (exports) => exports.diskCount(DROPS_UNREAD));
    if (unread > this.#unread) this.#warn('Cold keys were evicted because the disk has not read their values in time');
    this.#unread = unread;
    if (this.#worker !== undefined || shared.word(READS) !== DOWN) return;
    // No thread will end the reads that are under way.
    for (const { shard } of ports) shared.failReads(shard);
    shared.hostBell.ring();
  }

  /** Deletes the file. The shards must have stopped. */
  async stop(): Promise<void> {
    const worker = this.#worker;
    this.#isStopped = true;
    this.#worker = undefined;
    this.#shared.hostBell.ring();
    if (worker === undefined) return;
    const removed = new Promise<void>((resolve) => {
      this.#onRemoved = resolve;
    });
    worker.postMessage('stop');
    const ended = removed.then(() => worker.terminate());
    await within(STOP_MS, ended, { ref: true });
  }
}
