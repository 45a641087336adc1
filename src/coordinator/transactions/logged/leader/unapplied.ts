/**
 * Replays entries that are not committed yet, under the journal of a dry run, so that its scripts see the state at the
 * end of the log. Each write gets the time and version that it will have when it is applied.
 */
import { atOnce } from '../../../../acceptor/scheduling/slices.js';
import { COMMANDS, type Command, commandById, commandByName, commandId } from '../../../../config/commands/table.js';
import {
  BATCH_DATABASE,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_PLACE,
  BATCH_PROTOCOL,
  FRAME_BOUND,
  FRAME_COMMAND,
  FRAME_INDEX,
  FRAME_SIZE,
} from '../../../../engine/layout/batch.js';
import { positionOf } from '../../../../rings/messages/commit.js';
import { eachBatch, frameSize, readFrame, writeFrame } from '../../../../rings/messages/frames.js';
import { RUN_BYTES, type RunEntry } from '../../../../rings/messages/leader-run.js';
import { readLocalChange } from '../../../../rings/messages/local-change.js';
import { ENTRY_KIND, LOG_BATCHES, LOG_LOCAL, LOG_UNITS, readSections } from '../../../../rings/messages/log-entry.js';
import { BODY, FRAMES, FUNCTION, RESULT, SCRIPT, UNIT } from '../../../../rings/messages/unit-records.js';
import type { MemoryViews } from '../../../../shards/wasm/copy.js';
import type { Code } from '../../runner/run.js';
import { discardingSink, type FramesPart, offsetIn, viewsOf } from '../../scripts/transaction-parts.js';
import { Abort } from '../../session/abort.js';
import type { ReplySink } from '../../session/contract.js';
import { segmentAt } from '../../session/recording.js';
import type { Session } from '../../session/session.js';
import { checkSources, isSourceCheck } from '../source-checks.js';
import { boundOf, NO_GUARD, readUnits, stringMaxIn, type UnitRecord } from '../units-entry.js';

const EVICT = commandId('_evict');
/** The steps inside long commands that one dry run may repeat. Each takes up to about 0.1 ms. */
const JOB_STEPS_MAX = 32;
/** By command id. The journal covers what scripts can call, but not the commands of memcached or of moves. */
const IS_JOURNALED: readonly boolean[] = [false, ...COMMANDS.map(({ name }) => !/^(_|mc\|)/.test(name))];

/** All methods throw an Abort for what they cannot replay. The dry run then waits until that has been applied. */
export class Unapplied {
  readonly #session: Session;
  readonly #sink: ReplySink;
  /** The scripts that the entries have brought, by SHA-1. */
  readonly sources = new Map<string, Code>();
  /** The entry that is being replayed. */
  #entry!: MemoryViews;
  #jobSteps = 0;
  #unitBytes = 0;

  constructor(session: Session) {
    this.#session = session;
    this.#sink = discardingSink(session);
  }

  /** Begins an entry. */
  mark({ index, timeMs, aheadMs, databases }: RunEntry, stringMax: number): void {
    const session = this.#session;
    for (const { exports } of session.engines) exports.setMark(index, timeMs, aheadMs, databases, stringMax);
    session.setTime(Math.floor(timeMs));
    session.sequence = 0;
  }

  replay(entry: RunEntry, data: Uint8Array): void {
    const kind = data[ENTRY_KIND];
    const records = kind === LOG_UNITS ? atOnce(readUnits(data)) : undefined;
    this.#entry = viewsOf(data);
    this.mark(entry, records === undefined ? entry.stringMax : stringMaxIn(records));
    if (records !== undefined) this.replayRecords(records);
    else if (kind === LOG_BATCHES) this.#replayBatches(data);
    else if (kind === LOG_LOCAL) this.#replayChange(data);
    else throw new Abort('long');
  }

