/**
 * Turns the log on and off, at startup or through CONFIG SET, while clients are being served. The switch happens when
 * no write is in progress, so every write is either in the log or in the log's first snapshot.
 */

import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import type { LogControl } from '../../acceptor/persistence.js';
import { isDiskless, refusal } from '../../config/index.js';
import { REPLICATED_IN_MEMORY } from '../../engine/layout/control.js';
import type { ServerClock } from '../clock.js';
import { removeLogMarks } from '../snapshot/log-marks.js';
import type { Snapshots } from '../snapshot/snapshots.js';
import { Durability, type DurabilityOptions, type LogOrigin } from './durability.js';
import { reloadData } from './reload.js';
import { hasLogIn } from './stored-data.js';
import { withoutChanges } from './without-changes.js';

export interface LogSwitchOptions extends Omit<DurabilityOptions, 'successor' | 'snapshots'> {
  readonly clock: ServerClock;
  readonly snapshots: Snapshots;
  /** Sends the shards their settings, which depend on whether there is a log. */
  readonly configureShards: () => Promise<void>;
  /** Whether the log found at startup may be replaced, because the server has its data or newer data. */
  readonly hasReadLog: boolean;
}

const POLL_MS = 2;

export class LogSwitch implements LogControl {
  readonly #options: LogSwitchOptions;
  #durability: Durability | undefined;
  #isUnref = false;
  isWriting = false;
  problem = '';
  rewrites = 0;
  /** The last queued operation. Operations run one at a time. */
  #last: Promise<void> = Promise.resolve();
  /** Directories whose logs may be replaced. */
  readonly #replaceable = new Set<string>();
  /** Aborts a log that is still starting. */
  #abortStart: (reason: string) => void = () => {};

  constructor(options: LogSwitchOptions) {
    this.#options = options;
    if (options.hasReadLog) this.#replaceable.add(this.#directory);
  }

