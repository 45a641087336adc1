/**
 * Collects the units of a turn or a few in one entry (units-entry.ts), and remembers who waits for them.
 *
 * Next: leader/leader-runs.ts for scripts, and unit-applier.ts.
 */

import { performance } from 'node:perf_hooks';
import { isDeepStrictEqual } from 'node:util';
import type { Client } from '../../../acceptor/clients/client.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import { atOnce, type Steps } from '../../../acceptor/scheduling/slices.js';
import { debugAssert } from '../../../base/assert.js';
import { Fifo } from '../../../base/fifo.js';
import { Numbered } from '../../../base/numbered.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { longestString } from '../../../config/index.js';
import { UNITS_MAX } from '../../../rings/messages/leader-run.js';
import { ENTRY_KIND, LOG_SCRIPTS } from '../../../rings/messages/log-entry.js';
import { BODY, FRAMES, FUNCTION, GUARD, SCRIPT, SETTINGS, UNIT } from '../../../rings/messages/unit-records.js';
import { Failure } from '../../../rings/messages/value.js';
import type { ScriptRun } from '../runner/run.js';
import type { TransactionPart } from '../scripts/transaction-parts.js';
import { type Bodies, IN_FLIGHT_MAX, weightOf } from './bodies.js';
import { ENTRY_MAX, type RunOptions, runOptionsOf } from './dry-runs/recorder.js';
import type { Guard } from './guards.js';
import { mayCallInfo } from './leader/client-info.js';
import { type Subscribers, subscribersFor } from './leader/subscribers.js';
import { Linger } from './linger.js';
import { type Awaited, TOO_LARGE } from './outcome.js';
import type { Parts } from './parts.js';
import {
  boundOf,
  NAMED_BEFORE,
  readUnits,
  type Settings,
  stringMaxRecord,
  toJson,
  type UnitRecord,
  writeUnits,
} from './units-entry.js';

const INFO = commandByName('info') as Command;

/** An entry takes no further unit beyond this size. */
const ENTRY_BYTES = 128 * 1024;

/** An entry that is not encoded yet. */
class UnsentEntry {
  readonly records: UnitRecord[] = [];
  readonly bodies = new Set<string>();
  /** The run of the last SETTINGS record. */
  lastRun: ScriptRun | undefined;
  /** The SHA-1 of the last SCRIPT record, if the next may refer to it. */
  lastSha = '';
  subscribers: Subscribers | undefined;
  info: string | undefined;
  /** The entry can be sent at any moment, in one step. */
  readonly isShort: boolean;
  lastNumber = 0;
  units = 0;
  bytes = 0;
  bodyWeight = 0;

  constructor(isShort: boolean) {
    this.isShort = isShort;
  }

  add(record: UnitRecord): void {
    this.records.push(record);
    this.bytes += boundOf(record);
  }
}

export class UnitProposer {
  readonly #server: Parts;
  readonly #bodies: Bodies;
  readonly #runOptions: () => RunOptions;
  readonly #awaited = new Numbered<{ awaited: Awaited; bytes: number; bodyWeight: number }>();
  readonly #unsent = new Fifo<UnsentEntry>();
  /** The last of `#unsent`, while it takes more units. */
  #open: UnsentEntry | undefined;
  #number = 0;
  /** The `weightOf` the new sources in entries that have not been applied (bodies.ts). */
  #bodyWeight = 0;
  /** A `#send` has been scheduled, and has not ended. */
  #isSending = false;
  /** Some unsent entry is not short. */
  #hasLong = false;
  /** The last settings for the leader. Most entries have the same. */
  #settings: { readonly value: Settings; readonly json: string } | undefined;

  constructor(server: Parts, bodies: Bodies) {
    this.#server = server;
    this.#bodies = bodies;
    this.#runOptions = runOptionsOf(server);
  }

  get isIdle(): boolean {
    return this.#awaited.size === 0;
  }

  /** Whether the units so far will precede any other proposal that is made from now on. */
  get isInOrder(): boolean {
    return !this.#hasLong;
  }

