/** Initialises the engine's memory from a plan: programs, keys, values, schedule. */

import {
  HISTOGRAMS,
  KEYS_HOTSPOT,
  KEYS_LATEST,
  KEYS_SEQUENTIAL,
  KEYS_UNIFORM,
  KEYS_ZIPF,
  KIND_COMMAND,
  KIND_INSERT,
  KIND_LOOKUP,
  KIND_MODIFY,
  KIND_READ,
  KIND_SCAN,
  KIND_WRITE,
  OPERATION_BODILESS,
  OPERATION_KIND,
  OPERATION_LENGTH,
  OPERATION_LENGTH_2,
  OPERATION_MAX_BYTES,
  OPERATION_PROGRAM,
  OPERATION_PROGRAM_2,
  OPERATION_SCAN,
  OPERATION_SIZE,
  OPERATION_THRESHOLD,
  OPERATIONS_MAX,
  PHASE_BEFORE,
  PHASE_FROM,
  PHASE_LENGTH,
  PHASE_SIZE,
  PHASE_START,
  PHASE_TO,
  PROTOCOL_DATAGRAM,
  PROTOCOL_HTTP,
  PROTOCOL_MEMCACHED,
  PROTOCOL_RESP,
} from '../engine/layout.js';
import { MAX_LINE_BYTES } from '../plan/limits.js';
import type { Phase, Plan } from '../plan/plan.js';
import type { Target } from '../plan/target.js';
import { preloadCommand } from '../plan/typed-workloads.js';
import { largestValue, sizeRange } from '../plan/value-sizes.js';
import {
  type KeyDistribution,
  type Operation,
  type OperationKind,
  READING,
  type Workload,
  WRITING,
} from '../plan/workload.js';
import type { LoadEngine } from './load-engine.js';
import { type KeyFormat, type Program, ProgramWriter } from './program-writer.js';
import type { Wire } from './wire.js';
import { httpWire } from './wire-http.js';
import { memcachedWire } from './wire-memcached.js';
import { redisWire } from './wire-redis.js';

const PROTOCOLS = {
  redis: PROTOCOL_RESP,
  memcached: PROTOCOL_MEMCACHED,
  http: PROTOCOL_HTTP,
  'memcached-udp': PROTOCOL_DATAGRAM,
} as const;

const KINDS: Readonly<Record<OperationKind, number>> = {
  read: KIND_READ,
  write: KIND_WRITE,
  insert: KIND_INSERT,
  scan: KIND_SCAN,
  modify: KIND_MODIFY,
  lookup: KIND_LOOKUP,
  command: KIND_COMMAND,
};

/** Room for the SELECT that may precede a request of a trace. */
const SELECT_BYTES = 64;

const WORD = 2 ** 32;
/** Extra entries in the version table for keys that a verified run inserts. */
const INSERTS_MAX = 1_000_000;

/** Pipeline depth during the preload. */
const PRELOAD_PIPELINE: Readonly<Record<Target['protocol'], number>> = {
  redis: 64,
  memcached: 64,
  http: 1,
  'memcached-udp': 16,
};

export interface Prepared {
  /** Upper bound of a request's size. */
  readonly maxRequestBytes: number;
  /** Number of operations, including the preload's write. */
  readonly operations: number;
}

