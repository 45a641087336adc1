/** Keeps the destination equal to the source: takes full copies, applies the stream, compares, and reconnects. */

import { setTimeout as sleep } from 'node:timers/promises';
import { humanBytes } from '../../../base/human-bytes.js';
import { countLibraries, describeCounts, MODULE_FIELD } from '../../../lifecycle/snapshot/rdb/types.js';
import type { Dialer } from '../../shared/dialer.js';
import type { Address } from '../address.js';
import { type EvictionCheck, watchEvictions } from '../evictions.js';
import { FOREIGN_ADVICE } from '../indexes.js';
import { Link } from '../link.js';
import { LinkLost, type Position, PrimaryLink } from '../primary-link.js';
import { isRedisClusterNode, mastersOf } from '../redis-cluster.js';
import { CannotCompare, Comparison, reading, SourceChanged } from './comparison.js';
import { Destination } from './destination.js';
import { keepingRoot, keepsEmptyRoots } from './emptied-documents.js';
import { SourceInfo } from './info.js';
import { Lag } from './lag.js';
import type { SnapshotFile } from './snapshot-file.js';
import { CommandStream, isWrite, type Request } from './stream.js';
import { isDeletion } from './suspects.js';

export interface FollowOptions {
  readonly source: Address;
  readonly target: Address;
  readonly dialer: Dialer;
  /** Whether the destination may have keys at the start. */
  readonly replaces: boolean;
  readonly skipsUnknown: boolean;
  /** Without it, only the suspects are compared. */
  readonly compares: boolean;
  /** The user wants to finish. */
  readonly stop: AbortSignal;
  readonly show: (state: string, detail: string) => void;
}

const REVIEW_MS = 200;
/** Each check for evictions connects to all nodes of the destination. */
const EVICTIONS_MS = 2000;
const WATCHDOG_MS = 1000;
const RETRY_MS = { first: 100, most: 5000 };
/** Full copies in a row after which the destination did not catch up. Each costs the source a fork. */
const COPIES_MAX = 3;
/** The import ends well only if the source has had no write for this long. Otherwise its clients are still at work. */
const QUIET_MS = 1000;
const STILL_WRITTEN = 'the source still gets writes, which are not copied: stop them first';