  /** Opens the log of a starting server. */
  open(origin?: LogOrigin): Durability {
    const kind = isDiskless(this.#options.server.config.current) ? REPLICATED_IN_MEMORY : 1;
    for (const { exports } of this.#options.engines.slice(1)) exports.setReplicated(kind);
    this.#durability = new Durability({ ...this.#options, origin });
    if (this.#isUnref) this.#durability.unref();
    this.#durability.replication.attach();
    return this.#durability;
  }

  /** Frees the keys of a node that has left its group, and so serves none of them. */
  dropData(): Promise<void> {
    this.#durability?.endSnapshots();
    return this.#enqueue(async () => {
      // A write that is applied later would be answered from empty shards.
      await this.#giveUp();
      await this.#free(() => this.#options.snapshots.empty());
    });
  }

  /** Ends the log of such a node, and forgets all that came from it. The server is then loading, until `open`. */
  discard(): Promise<void> {
    return this.#enqueue(async () => {
      const durability = this.#durability as Durability;
      await this.#giveUp();
      await this.#until(() => durability.isQuiet);
      await this.#free(() => durability.forget());
      await durability.stop();
      // An operator may have added the node again meanwhile, so that entries have come.
      await this.#until(() => durability.isQuiet);
      await this.#free(() => durability.forget());
      durability.detach();
      this.#durability = undefined;
    });
  }

  /** A shutdown ends this wait, because the consensus thread may have failed. */
  async #giveUp(): Promise<void> {
    const replication = this.#durability?.replication;
    replication?.giveUp();
    await this.#until(() => replication === undefined || (replication.hasGivenUp && replication.lane.catchUp()));
  }

  /** The next log has another hash key, by which keys that are still being freed would not be found. */
  async #free(empty: () => Promise<void>): Promise<void> {
    await empty();
    await this.#until(() => this.#options.server.ports.every(({ engine }) => engine.exports.garbageKeys() === 0));
  }

  async #until(holds: () => boolean): Promise<void> {
    for (; !holds(); await after(POLL_MS)) if (this.#options.server.isStopping()) throw new Error('the server ends');
  }

  #enqueue(act: () => Promise<void>): Promise<void> {
    const done = this.#exclusively(act);
    this.#last = done.catch(() => {});
    return done;
  }

  /** Stops this log, and any later one, from keeping the process alive. */
  unref(): void {
    this.#isUnref = true;
    this.#durability?.unref();
  }

  /** Undefined while the log is off. */
  get durability(): Durability | undefined {
    return this.#durability;
  }

  get #directory(): string {
    const { dir, appenddirname } = this.#options.server.config.current;
    return join(dir, appenddirname);
  }

  follow(change: () => () => void): Promise<void> {
    const { current } = this.#options.server.config;
    return this.#enqueue(async () => {
      const before = current.appendonly;
      const undo = change();
      try {
        if (current.appendonly !== before) await this.#switch(current.appendonly);
      } catch (error) {
        undo();
        throw refusal('appendonly', (error as Error).message);
      }
    });
  }

  write(): Promise<void> {
    const written = this.#exclusively(async () => {
      // The log may have been turned on in the meantime.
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

  reload(saves: boolean): Promise<void> {
    return this.#enqueue(async () => {
      if (this.#durability !== undefined || this.#options.server.config.current.clusterEnabled)
        throw new Error('only the log may change the data: restart the server instead');
      await reloadData(this.#options, saves);
    });
  }

  async #exclusively(act: () => Promise<void>): Promise<void> {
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
      if (isDiskless(this.#options.server.config.current)) throw new Error('cluster-storage memory writes no file');
      if (!on) throw new Error('a node of a cluster always keeps a log');
    } else if (this.#options.server.leaderless.database !== undefined) {
      throw new Error('the log cannot be switched while there is a leaderless database');
    } else if (this.#options.server.gate.isTooSmall) {
      throw new Error('only the log has all data, because this node is too small for it');
    } else if (on) {
      await this.#begin();
    } else {
      await this.#end();
    }
  }

  async #begin(): Promise<void> {
    const { server, clock, engines, snapshots, configureShards, fatal } = this.#options;
    if (server.isStopping()) throw new Error('the server ends');
    const directory = this.#directory;
    if (hasLogIn(directory) && !this.#replaceable.has(directory)) {
      const { dir, snapshotDirname } = server.config.current;
      throw new Error(
        `the log in ${directory} has not been read: start with --appendonly yes to begin with what it has, or move it away ` +
          `with ${join(dir, snapshotDirname)}`,
      );
    }
    const failed = new Promise<never>((_, reject) => {
      this.#abortStart = (reason) => reject(new Error(reason));
    });
    failed.catch(() => {});
    clock.followLog(true);
    const durability: Durability = new Durability({
      ...this.#options,
      successor: { hashKey: (engines[0] as (typeof engines)[number]).hashKey, timeMs: server.now() },
      fatal: (reason) => (this.#durability === durability ? fatal(reason) : this.#abortStart(reason)),
    });
    if (this.#isUnref) durability.unref();
    try {
      await Promise.race([durability.replication.recovered(), failed]);
      await withoutChanges(
        server,
        () => true,
        async () => {
          removeLogMarks(server.config.current);
          this.#durability = durability;
          await configureShards();
          for (const { exports } of engines.slice(1)) exports.setReplicated(1);
          durability.replication.attach();
        },
      );
      const problem = await Promise.race([durability.replication.succeed(), failed]);
      if (problem !== undefined) throw new Error(problem);
      this.#replaceable.add(directory);
      snapshots.noteInLog();
    } catch (error) {
      await this.#detachAndStop(durability);
      throw error;
    }
    server.log.notice(`A log is kept from now on: ${directory}`);
  }

  async #end(): Promise<void> {
    await this.#detachAndStop(this.#durability as Durability);
    this.#options.server.log.notice('No log is kept any more: what changes from now on is not in it');
    this.#options.snapshots.keepSaving();
  }

  async #detachAndStop(durability: Durability): Promise<void> {
    const { server, clock, engines, configureShards } = this.#options;
    if (this.#durability === durability) {
      await withoutChanges(
        server,
        () => durability.isQuiet,
        async () => {
          durability.detach();
          this.#durability = undefined;
          for (const { exports } of engines.slice(1)) exports.setReplicated(0);
          await configureShards();
        },
      );
    } else {
      durability.detach();
    }
    await durability.stop(true);
    this.rewrites += durability.replication.status?.snapshots.taken ?? 0;
    clock.followLog(false);
  }

  /** For shutdown: aborts a log that is still starting, and waits for queued operations. */
  async settle(): Promise<void> {
    this.#abortStart('the server ends');
    await this.#last;
  }
}
