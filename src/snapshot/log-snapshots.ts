/**
 * Snapshots for the log: what the consensus thread asks of the main thread. Snapshots are written and read as SAVE does it; here is what
 * is special about them: their moment is a place in the log, and shards that are given one had other data before.
 */

import { setTimeout as after } from 'node:timers/promises';
import type { ClusterParts } from '../acceptor/cluster/parts.js';
import type { Environment } from '../acceptor/environment.js';
import type { RequestParts } from '../acceptor/internal/parts.js';
import { eachSender } from '../acceptor/replicated/batches.js';
import type { SchedulingParts } from '../acceptor/scheduling/parts.js';
import type { TrackingParts } from '../acceptor/tracking/parts.js';
import { commandId } from '../commands/table.js';
import { BATCH_FLAGS, BATCH_LOGGED } from '../engine/layout/batch.js';
import {
  type CutMade,
  type FirstSnapshotWanted,
  type FromConsensus,
  type LoadWanted,
  type SnapshotGrade,
  type SnapshotWanted,
  type ToConsensus,
  UNFOUND_KEYS,
} from '../message/consensus.js';
import { readSharedState, STATE_FIELD, SURE_FIELD } from '../message/shared-state.js';
import { VERSION } from '../version.js';
import { readHead } from './load/head.js';
import { assertBegun } from './save/save.js';
import { type Snapshots, tellOfDoubles } from './snapshots.js';

type Parts = Environment & RequestParts & SchedulingParts & TrackingParts & ClusterParts;

const BEGIN_SNAPSHOT = commandId('_begin-snapshot');
/** How often it is looked whether shards are done with something, in milliseconds. */
const LOOK_MS = 2;

/** There may be something better: see SnapshotGrade. */
class DoubtfulSnapshot extends Error {}

export interface LogSnapshotsOptions {
  readonly holdMemories: (on: boolean) => Promise<void>;
  readonly server: Parts;
  readonly module: WebAssembly.Module;
  readonly post: (message: ToConsensus) => void;
  readonly images: Pick<Snapshots, 'take' | 'load' | 'empty' | 'convertLast'>;
}

export class LogSnapshots {
  readonly #options: LogSnapshotsOptions;
  /** Who waits for a cut. */
  readonly #cuts = new Map<number, (state: string) => void>();
  /** The consensus thread numbers what it asks for upwards from 1. */
  #ownNumber = 0;
  /** The log ends before the server does. */
  readonly #end = new AbortController();

  constructor(options: LogSnapshotsOptions) {
    this.#options = options;
  }

  /** Whether nobody waits for a place in the log. */
  get isIdle(): boolean {
    return this.#cuts.size === 0;
  }

  /** The log ends: it needs no more snapshots. To be called when nobody waits for a place in it. */
  close(): void {
    this.#end.abort();
  }

  /** Whether it was for here. */
  take(message: FromConsensus): boolean {
    if (message.type === 'snapshot-wanted') void this.#save(message);
    else if (message.type === 'cut-made') this.#cutMade(message);
    else if (message.type === 'load') void this.#load(message);
    else if (message.type === 'first-snapshot') void this.#convert(message);
    else return false;
    return true;
  }