  replayRecords(records: readonly UnitRecord[]): void {
    for (const record of records) {
      this.#unitBytes += boundOf(record) - (record[0] === RESULT ? record[3].length : 0);
      if (this.#unitBytes > RUN_BYTES) throw new Abort('long');
      // Only applied writes break a guard, so its outcome is not known yet.
      const isGuarded = record[0] === UNIT && record[2] !== NO_GUARD;
      if (isGuarded || record[0] === SCRIPT || record[0] === FUNCTION) throw new Abort('long');
      if (record[0] === BODY) this.sources.set(record[1], { sha: record[1], source: record[2] });
      if (record[0] === RESULT) this.#replaySegments(record[2]);
      if (record[0] === FRAMES) this.#replayFrames({ database: record[1], protocol: record[2], frames: record[3] });
    }
  }

  #replayFrames(part: FramesPart): void {
    this.#use(part.database, part.protocol);
    if (!isSourceCheck(part)) this.#run(viewsOf(part.frames), 0, part.frames.length);
    else if (atOnce(checkSources(this.#session, [part])) === undefined) throw new Abort('long');
  }

  #replaySegments(segments: Uint8Array): void {
    const entry = this.#entry;
    const from = offsetIn(entry, segments);
    for (let at = from; at < from + segments.length;) {
      const { database, protocol, isLocal, start, end } = segmentAt(entry, at);
      this.#use(database, protocol);
      if (!isLocal) this.#run(entry, start, end);
      at = end;
    }
  }

  #replayBatches(data: Uint8Array): void {
    for (const { start, end } of readSections(data))
      eachBatch(data, start, end, (batch) => this.#replayBatch(this.#entry, batch));
  }

  #replayBatch(source: MemoryViews, batch: number): void {
    const { bytes, view } = source;
    const place = view.getUint16(batch + BATCH_PLACE, true);
    this.#use(bytes[batch + BATCH_DATABASE] as number, bytes[batch + BATCH_PROTOCOL] as number);
    for (let frame = batch + BATCH_HEADER, left = view.getUint16(batch + BATCH_FRAMES, true); left !== 0; left--) {
      const id = view.getUint16(frame + FRAME_COMMAND, true);
      const end = frame + view.getUint32(frame + FRAME_SIZE, true);
      this.#session.sequence = positionOf(place, view.getUint16(frame + FRAME_INDEX, true));
      if (id === EVICT) {
        // An earlier leader may have had these keys on one shard, and this node on several.
        const [isVolatile, ...keys] = readFrame(bytes, frame).args;
        for (const key of keys) this.#runCommand(id, [isVolatile as Uint8Array, key]);
      } else if ((commandById(id) as Command).flags.has('write')) {
        if (IS_JOURNALED[id] !== true) throw new Abort('long');
        this.#run(source, frame, end);
      }
      frame = end;
    }
  }

  #replayChange(data: Uint8Array): void {
    const change = readLocalChange(data);
    const command = commandByName(change.command);
    if (command !== undefined && command.place !== 'acceptor' && !command.flags.has('write')) return;
    if (command?.isCrossShard !== true || IS_JOURNALED[command.id] !== true) throw new Abort('long');
    this.#use(change.database, change.protocol);
    this.#runCommand(command.id, change.args, change.bound);
  }

  #use(database: number, protocol: number): void {
    this.#session.database = database;
    this.#session.protocol = protocol;
  }

  #runCommand(id: number, args: readonly Uint8Array[], bound = 0): void {
    const frame = viewsOf(new Uint8Array(frameSize(args)));
    writeFrame(frame.view, id, args, 0n);
    frame.bytes[FRAME_BOUND] = bound;
    this.#run(frame, 0, frame.bytes.length);
  }

  #run(source: MemoryViews, start: number, end: number): void {
    for (let at = start; at < end;) {
      const next = this.#session.runFrames(source, at, end, this.#sink);
      if (next === at && ++this.#jobSteps > JOB_STEPS_MAX) throw new Abort('long');
      at = next;
    }
  }
}
