/** Puts an execution's shards into a dry run of the log's next entry, and takes them out of it. */

import type { Client } from '../../../../acceptor/clients/client.js';
import type { Evictor } from '../../../../acceptor/replication/memory/evictor.js';
import type { Replication } from '../../../../acceptor/replication/replication.js';
import { longestString } from '../../../../config/index.js';
import { MIB, PAGE } from '../../../../engine/layout/memory.js';
import type { Mark } from '../../../../rings/messages/commit.js';
import type { Failure } from '../../../../rings/messages/value.js';
import type { Execution } from '../../scheduler/execution.js';
import { outcomeOf, SCRIPT_OOM } from '../../scripts/limits.js';
import type { AbortReason } from '../../session/abort.js';
import { Recording, type RecordingLimits } from '../../session/recording.js';
import type { Parts } from '../parts.js';

/** Peers refuse messages of over 1 GiB. */
export const ENTRY_MAX = 768 * MIB;
/** Several threads hold a copy of an entry, so it may take only this part of `maxmemory`, or ENTRY_MIN if that is more. */
const ENTRY_SHARE = 1 / 2;
const ENTRY_MIN = 64 * MIB;
/** Reads beyond this many bytes are missing from the statistics. Tracking and key events need all. */
const READS_MAX = 4 * MIB;
/** As without a log, a run may exceed `maxmemory` by this part of it, or by OVERDRAFT_MIN if that is more. */
const OVERDRAFT_SHARE = 1 / 4;
const OVERDRAFT_MIN = 64 * MIB;
/** A script that frees memory needs some for its journal. */
const ROOM_MIN = MIB;

/** What the client's node decides about a dry run. A limit of 0 is none. */
export interface RunOptions extends Pick<RecordingLimits, 'steps' | 'memory' | 'busyMs'> {
  readonly stored: number;
  /** The node has tracking clients or key events. */
  readonly needsReads: boolean;
}

/** The function returns the same object until `needsReads` or any option of the server changes. */
export function runOptionsOf(server: Parts): () => RunOptions {
  let options: RunOptions | undefined;
  let knownVersion = 0;
  return () => {
    const { current, version } = server.config;
    const needsReads = server.keyNotes.classes !== 0;
    if (options?.needsReads === needsReads && version === knownVersion) return options;
    const { scriptMaxSteps: steps, scriptMaxStored: stored, scriptMaxMemory: memory } = current;
    options = { steps, stored, memory, busyMs: Number(current.busyReplyThreshold), needsReads };
    knownVersion = version;
    return options;
  };
}

export class Recorder {
  readonly #server: Parts;
  readonly #runOptions: () => RunOptions;
  readonly recording = new Recording();
  /** Whether `script-max-stored` is the tightest limit on the growth of a shard, and on the entry's size. */
  #limitsGrowth = false;
  #limitsEntry = false;
  /** The evictor that the run in progress has paused. */
  #evictor: Evictor | undefined;

  constructor(server: Parts) {
    this.#server = server;
    this.#runOptions = runOptionsOf(server);
  }

  /**
   * Starts recording, and returns the index and time of the entry to come. The execution must have all shards. Returns
   * undefined if those have yet to apply earlier entries. `client` is given if the run's changes will stay
   * (direct-burst.ts). `given` is the mark of an entry that does not directly follow the applied ones.
   */
  begin(
    execution: Execution,
    client: Client | undefined,
    given?: Required<Omit<Mark, 'position'>>,
    options: RunOptions = this.#runOptions(),
  ): Mark | undefined {
    const { ports, config, replication } = this.#server;
    const log = replication() as Replication;
    const mark = given ?? log.lane.end.nextMark(longestString(config.current));
    let usedBytes = 0;
    for (const { committed, engine } of ports) {
      if (!committed.isDone) return undefined;
      usedBytes += engine.exports.usedPages() * PAGE;
    }
    const { budget, room: shardRoom, memoryRoom } = log.admission;
    const free = Math.max(0, budget - usedBytes) + Math.max(budget * OVERDRAFT_SHARE, OVERDRAFT_MIN);
    const room = Math.max(Math.min(free, shardRoom, memoryRoom), ROOM_MIN);
    const stored = options.stored || Number.POSITIVE_INFINITY;
    const pages = Math.ceil(Math.min(room, stored) / PAGE);
    const { index, timeMs, aheadMs, databases, stringMax } = mark;
    for (const { engine } of ports) engine.exports.beginDryRun(index, timeMs, aheadMs, databases, stringMax, pages);
    this.#limitsGrowth = stored <= room;
    this.recording.begin(this.#limits(options, stored, client === undefined));
    this.#evictor = log.evictor;
    log.evictor.isPaused = true;
    execution.beginLogged(client, timeMs);
    execution.session.recording = this.recording;
    return mark;
  }

  #limits({ steps, memory, busyMs, needsReads }: RunOptions, stored: number, keepsReads: boolean): RecordingLimits {
    const most = Math.min(ENTRY_MAX, Math.max(this.#server.config.memoryBudget * ENTRY_SHARE, ENTRY_MIN));
    const readsMax = needsReads ? most : READS_MAX;
    this.#limitsEntry = stored <= most;
    return {
      bytes: Math.min(most, stored),
      localBytes: keepsReads ? readsMax : 0,
      steps: steps || Number.POSITIVE_INFINITY,
      memory,
      busyMs,
    };
  }

  /** `isLogged`: the entry has been committed, and the shards have its changes or get them within this lock round. */
  end({ session }: Execution, isLogged: boolean): void {
    session.recording = undefined;
    (this.#evictor as Evictor).isPaused = false;
    for (const { engine } of this.#server.ports) engine.exports.endDryRun(isLogged);
  }

  /** The error for a script that was aborted although it ran first, with all limits to itself. */
  failureOf(reason: AbortReason): Failure {
    if (reason !== 'full' && reason !== 'stored') return outcomeOf(reason) as Failure;
    return (reason === 'full' ? this.#limitsGrowth : this.#limitsEntry) ? (outcomeOf('stored') as Failure) : SCRIPT_OOM;
  }
}
