/**
 * Takes and loads snapshots on behalf of the consensus thread (consensus/compaction/jobs.ts). Uses the same code as
 * SAVE, with two differences: the cut is a position in the log, and a load replaces existing data.
 */

import { setTimeout as after } from 'node:timers/promises';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { Cut } from '../../acceptor/persistence.js';
import { eachSender } from '../../acceptor/replication/batches.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { commandId } from '../../config/commands/table.js';
import { readSharedState, STATE_FIELD, SURE_FIELD } from '../../consensus/apply/shared-state.js';
import { loadFlushedImport, saveFlushedImport } from '../../coordinator/partition/data/flushed-import.js';
import { coverageOf } from '../../coordinator/partition/everywhere/part.js';
import type { GroupState } from '../../coordinator/partition/protocol/state.js';
import type { Source } from '../../coordinator/search/definition.js';
import type { SearchParts } from '../../coordinator/search/indexes.js';
import { auxOfIndexes } from '../../coordinator/search/stored.js';
import type { ClusterParts } from '../../coordinator/topology/parts.js';
import type { FunctionParts } from '../../coordinator/transactions/functions/libraries.js';
import type { LoggedUnitParts } from '../../coordinator/transactions/logged/logged-units.js';
import type { UnitParts } from '../../coordinator/transactions/parts.js';
import { BATCH_FLAGS, BATCH_LOGGED } from '../../engine/layout/batch.js';
import { DATABASES_MAX } from '../../engine/layout/placement.js';
import {
  type CutMade,
  type FirstSnapshotWanted,
  type FromConsensus,
  type LoadWanted,
  type SnapshotGrade,
  type SnapshotWanted,
  type ToConsensus,
  UNFOUND_KEYS,
} from '../../rings/messages/consensus.js';
import { VERSION } from '../../version.js';
import { COVERAGE_FIELD } from './file.js';
import { readHead } from './load/head.js';
import { TOO_LARGE } from './load/load.js';
import { assertBegun } from './save/save.js';
import { type Snapshots, warnOfDuplicates } from './snapshots.js';

type Parts = Environment &
  RequestParts &
  SchedulingParts &
  TrackingParts &
  ClusterParts &
  FunctionParts &
  SearchParts &
  UnitParts &
  LoggedUnitParts;

const BEGIN_SNAPSHOT = commandId('_begin-snapshot');
const POLL_MS = 2;

/** The snapshot is below the requested SnapshotGrade. A better one may exist. */
class DoubtfulSnapshot extends Error {}
/** The snapshot is intact, but not for this node, which is stopping. */
class UnsupportedSnapshot extends Error {}

function stateInFile(module: WebAssembly.Module, path: string, grade: SnapshotGrade): string {
  const head = readHead(module, path);
  if (grade === 'sure' && head[SURE_FIELD] === undefined)
    throw new DoubtfulSnapshot('the version that took it could lose sight of keys');
  return Buffer.from(head[STATE_FIELD] ?? []).toString();
}

export interface LogSnapshotsOptions {
  readonly holdMemories: (on: boolean) => Promise<void>;
  /** A snapshot is too large for the shards. */
  readonly doesNotFit: () => void;
  readonly server: Parts;
  readonly module: WebAssembly.Module;
  readonly post: (message: ToConsensus) => void;
  readonly snapshots: Pick<Snapshots, 'take' | 'load' | 'empty' | 'convertLast'>;
}

export class LogSnapshots {
  readonly #options: LogSnapshotsOptions;
  /** Resolvers of pending cuts, by number. */
  readonly #cuts = new Map<number, (state: string) => void>();
  /** Cuts that the main thread requests count down from -1. The consensus thread's count up from 1. */
  #ownNumber = 0;
  #loads = 0;
  /** Aborted by `close`. */
  readonly #end = new AbortController();

  constructor(options: LogSnapshotsOptions) {
    this.#options = options;
  }

  /** Whether no cut is pending and no snapshot is being loaded. */
  get isIdle(): boolean {
    return this.#cuts.size === 0 && this.#loads === 0;
  }

