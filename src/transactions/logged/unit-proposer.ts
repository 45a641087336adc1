/** Collects the units of a turn in one entry (units-entry.ts), and remembers who waits for them. Next: unit-applier.ts. */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Fifo } from '../../base/fifo.js';
import { Numbered } from '../../base/numbered.js';
import { longestString } from '../../config/index.js';
import { Failure } from '../../message/value.js';
import type { Replication } from '../../replication/replication.js';
import type { ScriptRun } from '../runner/run.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';
import { type Bodies, IN_FLIGHT_MAX, weightOf } from './bodies.js';
import type { Guard } from './guards.js';
import { grantOf } from './level-4/script-room.js';
import type { Awaited } from './outcome.js';
import type { Parts } from './parts.js';
import {
  BODY,
  boundOf,
  FRAMES,
  FUNCTION,
  GUARD,
  ROOM,
  readUnits,
  SCRIPT,
  SETTINGS,
  type Settings,
  UNIT,
  type UnitRecord,
  writeUnits,
} from './units-entry.js';

/** An entry takes no further unit beyond this size. */
const ENTRY_BYTES = 128 * 1024;
/** Peers refuse messages of over 1 GiB. */
const UNIT_BYTES_MAX = 768 * 1024 ** 2;
/** A script in the log must have limits, because nothing else ends it. */
const STEPS_DEFAULT = 200_000_000;
const STORED_DEFAULT = 128 * 1024 ** 2;
const TOO_LARGE = new Failure('ERR the transaction or script is too large for the log: the limit is 768 MiB');

/** An entry that is not encoded yet. */
class UnsentEntry {
  readonly records: UnitRecord[] = [];
  readonly bodies = new Set<string>();
  /** The run of the last SETTINGS record. */
  lastRun: ScriptRun | undefined;
  lastNumber = 0;
  bytes = 0;
  bodyWeight = 0;

  add(record: UnitRecord): void {
    this.records.push(record);
    this.bytes += boundOf(record);
  }
}

export class UnitProposer {
  readonly #server: Parts;
  readonly #bodies: Bodies;
  readonly #awaited = new Numbered<{ awaited: Awaited; bytes: number; bodyWeight: number }>();
  readonly #unsent = new Fifo<UnsentEntry>();
  /** The last of `#unsent`, while it takes more units. */
  #open: UnsentEntry | undefined;
  #number = 0;
  /** The `weightOf` the new sources in entries that have not been applied (bodies.ts). */
  #bodyWeight = 0;
  /**
   * The bytes that the scripts of the entries in flight may store, and whether the first entry waits for some of them
   * (level-4/script-room.ts).
   */
  #granted = 0;
  #lacksRoom = false;

  constructor(server: Parts, bodies: Bodies) {
    this.#server = server;
    this.#bodies = bodies;
  }

  get isIdle(): boolean {
    return this.#awaited.size === 0;
  }

