/**
 * Per-command statistics: calls, failures and time. The engine counts its commands per shard and times a sample of
 * them. The acceptor counts the commands that it answers itself. CONFIG RESETSTAT stores a baseline to subtract.
 */

import { COMMANDS, type Command, commandId } from '../../config/commands/table.js';
import { TEXTS } from '../../config/commands/texts.js';
import { STATS } from '../../engine/layout/memory.js';
import {
  STAT_CALLS,
  STAT_CALLS_ENTRY,
  STAT_ERRORS,
  STAT_ERRORS_BY_TEXT,
  STAT_MC_NO_MEMORY,
  STAT_SAMPLE_BUCKETS,
  STAT_SAMPLE_ENTRY,
  STAT_SAMPLES,
} from '../../engine/layout/stats.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { atOnce, type Steps } from '../scheduling/slices.js';
import type { ShardPort } from '../shards/shard-port.js';
import { bucketOf } from './durations.js';

export interface CommandMetrics {
  calls: number;
  /** Total microseconds. Estimated from a sample for engine commands. */
  micros: number;
  /** The calls that were timed, and their total microseconds. */
  timed: number;
  timedMicros: number;
  failed: number;
  rejected: number;
  /** Counts of timed calls, in buckets with upper bounds of 1, 1, 2, 4, 8... microseconds. */
  readonly histogram: number[];
}

/** Scripts can invent error codes. Beyond this many, new ones count as ERR. */
const ERROR_CODES_MAX = 128;

const REPLY_TEXTS: readonly string[] = Object.values(TEXTS);
/** An error for lack of memory, also as the reason of an EXECABORT. Those for a full disk have the same code. */
const MEMORY_ERROR = /(^-?|: )OOM (?!.*\bdisk\b)|^SERVER_ERROR out of memory/;
/** The low words of the engine's counters for such errors. */
const MEMORY_ERRORS: readonly number[] = [
  STAT_MC_NO_MEMORY,
  ...REPLY_TEXTS.flatMap((text, i) => (MEMORY_ERROR.test(text) ? [STAT_ERRORS_BY_TEXT + 8 * i] : [])),
].map((offset) => (STATS + offset) / 4);

type MetricsByName = Map<string, CommandMetrics>;

/** The commands that shards run, each with the number under which they count the parts of a split request. */
const IN_ENGINE = COMMANDS.filter(({ place, internal }) => place !== 'acceptor' && !internal).map((command) => ({
  command,
  part: command.spec.part === undefined ? command.id : commandId(command.spec.part),
}));

function none(): CommandMetrics {
  const histogram = new Array<number>(STAT_SAMPLE_BUCKETS).fill(0);
  return { calls: 0, micros: 0, timed: 0, timedMicros: 0, failed: 0, rejected: 0, histogram };
}

export class CommandStats {
  readonly #ports: readonly ShardPort[];
  readonly #acceptor: Engine;
  readonly #internalCalls: (command: number) => number;
  readonly #own = new Map<string, CommandMetrics>();
  readonly #errors = new Map<string, number>();
  #metricsBefore: MetricsByName = new Map();
  #hasMemoryError = false;
  #errorsBefore = new Map<string, number>();
  /** The totals at the moment when `latency-tracking` was turned off. */
  #untrackedSince: MetricsByName | undefined;
  /** Commands that the acceptor has answered since the start. */
  ownCalls = 0;
  /** How often `reset` was called. */
  resets = 0;

  /** `internalCalls` returns how often the server itself ran a command on the shards. Those calls are excluded. */
  constructor(ports: readonly ShardPort[], acceptor: Engine, internalCalls: (command: number) => number) {
    this.#ports = ports;
    this.#acceptor = acceptor;
    this.#internalCalls = internalCalls;
  }

  /** Counts `times` calls that the acceptor answered, each of which took `micros`. */
  note(command: Command, micros: number, failed: boolean, times = 1): void {
    const metrics = this.#ownMetrics(command);
    this.ownCalls += times;
    metrics.calls += times;
    metrics.micros += micros * times;
    metrics.timed += times;
    metrics.timedMicros += micros * times;
    if (failed) metrics.failed += times;
    const bucket = bucketOf(micros);
    metrics.histogram[bucket] = (metrics.histogram[bucket] as number) + times;
  }

  /** Counts a command that was refused before it began. */
  noteRejected(command: Command, times = 1): void {
    this.#ownMetrics(command).rejected += times;
  }

  /** Like `noteRejected`, and also counts the error reply. */
  noteRefused(command: Command, error: string): void {
    this.noteRejected(command);
    this.noteError(error);
  }

