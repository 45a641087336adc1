/** Takes each request of a replay to its end: in its key's order, with a fill after a miss, and again if need be. */
import {
  COUNT_HIT_BYTES,
  COUNT_HITS,
  COUNT_MISSED_BYTES,
  COUNT_MISSES,
  OUTCOME_DONE,
  OUTCOME_ERROR,
  OUTCOME_MISS,
  OUTCOME_RETURNED,
  OUTCOME_UNKNOWN,
} from '../engine/layout.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { Plan } from '../plan/plan.js';
import type { Trace } from '../plan/trace.js';
import { type Action, isLookup, probeOf, TraceError, type TraceRequest } from '../trace/request.js';
import type { LoadEngine, RequestSource } from '../worker/load-engine.js';
import { type Encoded, type Encoder, encodeCommand, encoderOf } from './encode.js';
import { KeyOrder, type Lane, NO_LINK, type Ordered } from './key-order.js';
import { LookAside, type Value } from './look-aside.js';
import { RecordedValues } from './recorded-values.js';
import { type Links, Routes } from './routes.js';

/** Indexes into TRACE_OPERATIONS. */
const [GET, SET, DELETE, OTHER] = [0, 1, 2, 3];
const ROWS: { readonly [A in Action]?: number } = {
  get: GET,
  read: GET,
  set: SET,
  add: SET,
  replace: SET,
  delete: DELETE,
};

/** The reply for a missing key has at most this much: the cursor of a scan. */
const EMPTY_BYTES = 1;

const NO_VALUE: Value = { size: 0, ttl: 0, hash: 0 };

interface Job extends Ordered<Job> {
  readonly request: TraceRequest;
  readonly isMeasured: boolean;
  /** When its latency starts. Without a schedule, that is when it is first sent. */
  due: number | undefined;
  /** Set when it first starts. A read's is replaced by its fill. */
  encoded: Encoded | undefined;
  hash: number;
  /** It has missed, and `encoded` is its second request. */
  isFilling: boolean;
  /** It has been written before. */
  isCounted: boolean;
  /** A SELECT that has to precede it on its connection. */
  prefix: string;
}

export interface SenderOwner {
  /** A request is not sent. */
  skip(reason: string, matters?: boolean): void;
  warn(text: string): void;
  /** The replay cannot go on. */
  abort(failure: string): void;
}

export class Sender implements RequestSource {
  /** Number and weight of the requests that have not ended. */
  outstanding = 0;
  weight = 0;
  readonly #engine: LoadEngine;
  readonly #plan: Plan;
  readonly #owner: SenderOwner;
  readonly #order = new KeyOrder<Job>();
  readonly #routes: Routes<Job>;
  readonly #lookAside: LookAside;
  readonly #recorded = new RecordedValues();
  readonly #encode: Encoder;
  /** The requests that the engine has, by their id. */
  readonly #given: (Job | undefined)[] = [];
  readonly #freeIds: number[] = [];
  /** The index of GET's counters in the engine's doubles. */
  readonly #counters: number;
  #sequence = 0;