  get #log(): Replication {
    return this.#server.replication() as Replication;
  }

  /**
   * Adds a unit to the next entry. `guard` is the id of its open guard, or NO_GUARD. `awaited` is settled exactly once.
   */
  unit(parts: readonly TransactionPart[], guard: string, awaited: Awaited): void {
    if (parts.reduce((sum, part) => sum + bytesOf(part), 0) > UNIT_BYTES_MAX) {
      awaited.settle(TOO_LARGE, 0);
      return;
    }
    this.#add(awaited, (entry, number) => {
      for (const part of parts) {
        if ('run' in part) this.#addScript(entry, part.run);
        else entry.add([FRAMES, part.database, part.protocol, part.frames]);
      }
      entry.add([UNIT, number, guard]);
    });
  }

  guard({ id, deadline, keys }: Omit<Guard, 'since'>, awaited: Awaited): void {
    this.#add(awaited, (entry, number) => entry.add([GUARD, number, id, String(deadline), keys]));
  }

  /** Removes and returns the waiting unit with this number, if there is one. The caller must settle it. */
  take(number: number): Awaited | undefined {
    const found = this.#awaited.take(number);
    if (found === undefined) return undefined;
    this.#log.lane.unanswered -= found.bytes;
    this.#bodyWeight -= found.bodyWeight;
    return found.awaited;
  }

  /** Fails the units of an entry that was rejected or whose outcome is unknown. */
  *refuse(data: Uint8Array, error: string): Steps<void> {
    for (const record of yield* readUnits(data)) {
      if (record[0] === UNIT || record[0] === GUARD) this.take(record[1])?.settle(new Failure(error), 0);
      yield;
    }
  }

  #add(awaited: Awaited, write: (entry: UnsentEntry, number: number) => void): void {
    if (this.#open === undefined || this.#open.bytes >= ENTRY_BYTES) {
      if (this.#unsent.size === 0) this.#sendSoon();
      this.#open = new UnsentEntry();
      this.#unsent.push(this.#open);
    }
    const entry = this.#open;
    const { bytes, bodyWeight } = entry;
    this.#number = (this.#number + 1) >>> 0;
    write(entry, this.#number);
    entry.lastNumber = this.#number;
    this.#awaited.add(this.#number, { awaited, bytes: entry.bytes - bytes, bodyWeight: entry.bodyWeight - bodyWeight });
    this.#log.lane.unanswered += entry.bytes - bytes;
  }

  #addScript(entry: UnsentEntry, run: ScriptRun): void {
    const { code, functionName, database, protocol, flags, seed, keys, args } = run;
    const isKnown = entry.bodies.has(code.sha) || (this.#bodies.isYoung(code.sha) && this.#bodyWeight < IN_FLIGHT_MAX);
    if (functionName === undefined && !isKnown) {
      entry.add([BODY, code.sha, code.source]);
      entry.bodies.add(code.sha);
      // A source that is young already does not bring the end of its generation closer.
      const weight = this.#bodies.isYoung(code.sha) ? 0 : weightOf(code);
      entry.bodyWeight += weight;
      this.#bodyWeight += weight;
    }
    if (entry.lastRun === undefined || !haveSameSettings(entry.lastRun, run)) {
      entry.add(settingsRecord(this.#settingsOf(run)));
      entry.lastRun = run;
    }
    const tag = functionName === undefined ? SCRIPT : FUNCTION;
    entry.add([tag, database, protocol, flags, seed, functionName ?? code.sha, keys, args]);
  }

  #settingsOf({ user, conditions }: ScriptRun): Settings {
    const { current } = this.#server.config;
    const limits = { steps: current.scriptMaxSteps || STEPS_DEFAULT, bytes: current.scriptMaxMemory };
    const logged = { ...conditions, hasLog: true, storeLimit: this.#storeLimit };
    return { user, conditions: logged, limits, stringMax: longestString(current) };
  }

  get #storeLimit(): number {
    return this.#server.config.current.scriptMaxStored || STORED_DEFAULT;
  }

  /** Sets memory aside for the entry's scripts until its last unit has ended. Returns false if it must wait. */
  #grantRoom(entry: UnsentEntry): boolean {
    const bytes = grantOf(this.#log.admission.scriptRoom, this.#granted, this.#storeLimit);
    if (bytes === undefined) return false;
    const record = [ROOM, bytes] as const;
    entry.records.unshift(record);
    entry.bytes += boundOf(record);
    this.#granted += bytes;
    const last = this.#awaited.get(entry.lastNumber) as { awaited: Awaited };
    const { awaited } = last;
    const settle: Awaited['settle'] = (outcome, micros) => {
      this.#granted -= bytes;
      if (this.#lacksRoom) this.#sendSoon();
      awaited.settle(outcome, micros);
    };
    last.awaited = { ...awaited, settle };
    return true;
  }

  #sendSoon(): void {
    this.#lacksRoom = false;
    setImmediate(() => this.#server.slices.run(this.#send()));
  }

  *#send(): Steps<void> {
    const { lane, evictor } = this.#log;
    for (let entry = this.#unsent.first; entry !== undefined; entry = this.#unsent.first) {
      this.#lacksRoom = entry.lastRun !== undefined && !this.#grantRoom(entry);
      if (this.#lacksRoom) return;
      if (entry === this.#open) this.#open = undefined;
      if (entry.lastRun === undefined)
        entry.add(settingsRecord({ stringMax: longestString(this.#server.config.current) }));
      lane.proposals.sendEntry(yield* writeUnits(entry.records, entry.bytes));
      lane.proposals.publish();
      lane.entries++;
      evictor.check();
      this.#unsent.shift();
    }
  }
}

function settingsRecord(settings: Partial<Settings>): UnitRecord {
  return [SETTINGS, Buffer.from(JSON.stringify(settings)).toString('latin1')];
}

function bytesOf(part: TransactionPart): number {
  return 'run' in part
    ? part.run.code.source.length + boundOf(part.run.keys) + boundOf(part.run.args)
    : part.frames.length;
}

function haveSameSettings({ user, conditions: a }: ScriptRun, { user: other, conditions: b }: ScriptRun): boolean {
  return user === other && a.isFull === b.isFull && a.writeRefusal === b.writeRefusal && a.level === b.level;
}