/** `nowSeconds`: Unix time, for absolute expiry times. */
export function prepare(
  engine: LoadEngine,
  plan: Plan,
  thread: number,
  connections: number,
  nowSeconds: number,
): Prepared {
  const { exports } = engine;
  const { workload, threads, seed } = plan;
  const { keys, keyPrefix, keyDigits, verify } = workload;
  if (verify && keys < threads)
    throw new Error(`${threads} threads can't verify ${keys} keys: each needs one of its own`);
  exports.seedRandom(BigInt(seed) * 1_000_003n + BigInt(thread));
  beginRun(engine, plan, false);
  exports.initConnectionsFor(connections, Math.max(plan.pipeline, PRELOAD_PIPELINE[plan.target.protocol]));
  const { kind, a, b } = codesOf(workload.distribution);
  exports.initKeys(kind, keys, a, b, thread, threads, Number(verify));
  setValues(engine, workload, seed);
  const prefix = Buffer.from(keyPrefix);
  const at =
    exports.initProgram(prefix.length, keyDigits, Number(verify), largestValue(workload), thread, threads) >>> 0;
  engine.bytes.set(prefix, at);
  if (verify) exports.initVerify(Math.ceil(keys / threads) + (hasInserts(workload) ? INSERTS_MAX : 0));
  const maxRequestBytes = setOperations(engine, plan, { prefix, digits: keyDigits }, nowSeconds);
  const operations = workload.operations.length + 1;
  exports.initRecorder(Math.max(operations, HISTOGRAMS));
  return { maxRequestBytes: plan.trace === undefined ? maxRequestBytes : MAX_LINE_BYTES + SELECT_BYTES, operations };
}

/** Configures the engine for the planned run, or for the preload. */
export function beginRun(engine: LoadEngine, plan: Plan, preload: boolean): void {
  const { target, workload, load, pipeline, timeout } = plan;
  engine.exports.initRun(
    PROTOCOLS[target.protocol],
    preload ? PRELOAD_PIPELINE[target.protocol] : pipeline,
    Number(!preload && load.kind === 'open'),
    Number(target.cluster),
    Number(workload.verify),
    Number(workload.allowMisses),
    timeout * 1e6,
    workload.operations.length,
  );
}

function hasInserts(workload: Workload): boolean {
  return workload.operations.some(({ kind }) => kind === 'insert');
}

function codesOf(distribution: KeyDistribution): { kind: number; a: number; b: number } {
  switch (distribution.kind) {
    case 'uniform':
      return { kind: KEYS_UNIFORM, a: 0, b: 0 };
    case 'zipf':
      return { kind: KEYS_ZIPF, a: distribution.exponent, b: 0 };
    case 'latest':
      return { kind: KEYS_LATEST, a: distribution.exponent, b: 0 };
    case 'hotspot':
      return { kind: KEYS_HOTSPOT, a: distribution.keys, b: distribution.operations };
    case 'sequential':
      return { kind: KEYS_SEQUENTIAL, a: 0, b: 0 };
  }
}

function setValues(engine: LoadEngine, { values, files, isSizeByKey = false }: Workload, seed: number): void {
  const { exports, words } = engine;
  exports.initValues(BigInt(seed), Number(isSizeByKey));
  if (files !== undefined) {
    const { contents, starts } = files;
    const startsAt = engine.keep(new Uint8Array(starts.buffer));
    const wholeFiles = values.kind === 'files' ? starts.length - 1 : 0;
    exports.setValueFiles(engine.keep(contents), contents.length, startsAt, wholeFiles);
  }
  if (values.kind === 'fixed') {
    exports.setValueRange(values.bytes, values.bytes);
    return;
  }
  if (values.kind !== 'list') {
    if (values.kind === 'log') exports.setValueLogRange(values.least, values.most);
    else exports.setValueRange(values.least, values.most);
    return;
  }
  const at = (exports.setValueList(values.entries.length) >>> 0) >>> 2;
  for (const [i, threshold] of thresholdsOf(values.entries).entries()) {
    words[at + 2 * i] = threshold;
    words[at + 2 * i + 1] = (values.entries[i] as { bytes: number }).bytes;
  }
}

/** Converts weights to cumulative thresholds for a random u32. */
function thresholdsOf(weighted: readonly { readonly weight: number }[]): number[] {
  const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
  let sum = 0;
  return weighted.map(({ weight }) => {
    sum += weight;
    return Math.min(WORD - 1, Math.round((sum / total) * WORD));
  });
}

function wireOf({ target, workload }: Plan, nowSeconds: number): Wire {
  if (target.protocol === 'redis') return redisWire(workload);
  if (target.protocol === 'http') return httpWire(target, workload);
  return memcachedWire(workload, nowSeconds);
}

