/** Keeps the destination equal to the source: takes full copies, applies the stream, and reconnects. */

import { setTimeout as sleep } from 'node:timers/promises';
import { humanBytes } from '../../../base/human-bytes.js';
import type { Dialer } from '../../../load/worker/dialer.js';
import { countLibraries, describeCounts } from '../../../snapshot/rdb/types.js';
import type { Address } from '../address.js';
import type { Destination } from './destination.js';
import { SourceInfo } from './info.js';
import { Lag } from './lag.js';
import { LinkLost, type Position, PrimaryLink } from './primary-link.js';
import type { SnapshotFile } from './snapshot-file.js';
import { CommandStream } from './stream.js';

export interface FollowOptions {
  readonly source: Address;
  readonly dialer: Dialer;
  /** Whether the destination may have keys at the start. */
  readonly replaces: boolean;
  readonly skipsUnknown: boolean;
  /** The user wants to finish. */
  readonly stop: AbortSignal;
  readonly show: (state: string, detail: string) => void;
}

const REVIEW_MS = 200;
const WATCHDOG_MS = 1000;
const RETRY_MS = { first: 100, most: 5000 };
/** Full copies in a row after which the destination did not catch up. Each costs the source a fork. */
const COPIES_MAX = 3;

export class Follower {
  readonly #options: FollowOptions;
  readonly #destination: Destination;
  readonly #file: SnapshotFile;
  readonly #info: SourceInfo;
  #link: PrimaryLink | undefined;
  /** Set while the link carries the stream. */
  #stream: CommandStream | undefined;
  /** What the destination has. Undefined before the first copy. */
  #position: Position | undefined;
  /** Undefined until the source has accepted us. Failures before that are likely mistakes, and not retried. */
  #retryMs: number | undefined;
  #copies = 0;
  /** Keys of the last snapshot, and writes applied after it. */
  keys = 0;
  writes = 0;