  async #convert({ path, state }: FirstSnapshotWanted): Promise<void> {
    const { images, post } = this.#options;
    try {
      await images.convertLast(path, { 'ringshard-ver': VERSION, [STATE_FIELD]: state });
      post({ type: 'first-snapshot-done', error: '' });
    } catch (error) {
      post({ type: 'first-snapshot-done', error: (error as Error).message });
    }
  }

  async #save({ number, path }: SnapshotWanted): Promise<void> {
    const { images, post } = this.#options;
    const cut = (args: readonly Uint8Array[]) => this.cut(args, number);
    try {
      const { digest, unfound } = await images.take({
        path: path === '' ? undefined : path,
        aux: { 'ringshard-ver': VERSION, [SURE_FIELD]: '1' },
        cut,
        signal: this.#end.signal,
      });
      // The log has what such a snapshot lacks, and must not be shortened for it.
      if (unfound !== 0 && path !== '') throw new Error(`${unfound} keys can't be found by their names`);
      post({ type: 'snapshot-done', number, digest: unfound === 0 ? digest : UNFOUND_KEYS, error: '' });
    } catch (error) {
      post({ type: 'snapshot-done', number, digest: '', error: (error as Error).message });
    }
  }

  /**
   * Has all shards begin a snapshot at the same place of the log; returns what the snapshot is to say of that place. `number`: of
   * what the consensus thread has asked for, if it has.
   */
  async cut(args: readonly Uint8Array[], number = --this.#ownNumber): Promise<Readonly<Record<string, string>>> {
    const { server, post } = this.#options;
    if (this.#end.signal.aborted) throw new Error('the log has ended');
    const batches: Uint8Array[] = [];
    const replies = server.ports.map(({ shard }) =>
      server.internal.callThroughLog(shard, BEGIN_SNAPSHOT, args, 0, (batch) => {
        batch[BATCH_FLAGS] = (batch[BATCH_FLAGS] as number) | BATCH_LOGGED;
        batches.push(batch);
      }),
    );
    const made = new Promise<string>((resolve) => this.#cuts.set(number, resolve));
    post({ type: 'cut', number, batches });
    server.dispatcher.awaited.arm();
    const state = await made;
    if (state === '') {
      const error = Buffer.from('-ERR the image is not wanted any more\r\n');
      for (const batch of batches) {
        eachSender(batch, 0, batch.byteLength, (_, exchange) => server.internal.failExchange(exchange, error));
      }
    }
    assertBegun(await Promise.all(replies));
    return { [STATE_FIELD]: state };
  }

  #cutMade({ number, state }: CutMade): void {
    this.#cuts.get(number)?.(state);
    this.#cuts.delete(number);
  }

  async #load({ number, path, grade, bytesPerSecond }: LoadWanted): Promise<void> {
    const { post, holdMemories } = this.#options;
    await holdMemories(true);
    try {
      await this.#empty();
      const state = path === '' ? '' : await this.#fill(path, grade, bytesPerSecond);
      post({ type: 'snapshot-loaded', number, state, error: '', isDoubtful: false });
    } catch (error) {
      const isDoubtful = error instanceof DoubtfulSnapshot;
      post({ type: 'snapshot-loaded', number, state: '', error: (error as Error).message, isDoubtful });
    } finally {
      await holdMemories(false);
    }
  }

  /** Returns what the snapshot says of its place in the log. */
  async #fill(path: string, grade: SnapshotGrade, bytesPerSecond: number): Promise<string> {
    const { server, module, images } = this.#options;
    const head = readHead(module, path);
    if (grade === 'sure' && head[SURE_FIELD] === undefined)
      throw new DoubtfulSnapshot('the version that took it could lose sight of keys');
    const state = Buffer.from(head[STATE_FIELD] ?? []).toString();
    const { genesis } = readSharedState(state);
    // What is still being freed is only found with the key that it was put in with.
    const hasNewKey = server.ports.some(({ engine }) => String(engine.hashKey) !== String(genesis.hashKey));
    while (hasNewKey && server.ports.some(({ engine }) => engine.exports.garbageKeys() !== 0)) await after(LOOK_MS);
    // Keys are found by a hash that all nodes of the cluster make with the same key.
    if (server.replication()?.begin(genesis) === false) throw new Error('it is of another kind of server');
    const image = await images.load({ path, unknownTypes: 'refuse', now: 0, bytesPerSecond });
    if (grade !== 'any' && image.doubles !== 0) throw new DoubtfulSnapshot(`it has ${image.doubles} keys twice`);
    tellOfDoubles(server.log, image);
    return state;
  }

  /** Nobody is served any more; what is under way ends, and then all keys go. */
  async #empty(): Promise<void> {
    const { gate, tracking, replication } = this.#options.server;
    const log = replication();
    if (log === undefined) return;
    gate.set({ isLoading: true });
    if (log.isRecovered) {
      log.isRecovered = false;
      void log.recovered().then(() => gate.set({ isLoading: false }));
    }
    // These may be answered from what is there.
    while (log.lane.reads.hasAllowed) await after(LOOK_MS);
    await this.#options.images.empty();
    tracking.forgetAll();
  }
}
