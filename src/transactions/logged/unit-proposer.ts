/** Collects the units of a turn in one entry (entry.ts), and remembers who waits for them. Next: unit-applier.ts. */

import type { Steps } from '../../acceptor/scheduling/slices.js';
import { Fifo } from '../../base/fifo.js';
import { Numbered } from '../../base/numbered.js';
import { longestString } from '../../config/index.js';
import { Failure } from '../../message/value.js';
import type { Replication } from '../../replication/replication.js';
import type { ScriptRun } from '../runner/run.js';
import type { TransactionPart } from '../scripts/dry-run.js';
import { type Bodies, IN_FLIGHT_MAX, weightOf } from './bodies.js';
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
  UNIT,
  type UnitRecord,
  writeUnits,
} from './entry.js';
import type { Guard } from './guards.js';
import { grantOf } from './level-4/script-room.js';
import type { Awaited, Parts, Settings } from './types.js';

/** An entry takes no further unit beyond this size. */
const ENTRY_BYTES = 128 * 1024;
/** Peers refuse messages of over 1 GiB. */
const UNIT_BYTES_MAX = 768 * 1024 ** 2;
/** A script in the log must have limits, because nothing else ends it. */
const STEPS_DEFAULT = 200_000_000;
const STORED_DEFAULT = 128 * 1024 ** 2;
const TOO_LARGE = new Failure('ERR the transaction or script is too large for the log: the limit is 768 MiB');

/** An entry that is not encoded yet. */
class Draft {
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

export class Proposer {
  readonly #server: Parts;
  readonly #bodies: Bodies;
  readonly #awaited = new Numbered<{ awaited: Awaited; bytes: number; bodyWeight: number }>();
  readonly #drafts = new Fifo<Draft>();
  /** The last of `#drafts`, while it takes more units. */
  #draft: Draft | undefined;
  #number = 0;
  #bodyWeight = 0;
  /** The room of the entries in flight, and whether the first draft waits for some of it. */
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

  unit(parts: readonly TransactionPart[], guard: string, awaited: Awaited): void {
    if (parts.reduce((sum, part) => sum + bytesOf(part), 0) > UNIT_BYTES_MAX) {
      awaited.settle(TOO_LARGE, 0);
      return;
    }
    this.#add(awaited, (draft, number) => {
      for (const part of parts) {
        if ('run' in part) this.#addScript(draft, part.run);
        else draft.add([FRAMES, part.database, part.protocol, part.frames]);
      }
      draft.add([UNIT, number, guard]);
    });
  }

  guard({ id, deadline, keys }: Omit<Guard, 'since'>, awaited: Awaited): void {
    this.#add(awaited, (draft, number) => draft.add([GUARD, number, id, String(deadline), keys]));
  }

  /** The caller must settle it. */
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

  #add(awaited: Awaited, write: (draft: Draft, number: number) => void): void {
    if (this.#draft === undefined || this.#draft.bytes >= ENTRY_BYTES) {
      if (this.#drafts.size === 0) this.#sendSoon();
      this.#draft = new Draft();
      this.#drafts.push(this.#draft);
    }
    const draft = this.#draft;
    const { bytes, bodyWeight } = draft;
    this.#number = (this.#number + 1) >>> 0;
    write(draft, this.#number);
    draft.lastNumber = this.#number;
    this.#awaited.add(this.#number, { awaited, bytes: draft.bytes - bytes, bodyWeight: draft.bodyWeight - bodyWeight });
    this.#log.lane.unanswered += draft.bytes - bytes;
  }

  #addScript(draft: Draft, run: ScriptRun): void {
    const { code, functionName, database, protocol, flags, seed, keys, args } = run;
    const isKnown = draft.bodies.has(code.sha) || (this.#bodies.isYoung(code.sha) && this.#bodyWeight < IN_FLIGHT_MAX);
    if (functionName === undefined && !isKnown) {
      draft.add([BODY, code.sha, code.source]);
      draft.bodies.add(code.sha);
      // A source that is young already does not bring the end of its generation closer.
      const weight = this.#bodies.isYoung(code.sha) ? 0 : weightOf(code);
      draft.bodyWeight += weight;
      this.#bodyWeight += weight;
    }
    if (draft.lastRun === undefined || !haveSameSettings(draft.lastRun, run)) {
      draft.add(settingsRecord(this.#settingsOf(run)));
      draft.lastRun = run;
    }
    const tag = functionName === undefined ? SCRIPT : FUNCTION;
    draft.add([tag, database, protocol, flags, seed, functionName ?? code.sha, keys, args]);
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

  /** Sets memory aside for the draft's scripts until its last unit has ended. Returns false if it must wait. */
  #grantRoom(draft: Draft): boolean {
    const bytes = grantOf(this.#log.admission.scriptRoom, this.#granted, this.#storeLimit);
    if (bytes === undefined) return false;
    const record = [ROOM, bytes] as const;
    draft.records.unshift(record);
    draft.bytes += boundOf(record);
    this.#granted += bytes;
    const last = this.#awaited.get(draft.lastNumber) as { awaited: Awaited };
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
    for (let draft = this.#drafts.first; draft !== undefined; draft = this.#drafts.first) {
      this.#lacksRoom = draft.lastRun !== undefined && !this.#grantRoom(draft);
      if (this.#lacksRoom) return;
      if (draft === this.#draft) this.#draft = undefined;
      if (draft.lastRun === undefined)
        draft.add(settingsRecord({ stringMax: longestString(this.#server.config.current) }));
      lane.proposals.sendEntry(yield* writeUnits(draft.records, draft.bytes));
      lane.proposals.publish();
      lane.entries++;
      evictor.check();
      this.#drafts.shift();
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
