/** A proposal of scripts at the leader, and the entry that its units become (units-entry.ts). */
import type { Steps } from '../../../../acceptor/scheduling/slices.js';
import { rememberLast } from '../../../../base/remember-last.js';
import { type RunEntry, UNITS_MAX } from '../../../../rings/messages/leader-run.js';
import { LOG_UNITS, readEntryHead, stampEntry, writeEntryHead } from '../../../../rings/messages/log-entry.js';
import { BODY, GUARD, RESULT, SCRIPT, SETTINGS, UNIT } from '../../../../rings/messages/unit-records.js';
import type { Code } from '../../runner/run.js';
import {
  boundOf,
  fromJson,
  NAMED_BEFORE,
  type ResultRecord,
  type ScriptRecord,
  type Settings,
  stringMaxRecord,
  type UnitRecord,
  writeUnits,
} from '../units-entry.js';

/** Runs then also share their user's parsed rules. */
const parseSettings = rememberLast(fromJson<Settings>);

/** A transaction, script or guard. */
export interface ProposedUnit {
  /** The sources that it is the first to use. */
  readonly bodies: UnitRecord[];
  readonly parts: UnitRecord[];
  /** For each part. */
  readonly settings: Settings[];
  readonly end: Extract<UnitRecord, { 0: typeof UNIT | typeof GUARD }>;
}

export class Proposal {
  readonly entry: RunEntry;
  /** The first `stringMax` in the proposal's settings. */
  stringMax = 0;
  options: Settings['options'];
  readonly sources = new Map<string, Code>();
  readonly #data: Uint8Array;
  readonly #units: ProposedUnit[] = [];
  #done: number;
  readonly #records: UnitRecord[];
  readonly #named = new Set<string>();
  /** At least the size of `#records`. */
  bytes: number;

  constructor(entry: RunEntry, data: Uint8Array, records: readonly UnitRecord[]) {
    this.entry = entry;
    this.#data = data;
    this.#done = entry.unitsDone;
    this.#divide(records);
    this.#records = [stringMaxRecord(this.stringMax)];
    this.bytes = boundOf(this.#records[0] as UnitRecord);
    if (this.#units.length > UNITS_MAX || this.next === undefined)
      throw new Error(`a proposal has ${this.#units.length} units, of which ${this.#done} are done`);
  }

  #divide(records: readonly UnitRecord[]): void {
    let current: Settings | undefined;
    let sha = '';
    let bodies: UnitRecord[] = [];
    let parts: UnitRecord[] = [];
    let settings: Settings[] = [];
    for (const record of records) {
      if (record[0] === SETTINGS) {
        current = parseSettings(record[1]);
        this.options = current.options;
        this.stringMax ||= current.stringMax ?? 0;
      } else if (record[0] === BODY) {
        bodies.push(record);
        this.sources.set(record[1], { sha: record[1], source: record[2] });
      } else if (record[0] === UNIT || record[0] === GUARD) {
        this.#units.push({ bodies, parts, settings, end: record });
        bodies = [];
        parts = [];
        settings = [];
      } else {
        if (record[0] === SCRIPT && record[5] !== NAMED_BEFORE) sha = record[5];
        parts.push(record[0] === SCRIPT ? named(record, sha) : record);
        settings.push(current as Settings);
      }
    }
  }

  get next(): ProposedUnit | undefined {
    return this.#units[this.#done];
  }

  get hasResults(): boolean {
    return this.#done !== this.entry.unitsDone;
  }

  /** Ends the next unit, with these records in place of its parts. */
  complete(parts: readonly UnitRecord[]): void {
    const { bodies, end } = this.#units[this.#done++] as ProposedUnit;
    for (const body of bodies) this.#add(body);
    for (const part of parts) this.#add(part[0] === RESULT ? this.#shortened(part) : part);
    this.#add(end);
  }

  #add(record: UnitRecord): void {
    this.#records.push(record);
    this.bytes += boundOf(record);
  }

  #shortened(result: ResultRecord): ResultRecord {
    const { 1: sha, 2: segments, 3: reply, 4: details, 5: micros } = result;
    if (this.#named.has(sha)) return [RESULT, NAMED_BEFORE, segments, reply, details, micros];
    if (sha !== '') this.#named.add(sha);
    return result;
  }

  /** The entry with the units that this run has completed. */
  *encode(): Steps<Uint8Array> {
    const data = yield* writeUnits(this.#records, this.bytes);
    const head = readEntryHead(this.#data);
    const sequence = this.next === undefined ? head.sequence : head.sequence - 1 + this.#done / UNITS_MAX;
    writeEntryHead(data, { ...head, kind: LOG_UNITS, sequence });
    stampEntry(data, head.timeMs, head.aheadMs);
    return data;
  }
}

function named(record: ScriptRecord, sha: string): ScriptRecord {
  return [SCRIPT, record[1], record[2], record[3], record[4], sha, record[6], record[7]];
}