  /**
   * Corrects the counts for a split request whose parts did not run: the framer counts as if they will
   * (engine/wire/split.ts). `calls` adjusts this command's count, and `commands` the total of all commands.
   */
  correct(command: Command, calls: number, commands = calls): void {
    this.#ownMetrics(command).calls += calls;
    this.ownCalls += commands;
  }

  /** Counts an error reply of the acceptor. */
  noteError(text: string, times = 1): void {
    this.noteIfForMemory(text);
    const code = errorCode(text);
    count(this.#errors, this.#errors.size < ERROR_CODES_MAX || this.#errors.has(code) ? code : 'ERR', times);
  }

  #ownMetrics({ name }: Command): CommandMetrics {
    return this.#own.getOrInsertComputed(name, none);
  }

  /** Statistics since the last reset for each command that was used, by full name (`config|get`). */
  metrics(): ReadonlyMap<string, CommandMetrics> {
    const metrics = this.#sum();
    for (const [name, before] of this.#metricsBefore) subtract(metrics.get(name), before);
    for (const [name, { histogram }] of this.#untracked()) addHistogram(metrics.get(name), histogram, -1);
    for (const [name, { calls, rejected }] of metrics) if (calls === 0 && rejected === 0) metrics.delete(name);
    return metrics;
  }

  /** For an error of the acceptor that INFO does not count. */
  noteIfForMemory(text: string): void {
    this.#hasMemoryError ||= MEMORY_ERROR.test(text);
  }

  /** Whether a client of any protocol has been refused for lack of memory. It is cheap enough to poll. */
  get hasRefusedForMemory(): boolean {
    const hasRefused = ({ engine }: ShardPort): boolean => MEMORY_ERRORS.some((word) => engine.unsigned[word] !== 0);
    return this.#hasMemoryError || this.#ports.some(hasRefused);
  }

  /** Error replies since the last reset, by their first word. */
  errors(): ReadonlyMap<string, number> {
    const errors = this.#sumErrors();
    for (const [code, before] of this.#errorsBefore) count(errors, code, -before);
    for (const [code, n] of errors) if (n <= 0) errors.delete(code);
    return errors;
  }

  reset(): void {
    this.resets++;
    this.#metricsBefore = this.#sum();
    this.#errors.clear();
    this.#errorsBefore = this.#sumErrors();
    if (this.#untrackedSince !== undefined) this.#untrackedSince = this.#sum();
  }

  /** Turns histogram recording on or off. Commands are timed either way. */
  track(on: boolean): void {
    if (on === (this.#untrackedSince === undefined)) return;
    if (!on) {
      this.#untrackedSince = this.#sum();
      return;
    }
    for (const [name, { histogram }] of this.#untracked()) {
      const before = this.#metricsBefore.get(name) ?? none();
      this.#metricsBefore.set(name, before);
      addHistogram(before, histogram, 1);
    }
    this.#untrackedSince = undefined;
  }

  /** The increase since histogram recording was turned off. */
  #untracked(): MetricsByName {
    if (this.#untrackedSince === undefined) return new Map();
    const metrics = this.#sum();
    for (const [name, before] of this.#untrackedSince) subtract(metrics.get(name), before);
    return metrics;
  }

  #sum(): MetricsByName {
    return atOnce(this.sinceStart());
  }

  /** Like `metrics`, but regardless of resets and of `latency-tracking`. */
  *sinceStart(): Steps<MetricsByName> {
    const sum: MetricsByName = new Map();
    for (const [name, own] of this.#own) sum.set(name, { ...own, histogram: [...own.histogram] });
    for (const { command, part } of IN_ENGINE) {
      const isCounted = isUsed(this.#ports, command.id) || (part !== command.id && isUsed(this.#ports, part));
      if (!isCounted && !sum.has(command.name)) continue;
      yield;
      const before = { ...(sum.get(command.name) ?? none()) };
      for (const { engine } of this.#ports) {
        addEngine(sum, command.name, command.id, engine);
        if (part !== command.id) addEngine(sum, command.name, part, engine);
      }
      this.#correctSplit(sum.get(command.name), command);
      const metrics = sum.get(command.name);
      this.#subtractInternal(metrics, before, command);
      // Each part of a request may have failed.
      if (metrics !== undefined) metrics.failed = Math.min(metrics.failed, metrics.calls);
    }
    return sum;
  }

  /** Counts a split request once, although the shards counted each of its parts. */
  #correctSplit(metrics: CommandMetrics | undefined, { id }: Command): void {
    const { buffer } = this.#acceptor.memory;
    const [correction = 0n] = new BigInt64Array(buffer, STATS + STAT_CALLS + id * STAT_CALLS_ENTRY, 1);
    if (metrics !== undefined) metrics.calls += Number(correction);
  }

  /** Subtracts the server's internal requests. */
  #subtractInternal(metrics: CommandMetrics | undefined, before: CommandMetrics, { id }: Command): void {
    const internal = this.#internalCalls(id);
    if (metrics === undefined || internal === 0) return;
    const calls = metrics.calls - before.calls;
    const left = Math.max(0, calls - internal);
    metrics.calls = before.calls + left;
    metrics.micros = before.micros + ((metrics.micros - before.micros) * left) / calls;
  }

  #sumErrors(): Map<string, number> {
    const sum = new Map(this.#errors);
    for (const { engine } of this.#ports) {
      const { buffer } = engine.memory;
      if (new BigUint64Array(buffer, STATS + STAT_ERRORS, 1)[0] === 0n) continue;
      new BigUint64Array(buffer, STATS + STAT_ERRORS_BY_TEXT, REPLY_TEXTS.length).forEach((n, i) => {
        if (n !== 0n) count(sum, errorCode((REPLY_TEXTS[i] as string).slice(1)), Number(n));
      });
    }
    return sum;
  }
}

/** Whether a shard has counted a call or a failure. Most commands are never used. */
function isUsed(ports: readonly ShardPort[], id: number): boolean {
  const start = (STATS + STAT_CALLS + id * STAT_CALLS_ENTRY) >> 2;
  for (const { engine } of ports) {
    const { unsigned } = engine.low;
    for (let at = start; at < start + (STAT_CALLS_ENTRY >> 2); at++) if (unsigned[at] !== 0) return true;
  }
  return false;
}

function addEngine(sum: MetricsByName, name: string, id: number, { memory: { buffer } }: Engine): void {
  const counts = new BigUint64Array(buffer, STATS + STAT_CALLS + id * STAT_CALLS_ENTRY, 3);
  const rejected = Number(counts[2]);
  const calls = Number(counts[0]) - rejected;
  // A locked shard counts failures, but the acceptor counts the calls.
  if (counts[0] === 0n && counts[1] === 0n) return;
  const at = STATS + STAT_SAMPLES + id * STAT_SAMPLE_ENTRY;
  const [samples = 0, micros = 0] = new Float64Array(buffer, at, 2);
  const buckets = new Uint32Array(buffer, at + 16, STAT_SAMPLE_BUCKETS);
  const metrics = sum.get(name) ?? none();
  sum.set(name, metrics);
  metrics.calls += calls;
  metrics.failed += Number(counts[1]) - rejected;
  metrics.rejected += rejected;
  metrics.timed += samples;
  metrics.timedMicros += micros;
  if (samples > 0) metrics.micros += (micros / samples) * calls;
  for (const [i, n] of buckets.entries()) metrics.histogram[i] = (metrics.histogram[i] as number) + n;
}

function subtract(metrics: CommandMetrics | undefined, before: CommandMetrics): void {
  if (metrics === undefined) return;
  metrics.calls -= before.calls;
  // Both are estimates from samples that may have changed since.
  metrics.micros = metrics.calls === 0 ? 0 : Math.max(0, metrics.micros - before.micros);
  metrics.timed -= before.timed;
  metrics.timedMicros -= before.timedMicros;
  metrics.failed -= before.failed;
  metrics.rejected -= before.rejected;
  addHistogram(metrics, before.histogram, -1);
}

function addHistogram(metrics: CommandMetrics | undefined, histogram: readonly number[], times: number): void {
  if (metrics === undefined) return;
  for (const [i, n] of histogram.entries()) metrics.histogram[i] = (metrics.histogram[i] as number) + n * times;
}

function count(map: Map<string, number>, key: string, n: number): void {
  map.set(key, (map.get(key) ?? 0) + n);
}

/** Whether an error means that the command was temporarily refused. It then counts as rejected, not as a call. */
export function isRefusal(error: string): boolean {
  return /^(?:CLUSTERDOWN|CROSSSLOT|LOADING|MISCONF|OOM|TRYAGAIN) /.test(error);
}

/** Returns the first word of an error, such as `WRONGTYPE`, if it can be part of an INFO field's name. */
function errorCode(text: string): string {
  return /^[!-~]{1,31}(?= )/.exec(text)?.[0].replace(/[#:]/g, '_') ?? 'ERR';
}