  /**
   * Aborts the snapshots, digests and loads of a log that ends, and ignores later ones. A pending cut still needs the
   * consensus thread, which must therefore run until `isIdle`.
   */
  close(): void {
    this.#end.abort();
  }

  /** Handles a message about snapshots. Returns false for any other message. */
  take(message: FromConsensus): boolean {
    if (this.#end.signal.aborted && (message.type === 'snapshot-wanted' || message.type === 'load')) return true;
    if (message.type === 'snapshot-wanted') void this.#save(message);
    else if (message.type === 'cut-made') this.#cutMade(message);
    else if (message.type === 'load') void this.#load(message);
    else if (message.type === 'first-snapshot') void this.#convert(message);
    else return false;
    return true;
  }

  async #convert({ path, state }: FirstSnapshotWanted): Promise<void> {
    const { snapshots, post } = this.#options;
    try {
      await snapshots.convertLast(path, { 'ringshard-ver': VERSION, [STATE_FIELD]: state });
      post({ type: 'first-snapshot-done', error: '' });
    } catch (error) {
      post({ type: 'first-snapshot-done', error: (error as Error).message });
    }
  }

  async #save({ number, path, pipe }: SnapshotWanted): Promise<void> {
    const { snapshots } = this.#options;
    const replacesLog = path !== '' || pipe !== undefined;
    const cut = (args: readonly Uint8Array[]) => this.cut(args, number, replacesLog);
    try {
      const { digest, unfound } = await snapshots.take({
        path: path === '' ? undefined : path,
        pipe,
        aux: { 'ringshard-ver': VERSION, [SURE_FIELD]: '1' },
        cut,
        signal: this.#end.signal,
      });
      // The log has data that such a snapshot lacks, so it must not be compacted.
      if (unfound !== 0 && replacesLog) throw new Error(`${unfound} keys can't be found by their names`);
      this.#report({ type: 'snapshot-done', number, digest: unfound === 0 ? digest : UNFOUND_KEYS, error: '' });
    } catch (error) {
      this.#report({ type: 'snapshot-done', number, digest: '', error: (error as Error).message });
    }
  }

  /** After `close` the shards' data no longer follows from the log, and a failure says nothing about a file. */
  #report(result: ToConsensus): void {
    if (!this.#end.signal.aborted) this.#options.post(result);
  }

  /**
   * Starts a snapshot on all shards at the same log position. The aux fields describe that position.
   * `number` identifies the consensus thread's request, if there was one. With `replacesLog`, the fields also have
   * the state that later transactions and scripts need, and the group's.
   */
  async cut(args: readonly Uint8Array[], number = --this.#ownNumber, replacesLog = false): Promise<Cut> {
    const { server, post } = this.#options;
    if (this.#end.signal.aborted) throw new Error('the log has ended');
    const batches: Uint8Array[] = [];
    const replies = server.ports.map(({ shard }) =>
      server.internal.callThroughLog(shard, BEGIN_SNAPSHOT, args, {}, (batch) => {
        batch[BATCH_FLAGS] = (batch[BATCH_FLAGS] as number) | BATCH_LOGGED;
        batches.push(batch);
      }),
    );
    // The next message of the consensus thread may change the libraries, the indexes or the group's state.
    const made = new Promise<[string, string[], readonly Source[], GroupState | undefined]>((resolve) =>
      this.#cuts.set(number, (state) =>
        resolve([state, server.libraries.sources, server.indexes.sources, server.groups.state]),
      ),
    );
    post({ type: 'cut', number, batches, waits: replacesLog });
    server.dispatcher.awaited.arm();
    const [state, libraries, indexes, group] = await made;
    if (state === '') {
      const error = Buffer.from('-ERR the snapshot is not wanted any more\r\n');
      for (const batch of batches) {
        eachSender(batch, 0, batch.byteLength, (_, exchange) => server.internal.failExchange(exchange, error));
      }
    }
    const results = await Promise.all(replies);
    const ofUnits = replacesLog && state !== '' ? await this.#saveUnits(state) : {};
    assertBegun(results);
    // Such a snapshot would lack writes, and so must not replace them in the log.
    if (server.gate.isTooSmall || server.ports.some(({ engine }) => engine.exports.logFailures() !== 0))
      throw new Error('a shard had no room for a write of the log');
    const bins = group && !replacesLog ? { [COVERAGE_FIELD]: JSON.stringify(coverageOf(group, group)) } : {};
    return { aux: { [STATE_FIELD]: state, ...ofUnits, ...bins, ...auxOfIndexes(indexes) }, libraries };
  }

  /** The log waits at the cut until this is done. */
  async #saveUnits(state: string): Promise<Record<string, string>> {
    const { server, post } = this.#options;
    const { index, timeMs } = readSharedState(state);
    try {
      return { ...(await server.loggedUnits.save(timeMs)), ...server.groups.save(), ...saveFlushedImport(server) };
    } finally {
      post({ type: 'local-done', index });
    }
  }

  #cutMade({ number, state }: CutMade): void {
    this.#cuts.get(number)?.(state);
    this.#cuts.delete(number);
  }

  async #load(wanted: LoadWanted): Promise<void> {
    const { number, path, stream } = wanted;
    const { holdMemories } = this.#options;
    this.#loads++;
    await holdMemories(true);
    try {
      await this.empty();
      const state = path === '' && stream === undefined ? '' : await this.#fill(wanted);
      this.#report({ type: 'snapshot-loaded', number, state, error: '', isDoubtful: false });
    } catch (error) {
      // After an error, the consensus thread would put the file aside as damaged.
      if (error instanceof UnsupportedSnapshot) return;
      if ((error as Error).message.endsWith(TOO_LARGE)) return this.#options.doesNotFit();
      const isDoubtful = error instanceof DoubtfulSnapshot;
      this.#report({ type: 'snapshot-loaded', number, state: '', error: (error as Error).message, isDoubtful });
    } finally {
      await holdMemories(false);
      this.#loads--;
    }
  }

  /** Loads the snapshot and returns the shared state stored in it. */
  async #fill({ path, stream, grade, bytesPerSecond }: LoadWanted): Promise<string> {
    const { server, module, snapshots } = this.#options;
    const state = stream?.state ?? stateInFile(module, path, grade);
    const { genesis, timeMs } = readSharedState(state);
    // Keys still waiting to be freed can only be found with the old hash key.
    const hasNewKey = server.ports.some(({ engine }) => String(engine.hashKey) !== String(genesis.hashKey));
    while (hasNewKey && server.ports.some(({ engine }) => engine.exports.garbageKeys() !== 0)) await after(POLL_MS);
    // Adopt the cluster's hash key before any key is inserted.
    if (server.replication()?.begin(genesis) === false) throw new UnsupportedSnapshot();
    // Later entries may empty the databases that this server lacks (lifecycle/durability/data-fit.ts).
    const { signal } = this.#end;
    const snapshot = await snapshots.load(
      { path: path || 'the snapshot', stream, unknownTypes: 'refuse', now: 0, bytesPerSecond, signal },
      DATABASES_MAX,
    );
    if (grade !== 'any' && snapshot.duplicates !== 0)
      throw new DoubtfulSnapshot(`it has ${snapshot.duplicates} keys twice`);
    warnOfDuplicates(server.log, snapshot);
    await server.loggedUnits.load(snapshot.aux, timeMs);
    await server.groups.load(snapshot.aux);
    loadFlushedImport(server, snapshot.aux);
    return state;
  }

  /** Closes the gate, waits for reads in progress, then deletes all keys. */
  async empty(): Promise<void> {
    const { server } = this.#options;
    const { gate, tracking, replication, units, loggedUnits, groups } = server;
    const log = replication();
    if (log === undefined) return;
    gate.set({ isLoading: true });
    if (log.isRecovered) {
      log.isRecovered = false;
      void log.recovered().then(() => gate.set({ isLoading: false }));
    }
    // Reads that have already been allowed are answered from the old data.
    while (log.lane.reads.hasAllowed || !log.lane.pause.isIdle || !units.isIdle) await after(POLL_MS);
    loggedUnits.reset();
    await groups.load({});
    await this.#options.snapshots.empty();
    loadFlushedImport(server, {});
    tracking.invalidateAll();
  }
}