/** The stream of one connection. */
interface Session {
  readonly link: PrimaryLink;
  readonly id: string;
  readonly stream: CommandStream;
  readonly lag: Lag;
}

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
  #keepsEmptyRoots = false;
  #assertNoEviction: EvictionCheck = async () => {};
  #evictionsCheckedAt = 0;
  #lastWriteAt = 0;
  /** True if both sides are equal, or why they can't be compared. Undefined after a write. */
  #compared: true | string | undefined;
  /** Describes what `skipsUnknown` has left out of the last snapshot. */
  leftOut = '';
  /** Keys of the last snapshot, and writes applied after it. */
  keys = 0;
  writes = 0;
  /** Keys that comparisons have copied again. */
  repairs = 0;

  constructor(options: FollowOptions, destination: Destination, file: SnapshotFile) {
    this.#options = options;
    this.#destination = destination;
    this.#file = file;
    this.#info = new SourceInfo(options.source, options.dialer);
    options.stop.addEventListener('abort', () => this.#stream === undefined && this.#link?.close());
  }

  /** Resolves after `stop`, if the source gets no more writes and the destination has all that the source has. */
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

  /** Why the two sides could not be compared, if so. */
  get whyNotCompared(): string | undefined {
    return this.#compared === true ? undefined : this.#compared;
  }

  close(): void {
    this.#link?.close();
    this.#info.close();
    this.#stream = undefined;
  }

  async #assertMayReplace(): Promise<void> {
    if (!this.#options.replaces && !this.#destination.isChanged) await this.#destination.assertEmpty();
  }

  async #assertOnlyMaster(): Promise<void> {
    const { source, dialer } = this.#options;
    if ((await Link.use(source, dialer, (link) => mastersOf(link, source))).length > 1)
      throw new Error(
        'a Redis Cluster with several masters cannot be followed: stop its writes, and import without --follow',
      );
  }

  async #connectAndFollow(): Promise<void> {
    const { source, dialer, show } = this.#options;
    const link = new PrimaryLink(source, dialer);
    this.#link = link;
    await link.logIn();
    await link.claimValkey();
    if ((await this.#info.position()).id === (await this.#destination.replicationId())) {
      throw new Error('the source and the destination are the same server, or replicas of each other');
    }
    const server = await this.#info.server();
    this.#keepsEmptyRoots = keepsEmptyRoots(server);
    if (this.#position === undefined && isRedisClusterNode(server)) await this.#assertOnlyMaster();
    if (this.#position === undefined) show('connected', 'waiting for a snapshot');
    const start = await link.requestStream(this.#position);
    this.#retryMs ??= RETRY_MS.first;
    if (start.isFull) await this.#copy(link, start.id);
    else show('resumed', `at offset ${start.offset}`);
    this.#position = start;
    this.#compared = undefined;
    this.#stream = new CommandStream(start.offset);
    const lag = new Lag(performance.now());
    // While either server hangs, the last line must not go on saying that all is well.
    const watchdog = setInterval(() => {
      const [state, detail] = lag.judge(performance.now());
      if (state === 'catching up') show(state, detail);
    }, WATCHDOG_MS);
    await this.#follow({ link, id: start.id, stream: this.#stream, lag }).finally(() => clearInterval(watchdog));
  }

  /** The destination keeps its data until the snapshot is known to be good. */
  async #copy(link: PrimaryLink, id: string): Promise<void> {
    const { target, dialer, stop, show, skipsUnknown } = this.#options;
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
      if (unsupported.includes(MODULE_FIELD)) show('warning', FOREIGN_ADVICE);
    }
    await this.#assertMayReplace();
    const isOtherHistory = this.#position !== undefined && this.#position.id !== id;
    if (keys === 0 && isOtherHistory && (await this.#destination.hasKeys())) {
      throw new Error('the source has come back empty, so the destination keeps its data');
    }
    this.#assertNoEviction = await watchEvictions('destination', target, { dialer });
    await this.#destination.load(database, (loaded) => {
      stop.throwIfAborted();
      show('copying', `${loaded.toLocaleString('en')} of ${keys.toLocaleString('en')} keys`);
    });
    const refused = await this.#destination.loadLibraries(libraries, skipsUnknown);
    if (refused !== 0) show('left out', describeCounts(countLibraries(refused)));
    this.leftOut = [unsupported, describeCounts(countLibraries(refused))].filter((text) => text !== '').join(', ');
    this.keys = keys;
    this.writes = 0;
  }

  async #follow(session: Session): Promise<void> {
    const { link, stream } = session;
    let reviewAt = 0;
    let goal: number | undefined;
    while (goal === undefined || stream.offset < goal) {
      await this.#applyNext(session, Math.max(1, reviewAt - performance.now()));
      if (performance.now() < reviewAt || !link.isOpen) continue;
      const isStopping = this.#options.stop.aborted;
      const end = await this.#review(session);
      if (isStopping) goal ??= end;
      reviewAt = performance.now() + REVIEW_MS;
    }
    await this.#finish(session).catch((error: unknown) => {
      throw error instanceof SourceChanged ? new Error(STILL_WRITTEN) : error;
    });
  }

  /** Throws SourceChanged at any further write. */
  async #finish(session: Session): Promise<void> {
    await sleep(Math.max(0, this.#lastWriteAt + QUIET_MS - performance.now()));
    await this.#catchUp(session);
    await this.#compare(session);
    await this.#catchUp(session);
    if (this.#compared === undefined) throw new SourceChanged();
    // Without suspects, every write has had the effect that it would have on a replica.
    if (this.#compared !== true && !this.#destination.suspects.isEmpty)
      throw new Error(`the two sides cannot be compared: ${this.#compared}`);
    await this.#assertNoEviction();
  }

  /** Applies the commands that arrive within `ms`, and resolves to them. */
  async #applyNext({ link, id, stream, lag }: Session, ms: number): Promise<readonly Request[]> {
    const before = stream.writes;
    const requests = stream.feed(await link.read(ms));
    await this.#destination.apply(this.#keepsEmptyRoots ? requests.map(keepingRoot) : requests);
    this.writes += stream.writes - before;
    this.#position = { id, offset: stream.offset };
    if (requests.some(outdatesComparison)) {
      this.#compared = undefined;
      this.#lastWriteAt = performance.now();
    }
    link.applied = stream.offset;
    if (stream.wantsAck) link.acknowledge();
    lag.noteApplied(performance.now(), stream.offset, stream.writes !== before);
    return requests;
  }

  /** Shows the lag. Returns the source's offset, or closes the link if that is unknown. */
  async #review(session: Session): Promise<number | undefined> {
    const { link, lag } = session;
    const { show, compares } = this.#options;
    if (performance.now() >= this.#evictionsCheckedAt + EVICTIONS_MS) {
      await this.#assertNoEviction();
      this.#evictionsCheckedAt = performance.now();
    }
    const end = await this.#noteSource(lag).catch((error: Error) => void link.close(error.message));
    if (end === undefined) return undefined;
    const [state, detail] = lag.judge(performance.now());
    if (state !== 'catching up') this.#copies = 0;
    this.#retryMs = RETRY_MS.first;
    if (state !== 'quiet') show(state, detail);
    else if (this.#compared === undefined) await this.#compare(session);
    else if (this.#compared !== true) show('in sync, but not compared', this.#compared);
    else show('safe to switch', `${detail}${compares ? ' and compared' : ''}. Press Ctrl-C to finish`);
    return end;
  }

  async #noteSource(lag: Lag): Promise<number> {
    const askedAt = performance.now();
    const end = await this.#sourceOffset();
    lag.noteSource(askedAt, end);
    return end;
  }

  /** Sets `#compared`, unless the source is written meanwhile. */
  async #compare(session: Session): Promise<void> {
    const { source, target, dialer, compares, skipsUnknown, show } = this.#options;
    const { suspects } = this.#destination;
    if (this.#compared === true) return;
    await this.#assertNoEviction();
    const only = compares ? undefined : suspects.keys;
    if (only?.length === 0) {
      this.#compared = true;
      return;
    }
    const links: Link[] = [];
    try {
      for (const address of [source, target]) links.push(await reading(Link.open(address, dialer)));
      const [from, to] = links as [Link, Link];
      await new Comparison({
        source: from,
        target: to,
        destination: new Destination(to, this.#file),
        engine: this.#file.engine,
        only,
        skipsUnknown,
        catchUp: () => this.#catchUp(session),
        onKeys: (keys) => show('comparing', `${keys.toLocaleString('en')} keys`),
        onRepair: (key) => {
          this.repairs++;
          show('copied again', `${key} differed`);
        },
      }).run();
      suspects.clear();
      this.#compared = true;
    } catch (error) {
      if (error instanceof CannotCompare) this.#compared = error.message;
      else if (!(error instanceof SourceChanged)) throw error;
    } finally {
      for (const link of links) link.close();
    }
  }

  async #catchUp(session: Session): Promise<ReadonlySet<string>> {
    const deleted = new Set<string>();
    for (const end = await this.#noteSource(session.lag); session.stream.offset < end;) {
      const requests = await this.#applyNext(session, REVIEW_MS);
      if (requests.some(outdatesComparison)) throw new SourceChanged();
      for (const { words } of requests) for (const word of words) deleted.add(word.toString('latin1'));
    }
    return deleted;
  }

  async #sourceOffset(): Promise<number> {
    const { id, offset } = await this.#info.position();
    if (id !== this.#position?.id) throw new LinkLost('its replication id has changed');
    return offset;
  }
}

function outdatesComparison(request: Request): boolean {
  return isWrite(request) && !isDeletion(request);
}