  constructor(engine: LoadEngine, pool: Links, plan: Plan, { speed = 1, fillsUnknown }: Trace, owner: SenderOwner) {
    this.#engine = engine;
    this.#plan = plan;
    this.#owner = owner;
    this.#routes = new Routes(engine, pool, plan);
    this.#encode = encoderOf(plan.target, speed);
    this.#counters = (engine.exports.countersOf(GET) >>> 0) >>> 3;
    this.#lookAside = new LookAside({
      expiry: plan.workload,
      fillsUnknown,
      sizeOf: (hash) => engine.exports.drawValueSize(hash >>> 0),
      onMissedBytes: (bytes) => this.#count(COUNT_MISSED_BYTES, bytes),
    });
    engine.takeRequestsFrom(this);
  }

  get unsizedMisses(): number {
    return this.#lookAside.unsizedMisses;
  }

  add(request: TraceRequest, due: number | undefined, isMeasured: boolean): void {
    this.outstanding++;
    this.weight += request.weight;
    this.#order.add({
      sequence: this.#sequence++,
      request,
      lanes: [],
      blockers: 0,
      isMeasured,
      due,
      encoded: undefined,
      hash: 0,
      isFilling: false,
      isCounted: false,
      prefix: '',
    });
  }

  /** Sends what may start. The engine's callbacks only note what that is, since they run in the middle of a reply. */
  send(now: number): void {
    const { ready } = this.#order;
    for (let job = ready.shift(); job !== undefined; job = ready.shift()) {
      if (job.encoded === undefined && !this.#prepare(job)) {
        this.#finish(job);
        continue;
      }
      const lane = job.lanes[0] as Lane<Job>;
      if (lane.link === NO_LINK || runsAlone(job)) lane.link = this.#routes.choose(lane.key);
      this.#routes.add(lane.link, job);
    }
    this.#routes.send(
      (link, job) => this.#give(link, job, now),
      (job) => this.#retry(job),
    );
  }

  /** Returns false if the request is not to be sent. */
  #prepare(job: Job): boolean {
    const { request } = job;
    if (request.size > 0 && this.#plan.workload.files === undefined)
      this.#recorded.add(request.words?.findLast(({ length }) => length === request.size) ?? '');
    const value = isLookup(request.action) ? NO_VALUE : this.#lookAside.onOther(request);
    if (value !== undefined) return this.#setEncoded(job, request.action, value, request.words);
    this.#owner.skip('fills after a read that hit', false);
    return false;
  }

  #setEncoded(job: Job, action: Action, value: Value, words?: readonly string[]): boolean {
    const { keys, line } = job.request;
    try {
      job.encoded = words === undefined ? this.#encode(action, keys[0] as string, value) : encodeCommand(words);
      job.hash = value.hash;
      if (job.encoded === undefined) this.#owner.skip(action);
      else this.#checkSize(job.encoded);
      return job.encoded !== undefined;
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      this.#owner.abort(`line ${line}: ${error.message}`);
      return false;
    }
  }

  #checkSize(encoded: Encoded): void {
    if (lengthOf(encoded) > MAX_LINE_BYTES) throw new TraceError(`the request has over ${MAX_LINE_BYTES} bytes`);
    const available = this.#plan.workload.files?.contents.length;
    if (available !== undefined && encoded.size > available) {
      throw new TraceError(`the ${available} bytes of --values are too few for a value of ${encoded.size}`);
    }
  }

  #give(link: number, job: Job, now: number): void {
    if (!runsAlone(job) && job.lanes[0]?.isHeld) {
      this.#order.putBack(job);
      return;
    }
    const { exports } = this.#engine;
    const { action, database, words } = job.request;
    const switches = exports.switchDatabase(link, database) !== 0;
    job.prefix = switches ? encodeCommand(['SELECT', String(this.#plan.target.database + database)]).head : '';
    job.due ??= now;
    const id = this.#freeIds.pop() ?? this.#given.length;
    this.#given[id] = job;
    const bytes = job.prefix.length + lengthOf(job.encoded as Encoded);
    const row = ROWS[action] ?? OTHER;
    const { due, isMeasured, isCounted, isFilling } = job;
    const isProbe = action === 'read' && (isFilling || words?.[0] === 'MEMORY');
    exports.give(link, id, row, bytes, due, Number(isMeasured), Number(isCounted), Number(isFilling), Number(isProbe));
  }

  write(id: number, at: number): number {
    const { bytes, exports } = this.#engine;
    const job = this.#given[id] as Job;
    const { head, size, tail } = job.encoded as Encoded;
    job.isCounted = true;
    const valueAt = at + bytes.write(job.prefix + head, at, job.prefix.length + head.length, 'latin1');
    if (size > 0 && !this.#recorded.write(bytes, valueAt, size, job.hash))
      exports.writeFiller(valueAt, size, job.hash >>> 0);
    return valueAt + size + (tail === '' ? 0 : bytes.write(tail, valueAt + size, tail.length, 'latin1'));
  }

  onOutcome(id: number, outcome: number, valueBytes: number): boolean {
    const job = this.#given[id] as Job;
    this.#given[id] = undefined;
    this.#freeIds.push(id);
    const { action, returnsOld } = job.request;
    const isFirstReply = isLookup(action) && !job.isFilling;
    const isEmpty =
      outcome === OUTCOME_MISS || (action === 'read' && outcome === OUTCOME_DONE && valueBytes <= EMPTY_BYTES);
    if (outcome === OUTCOME_RETURNED || (isFirstReply && isEmpty && job.lanes[0]?.isHeld)) {
      this.#retry(job);
      return false;
    }
    if (isFirstReply && isEmpty && this.#onEmpty(job)) {
      job.isFilling = true;
      this.#order.fill(job);
      return false;
    }
    if (action === 'set' && isEmpty) this.#lookAside.onNotStored(job.request);
    if (action === 'read' || returnsOld === true || (isFirstReply && !isEmpty))
      this.#countLookup(job, outcome, job.isFilling ? 0 : valueBytes);
    this.#finish(job);
    return true;
  }

  /** Counts a lookup that needs no fill. */
  #countLookup({ request, isMeasured, isFilling }: Job, outcome: number, bytes: number): void {
    if (outcome === OUTCOME_UNKNOWN)
      this.#owner.warn(
        'the server has refused MEMORY USAGE, so every empty reply counts as a miss, and reads of several keys do not count: allow that command',
      );
    // Without the probe's answer, an empty first reply is the only evidence.
    if (outcome === OUTCOME_ERROR || (outcome === OUTCOME_UNKNOWN && !isFilling)) return;
    let isHit = outcome === OUTCOME_DONE;
    if (request.action === 'get') this.#lookAside.onHit(request);
    if (request.action === 'read') isHit = this.#lookAside.onRead(request, isHit, isMeasured);
    if (!isMeasured) return;
    if (isHit) this.#countRead(COUNT_HITS, COUNT_HIT_BYTES, bytes);
    else this.#count(COUNT_MISSES, 1);
  }

  /** Returns whether another request follows: a fill, or the question whether the key exists. */
  #onEmpty(job: Job): boolean {
    const { action, keys, words } = job.request;
    // An empty reply to another command, such as HGET, may come from a key that exists.
    const isMissing = words?.[0] === 'GET' || words?.[0] === 'MEMORY';
    if (action === 'read') return !isMissing && this.#setEncoded(job, action, NO_VALUE, probeOf(keys[0] as string));
    const value = this.#lookAside.onMiss(job.request, job.isMeasured);
    if (job.isMeasured) this.#countRead(COUNT_MISSES, COUNT_MISSED_BYTES, value?.size ?? 0);
    return value !== undefined && this.#setEncoded(job, 'set', value);
  }

  #retry(job: Job): void {
    if (runsAlone(job)) this.#order.ready.push(job);
    else this.#order.putBack(job);
  }

  #finish(job: Job): void {
    this.outstanding--;
    this.weight -= job.request.weight;
    this.#order.finish(job);
  }

  #countRead(reads: number, bytes: number, size: number): void {
    this.#count(reads, 1);
    this.#count(bytes, size);
  }

  #count(counter: number, amount: number): void {
    const { doubles } = this.#engine;
    doubles[this.#counters + counter] = (doubles[this.#counters + counter] as number) + amount;
  }
}

/** Nothing can overtake it, so it may take any connection. */
function runsAlone({ isFilling, lanes }: Job): boolean {
  return isFilling || lanes.length > 1;
}

function lengthOf({ head, size, tail }: Encoded): number {
  return head.length + size + tail.length;
}
