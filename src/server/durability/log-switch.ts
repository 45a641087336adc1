/**
 * Whether the server keeps a log: from its start on, or since CONFIG SET said so. Clients are served all the while. Where one begins
 * or ends, changes wait for a moment at which none is under way: each is in the log, or in the snapshot that it begins with.
 */

import { join } from 'node:path';
import type { LogKeeping } from '../../acceptor/persistence.js';
import { hasLog, refusal } from '../../config/index.js';
import type { Snapshots } from '../../snapshot/snapshots.js';
import type { ServerClock } from '../clock.js';
import { Durability, type DurabilityOptions } from './durability.js';
import { hasLogIn } from './stored-data.js';
import { withoutChanges } from './without-changes.js';

export interface LogSwitchOptions extends Omit<DurabilityOptions, 'successor' | 'images'> {
  readonly clock: ServerClock;
  readonly images: Snapshots;
  /** Tells the shards what they must know of the options, and whether there is a log. */
  readonly tellShards: () => Promise<void>;
  /** Whether the log that lay there at the start may go: what it has the server has, too, or something newer. */
  readonly hasReadLog: boolean;
}

export class LogSwitch implements LogKeeping {
  readonly #options: LogSwitchOptions;
  #durability: Durability | undefined;
  #isUnref = false;
  isWriting = false;
  problem = '';
  /** Options are changed one after the other. */
  #last: Promise<void> = Promise.resolve();
  /** Directories whose logs may go. */
  readonly #known = new Set<string>();
  /** Ends a beginning that the server has no time for. */
  #giveUp: (reason: string) => void = () => {};

  constructor(options: LogSwitchOptions) {
    this.#options = options;
    const { config } = options.server;
    if (options.hasReadLog) this.#known.add(this.#directory);
    if (!hasLog(config.current)) return;
    for (const { exports } of options.engines.slice(1)) exports.setReplicated(1);
    this.#durability = new Durability(options);
    this.#durability.replication.attach();
  }

  /** A log, also one that begins later, keeps no process alive. */
  unref(): void {
    this.#isUnref = true;
    this.#durability?.unref();
  }

  /** Undefined: there is no log. */
  get durability(): Durability | undefined {
    return this.#durability;
  }

  get #directory(): string {
    const { dir, appenddirname } = this.#options.server.config.current;
    return join(dir, appenddirname);
  }

  follow(change: () => () => void): Promise<void> {
    const { current } = this.#options.server.config;
    const followed = this.#alone(async () => {
      const before = current.appendonly;
      const undo = change();
      try {
        if (current.appendonly !== before) await this.#switch(current.appendonly);
      } catch (error) {
        undo();
        throw refusal('appendonly', (error as Error).message);
      }
    });
    this.#last = followed.catch(() => {});
    return followed;
  }

  write(): Promise<void> {
    const written = this.#alone(async () => {
      // Somebody may have turned it on meanwhile.
      if (this.#durability === undefined) await this.#begin();
      if (!this.#options.server.config.current.appendonly) await this.#end();
    });
    this.isWriting = true;
    this.#last = written.then(
      () => this.#written(''),
      (error: Error) => this.#written(error.message),
    );
    return written;
  }

  async #alone(act: () => Promise<void>): Promise<void> {
    const { holdMemories } = this.#options;
    await this.#last;
    await holdMemories(true);
    try {
      await act();
    } finally {
      await holdMemories(false);
    }
  }

  #written(problem: string): void {
    this.isWriting = false;
    this.problem = problem;
  }

  async #switch(on: boolean): Promise<void> {
    if (this.#options.server.config.current.clusterEnabled) {
      if (!on) throw new Error('a node of a cluster always keeps a log');
    } else if (on) {
      await this.#begin();
    } else {
      await this.#end();
    }
  }

  async #begin(): Promise<void> {
    const { server, clock, engines, images, tellShards, fatal } = this.#options;
    if (server.isStopping()) throw new Error('the server ends');
    const directory = this.#directory;
    if (hasLogIn(directory) && !this.#known.has(directory)) {
      const { dir, snapshotDirname } = server.config.current;
      throw new Error(
        `the log in ${directory} has not been read: start with --appendonly yes to begin with what it has, or move it away ` +
          `with ${join(dir, snapshotDirname)}`,
      );
    }
    const failed = new Promise<never>((_, reject) => {
      this.#giveUp = (reason) => reject(new Error(reason));
    });
    failed.catch(() => {});
    clock.followLog(true);
    const durability: Durability = new Durability({
      ...this.#options,
      successor: { hashKey: (engines[0] as (typeof engines)[number]).hashKey, timeMs: server.now() },
      fatal: (reason) => (this.#durability === durability ? fatal(reason) : this.#giveUp(reason)),
    });
    if (this.#isUnref) durability.unref();
    try {
      await Promise.race([durability.replication.recovered(), failed]);
      await withoutChanges(
        server,
        () => true,
        async () => {
          this.#durability = durability;
          await tellShards();
          for (const { exports } of engines.slice(1)) exports.setReplicated(1);
          durability.replication.attach();
        },
      );
      const problem = await Promise.race([durability.replication.succeed(), failed]);
      if (problem !== undefined) throw new Error(problem);
      this.#known.add(directory);
      images.noteInLog();
    } catch (error) {
      await this.#leave(durability);
      throw error;
    }
    server.log.notice(`A log is kept from now on: ${directory}`);
  }

  async #end(): Promise<void> {
    await this.#leave(this.#durability as Durability);
    this.#options.server.log.notice('No log is kept any more: what changes from now on is not in it');
  }

  async #leave(durability: Durability): Promise<void> {
    const { server, clock, engines, tellShards } = this.#options;
    if (this.#durability === durability) {
      await withoutChanges(
        server,
        () => durability.isQuiet,
        async () => {
          durability.detach();
          this.#durability = undefined;
          for (const { exports } of engines.slice(1)) exports.setReplicated(0);
          await tellShards();
        },
      );
    }
    await durability.stop(true);
    clock.followLog(false);
  }

  /** The server ends: a log that is not whole yet is given up. */
  async settle(): Promise<void> {
    this.#giveUp('the server ends');
    await this.#last;
  }
}