  constructor(options: FollowOptions, destination: Destination, file: SnapshotFile) {
    this.#options = options;
    this.#destination = destination;
    this.#file = file;
    this.#info = new SourceInfo(options.source, options.dialer);
    options.stop.addEventListener('abort', () => this.#stream === undefined && this.#link?.close());
  }

  /** Resolves after `stop`, once the destination has all that the source had then. */
  async run(): Promise<void> {
    const { stop, show } = this.#options;
    await this.#assertMayReplace();
    while (!stop.aborted) {
      try {
        await this.#connectAndFollow();
        return;
      } catch (error) {
        this.close();
        if (stop.aborted && (error instanceof LinkLost || error === stop.reason)) break;
        if (!(error instanceof LinkLost) || this.#retryMs === undefined) throw error;
        show('reconnecting', error.message);
        await sleep(this.#retryMs, undefined, { signal: stop }).catch(() => {});
        this.#retryMs = Math.min(2 * this.#retryMs, RETRY_MS.most);
      }
    }
    throw new Error('stopped while not in sync with the source');
  }

  /** After `run`: how many writes the source has had since. */
  async countLateWrites(): Promise<number> {
    const stream = this.#stream as CommandStream;
    const before = stream.writes;
    const end = await this.#sourceOffset();
    while (stream.offset < end) stream.feed(await (this.#link as PrimaryLink).read());
    return stream.writes - before;
  }

  close(): void {
    this.#link?.close();
    this.#info.close();
    this.#stream = undefined;
  }

  async #assertMayReplace(): Promise<void> {
    if (this.#options.replaces || this.#destination.isChanged) return;
    if (await this.#destination.hasKeys()) throw new Error('the destination has keys; --replace deletes them all');
    if (await this.#destination.hasLibraries())
      throw new Error('the destination has functions; --replace deletes them all');
  }

  async #connectAndFollow(): Promise<void> {
    const { source, dialer, show } = this.#options;
    const link = new PrimaryLink(source, dialer);
    this.#link = link;
    await link.logIn();
    if ((await this.#info.position()).id === (await this.#destination.replicationId())) {
      throw new Error('the source and the destination are the same server, or replicas of each other');
    }
    if (this.#position === undefined) show('connected', 'waiting for a snapshot');
    const start = await link.requestStream(this.#position);
    this.#retryMs ??= RETRY_MS.first;
    if (start.isFull) await this.#copy(link, start.id);
    else show('resumed', `at offset ${start.offset}`);
    this.#position = start;
    const lag = new Lag(performance.now());
    // While either server hangs, the last line must not go on saying that all is well.
    const watchdog = setInterval(() => {
      const [state, detail] = lag.judge(performance.now());
      if (state === 'catching up') show(state, detail);
    }, WATCHDOG_MS);
    await this.#follow(link, start, lag).finally(() => clearInterval(watchdog));
  }

  /** The destination keeps its data until the snapshot is known to be good. */
  async #copy(link: PrimaryLink, id: string): Promise<void> {
    const { stop, show, skipsUnknown } = this.#options;
    if (++this.#copies > COPIES_MAX) {
      throw new Error(
        `not in sync after ${COPIES_MAX} full copies: raise repl-backlog-size and client-output-buffer-limit on the source`,
      );
    }
    if (this.#position !== undefined) show('starting over', 'the source cannot resume. Do not switch now');
    await link.download(this.#file.path, (bytes) => show('downloading', humanBytes(bytes)));
    const { keys, libraries, unsupported, database } = await this.#file.verify(stop);
    if (unsupported !== '') {
      if (!skipsUnknown) throw new Error(`the source has ${unsupported}; --skip-unknown imports the rest`);
      show('left out', unsupported);
    }
    await this.#assertMayReplace();
    const isOtherHistory = this.#position !== undefined && this.#position.id !== id;
    if (keys === 0 && isOtherHistory && (await this.#destination.hasKeys())) {
      throw new Error('the source has come back empty, so the destination keeps its data');
    }
    await this.#destination.load(database, (loaded) => {
      stop.throwIfAborted();
      show('copying', `${loaded.toLocaleString('en')} of ${keys.toLocaleString('en')} keys`);
    });
    const refused = await this.#destination.loadLibraries(libraries, skipsUnknown);
    if (refused !== 0) show('left out', describeCounts(countLibraries(refused)));
    this.keys = keys;
    this.writes = 0;
  }

  async #follow(link: PrimaryLink, { id, offset }: Position, lag: Lag): Promise<void> {
    const stream = new CommandStream(offset);
    this.#stream = stream;
    let reviewAt = 0;
    let goal: number | undefined;
    while (goal === undefined || stream.offset < goal) {
      const before = stream.writes;
      await this.#destination.apply(stream.feed(await link.read(Math.max(1, reviewAt - performance.now()))));
      this.writes += stream.writes - before;
      this.#position = { id, offset: stream.offset };
      link.applied = stream.offset;
      if (stream.wantsAck) link.acknowledge();
      lag.noteApplied(performance.now(), stream.offset, stream.writes !== before);
      if (performance.now() < reviewAt || !link.isOpen) continue;
      const isStopping = this.#options.stop.aborted;
      const end = await this.#review(link, lag);
      if (isStopping) goal ??= end;
      reviewAt = performance.now() + REVIEW_MS;
    }
    await this.#destination.assertNoEviction();
  }

  /** Shows the lag. Returns the source's offset, or closes the link if that is unknown. */
  async #review(link: PrimaryLink, lag: Lag): Promise<number | undefined> {
    await this.#destination.assertNoEviction();
    const askedAt = performance.now();
    const end = await this.#sourceOffset().catch((error: Error) => void link.close(error.message));
    if (end === undefined) return undefined;
    lag.noteSource(askedAt, end);
    const [state, detail] = lag.judge(performance.now());
    if (state !== 'catching up') this.#copies = 0;
    this.#retryMs = RETRY_MS.first;
    this.#options.show(state, detail);
    return end;
  }

  async #sourceOffset(): Promise<number> {
    const { id, offset } = await this.#info.position();
    if (id !== this.#position?.id) throw new LinkLost('its replication id has changed');
    return offset;
  }
}