  get #log(): Replication {
    return this.#server.replication() as Replication;
  }

  /**
   * Adds a unit to the next entry. `guard` is the id of its open guard, or NO_GUARD. `awaited` is settled exactly once.
   */
  unit(parts: readonly TransactionPart[], guard: string, awaited: Awaited): void {
    const bytes = parts.reduce((sum, part) => sum + bytesOf(part), 0);
    if (bytes > ENTRY_MAX) {
      awaited.settle(TOO_LARGE, 0);
      return;
    }
    this.#add(awaited, bytes, (entry, number) => {
      for (const part of parts) {
        if ('run' in part) this.#addScript(entry, part.run, awaited.client);
        else entry.add([FRAMES, part.database, part.protocol, part.frames]);
      }
      entry.add([UNIT, number, guard]);
    });
  }

  guard({ id, deadline, keys }: Omit<Guard, 'since'>, awaited: Awaited): void {
    this.#add(awaited, boundOf(keys), (entry, number) => entry.add([GUARD, number, id, String(deadline), keys]));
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

  /** Fails the units after the one with this number. */
  refuseAfter(number: number, error: string): void {
    for (let left = (this.#number - number) | 0; left > 0 && this.#awaited.size > 1; left--)
      this.take((this.#number - left + 1) >>> 0)?.settle(new Failure(error), 0);
  }

  #add(awaited: Awaited, size: number, write: (entry: UnsentEntry, number: number) => void): void {
    if (this.#open === undefined || this.#open.bytes + size > ENTRY_BYTES || this.#open.units === UNITS_MAX) {
      if (!this.#isSending) this.#sendSoon();
      this.#open = new UnsentEntry(size <= ENTRY_BYTES);
      this.#unsent.push(this.#open);
      this.#hasLong ||= !this.#open.isShort;
    }
    const entry = this.#open;
    const { bytes, bodyWeight } = entry;
    this.#number = (this.#number + 1) >>> 0;
    write(entry, this.#number);
    entry.lastNumber = this.#number;
    entry.units++;
    this.#awaited.add(this.#number, { awaited, bytes: entry.bytes - bytes, bodyWeight: entry.bodyWeight - bodyWeight });
    this.#log.lane.unanswered += entry.bytes - bytes;
  }

  #addScript(entry: UnsentEntry, run: ScriptRun, client: Client): void {
    debugAssert(this.#log.lane.isPipelined, 'a node that commits alone runs its scripts dry');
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
    const subscribers = subscribersFor(this.#server.pubsub, run);
    const hasNewSubscribers = subscribers !== undefined && !isDeepStrictEqual(subscribers, entry.subscribers);
    const needsInfo = entry.info === undefined && mayCallInfo(run);
    if (needsInfo) entry.info = this.#server.scripts.ask(client, INFO, ['everything'], 2);
    if (entry.lastRun === undefined || !haveSameSettings(entry.lastRun, run) || hasNewSubscribers || needsInfo) {
      entry.add([SETTINGS, this.#jsonForLeader(run, subscribers, entry.info)]);
      entry.subscribers = subscribers;
      entry.lastRun = run;
    }
    const tag = functionName === undefined ? SCRIPT : FUNCTION;
    const name = functionName ?? (code.sha === entry.lastSha ? NAMED_BEFORE : code.sha);
    if (tag === SCRIPT) entry.lastSha = code.sha;
    entry.add([tag, database, protocol, flags, seed, name, keys, args]);
  }

  #jsonForLeader(
    { user, conditions, isMonitored }: ScriptRun,
    subscribers: Subscribers | undefined,
    info: string | undefined,
  ): string {
    const stringMax = longestString(this.#server.config.current);
    const value = { user, conditions, isMonitored, subscribers, info, stringMax, options: this.#runOptions() };
    if (this.#settings === undefined || !areEqual(value, this.#settings.value))
      this.#settings = { value, json: toJson(value) };
    return this.#settings.json;
  }

  #sendSoon(): void {
    this.#isSending = true;
    const linger = new Linger(performance.now());
    const endTurn = (): void => {
      const entry = this.#unsent.size === 1 ? this.#open : undefined;
      if (this.#hasLong) void this.#server.slices.run(this.#send());
      else if (entry?.lastRun !== undefined && linger.goesOn(entry.units, this.#awaited.size, performance.now()))
        setImmediate(endTurn);
      else atOnce(this.#send());
    };
    setImmediate(endTurn);
  }

  /** Writes the short entries at the head of the queue to the proposal ring. Every other proposal calls this first. */
  flush(): void {
    while (this.#unsent.first?.isShort === true) atOnce(this.#sendFirst());
  }

  *#send(): Steps<void> {
    const { lane, evictor } = this.#log;
    this.flush();
    while (this.#unsent.size !== 0) {
      lane.proposals.publish();
      yield* this.#sendFirst();
      this.flush();
    }
    this.#isSending = false;
    this.#hasLong = false;
    lane.proposals.publish();
    evictor.check();
  }

  *#sendFirst(): Steps<void> {
    const { lane } = this.#log;
    const entry = this.#unsent.first as UnsentEntry;
    if (entry === this.#open) this.#open = undefined;
    if (entry.lastRun === undefined) entry.add(stringMaxRecord(longestString(this.#server.config.current)));
    const data = yield* writeUnits(entry.records, entry.bytes);
    if (entry.lastRun !== undefined) data[ENTRY_KIND] = LOG_SCRIPTS;
    this.#unsent.shift();
    lane.proposals.sendUnits(data);
    lane.entries++;
  }
}

function bytesOf(part: TransactionPart): number {
  return 'run' in part
    ? part.run.code.source.length + boundOf(part.run.keys) + boundOf(part.run.args)
    : part.frames.length;
}

function haveSameSettings(one: ScriptRun | Settings, other: ScriptRun | Settings): boolean {
  const a = one.conditions;
  const b = other.conditions;
  if (one.user !== other.user || one.isMonitored !== other.isMonitored || a.hasSlotRules !== b.hasSlotRules)
    return false;
  return a.isFull === b.isFull && a.writeRefusal === b.writeRefusal && a.level === b.level;
}

/** `options` is another object after any change of the server's options. */
function areEqual(one: Settings, other: Settings): boolean {
  if (one.options !== other.options || one.subscribers !== other.subscribers || one.info !== other.info) return false;
  return haveSameSettings(one, other) && one.conditions.allowsDebug === other.conditions.allowsDebug;
}