function preloadOf(workload: Workload): Operation {
  const words = preloadCommand(workload);
  if (words === undefined) return { name: 'preload', kind: 'write', weight: 0 };
  return { name: 'preload', kind: 'command', weight: 0, words };
}

/** Writes the operation table. Returns the upper bound of a request's size. */
function setOperations(engine: LoadEngine, plan: Plan, key: KeyFormat, nowSeconds: number): number {
  const { operations } = plan.workload;
  const values = sizeRange(plan.workload.values);
  if (operations.length >= OPERATIONS_MAX) throw new Error(`more than ${OPERATIONS_MAX - 1} operations`);
  const wire = wireOf(plan, nowSeconds);
  const thresholds = thresholdsOf(operations);
  const table = engine.exports.initOperations(operations.length) >>> 0;
  const write = (writes: (writer: ProgramWriter) => void): Program => {
    const writer = new ProgramWriter(engine, key, values);
    writes(writer);
    return writer.end();
  };
  let most = 0;
  for (const [i, operation] of [...operations, preloadOf(plan.workload)].entries()) {
    const { kind, words = [], scanLength = 0 } = operation;
    const first = write((writer) => {
      if (kind === 'command') wire.command(writer, words);
      else if (kind === 'scan') wire.scan?.(writer, scanLength);
      else if (READING.has(kind)) wire.read(writer);
      else wire.write(writer);
    });
    const second = READING.has(kind) && WRITING.has(kind) ? write((writer) => wire.write(writer)) : undefined;
    const maxRequestBytes = Math.max(first.maxRequestBytes, second?.maxRequestBytes ?? 0);
    most = Math.max(most, maxRequestBytes);
    const fields: [number, number][] = [
      [OPERATION_KIND, KINDS[kind]],
      [OPERATION_THRESHOLD, thresholds[i] ?? 0],
      [OPERATION_PROGRAM, first.address],
      [OPERATION_LENGTH, first.length],
      [OPERATION_PROGRAM_2, second?.address ?? 0],
      [OPERATION_LENGTH_2, second?.length ?? 0],
      [OPERATION_MAX_BYTES, maxRequestBytes],
      [OPERATION_SCAN, scanLength],
      [OPERATION_BODILESS, Number(wire.isBodiless(words))],
    ];
    for (const [field, value] of fields) engine.words[(table + i * OPERATION_SIZE + field) >>> 2] = value;
  }
  return most;
}

/** Writes this thread's share of the open loop's schedule. The warm-up runs at the first phase's initial rate. */
export function setSchedule(engine: LoadEngine, plan: Plan, thread: number): void {
  if (plan.load.kind !== 'open' || plan.trace !== undefined) return;
  const { exports, doubles } = engine;
  const { threads, warmup, load } = plan;
  const firstRate = load.phases[0]?.from ?? 0;
  const warm: Phase[] = warmup > 0 ? [{ from: firstRate, to: firstRate, seconds: warmup }] : [];
  const phases = [...warm, ...load.phases];
  // At a constant rate, stagger the threads' first arrivals evenly between 0 and 1. The 0.5 keeps arrivals off the end
  // of a phase, where rounding would decide whether they count.
  const first = (thread + 0.5) / threads;
  const at = exports.initSchedule(phases.length, Number(load.arrivals === 'poisson'), first) >>> 0;
  let start = 0;
  let before = 0;
  for (const [i, { from, to, seconds }] of phases.entries()) {
    const phase = (at + i * PHASE_SIZE) >>> 3;
    const perMicro = 1 / 1e6 / threads;
    doubles[phase + (PHASE_START >>> 3)] = start * 1e6;
    doubles[phase + (PHASE_LENGTH >>> 3)] = seconds * 1e6;
    doubles[phase + (PHASE_FROM >>> 3)] = from * perMicro;
    doubles[phase + (PHASE_TO >>> 3)] = to * perMicro;
    doubles[phase + (PHASE_BEFORE >>> 3)] = before;
    start += seconds;
    before += ((from + to) / 2 / threads) * seconds;
  }
  exports.startSchedule();
}
