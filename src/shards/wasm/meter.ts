/**
 * Calls the engine's `execute` (engine/command/execute.ts) and times it, on the thread that owns the shard. Reading the
 * clock costs as much as a short command, so single commands are timed only in sampled calls or if the slow log needs
 * it.
 */
import { performance } from 'node:perf_hooks';
import {
  BATCH_CONNECTION,
  BATCH_FLAGS,
  BATCH_FRAMES,
  BATCH_HEADER,
  BATCH_LOGGED,
  BATCH_SIZE,
  FRAME_COMMAND,
} from '../../engine/layout/batch.js';
import { COMMAND_MAX } from '../../engine/layout/command.js';
import { STATS } from '../../engine/layout/memory.js';
import { STAT_BUSY, STAT_SAMPLE_BUCKETS, STAT_SAMPLE_ENTRY, STAT_SAMPLES } from '../../engine/layout/stats.js';
import type { Flag } from '../../rings/flag.js';
import { applyMicros } from '../../rings/shard-rings.js';
import type { Engine } from './engine.js';

/** One call in this many is sampled. */
const SAMPLE_EVERY = 128;
/** Number of commands timed in a sampled call. */
const SAMPLE_FRAMES = 8;
/** A call's first command is also timed if that command has not been timed for this long. */
const TIME_AGAIN_MS = 1;
/** With a slow log threshold below this many microseconds, every command is timed. */
const TIME_EACH_BELOW = 1000;
/** `currentFrame` after a call that ran no command: the batch waits, is a mark, or must be fetched first. */
const NO_FRAME = 0;

/** Reports a command that reached the slow log's threshold. `frame` is an address in the shard's memory. */
export type OnSlow = (frame: number, connection: number, micros: number) => void;

export class Meter {
  readonly #engine: Engine;
  readonly #threshold: () => number;
  readonly #onSlow: OnSlow;
  readonly #samples: Float64Array;
  readonly #busy: Float64Array;
  readonly #applyMicros: Flag;
  /** When each command was timed last. */
  readonly #timedAt = new Float64Array(COMMAND_MAX).fill(Number.NEGATIVE_INFINITY);
  #calls = 0;
  /** The last clock reading. */
  #lapStart = 0;

  /** `threshold` is in microseconds. A negative value disables slow command reports. */
  constructor(engine: Engine, threshold: () => number, onSlow: OnSlow) {
    this.#engine = engine;
    this.#threshold = threshold;
    this.#onSlow = onSlow;
    this.#samples = new Float64Array(engine.memory.buffer, STATS + STAT_SAMPLES, (COMMAND_MAX * STAT_SAMPLE_ENTRY) / 8);
    this.#busy = new Float64Array(engine.memory.buffer, STATS + STAT_BUSY, 1);
    this.#applyMicros = applyMicros(engine.low.words);
  }

  /** See `EngineExports.execute`. */
  execute(batches: number, end: number, area: number, areaEnd: number, nowMs: number): number {
    const isLogged = ((this.#engine.low.bytes[batches + BATCH_FLAGS] as number) & BATCH_LOGGED) !== 0;
    const before = this.#busy[0] as number;
    this.#lapStart = performance.now();
    const threshold = this.#threshold();
    let frames = threshold >= 0 && threshold < TIME_EACH_BELOW ? Number.POSITIVE_INFINITY : 0;
    if (++this.#calls % SAMPLE_EVERY === 0) frames = Math.max(frames, SAMPLE_FRAMES);
    else if (frames === 0 && this.#isDue(batches)) frames = 1;
    const written =
      frames === 0
        ? this.#executeAll(batches, end, area, areaEnd, nowMs, threshold)
        : this.#executeEach(batches, end, area, areaEnd, nowMs, threshold, frames);
    if (isLogged) this.countApplying((this.#busy[0] as number) - before);
    return written;
  }

  /** How long commands have run on this shard, on any thread. */
  get busyMicros(): number {
    return this.#busy[0] as number;
  }

  /** Counts time that a replay of the log would take again. */
  countApplying(micros: number): void {
    this.#applyMicros.add(Math.round(micros));
  }

  /** Whether the first command has not been timed recently. This gives rare commands samples too. */
  #isDue(batches: number): boolean {
    const timedAt = this.#timedAt[this.#engine.low.halves[(batches + BATCH_HEADER + FRAME_COMMAND) >> 1] as number];
    return timedAt !== undefined && this.#lapStart - timedAt >= TIME_AGAIN_MS;
  }

  /** Reads the clock and returns the microseconds since the previous reading. */
  #lap(): number {
    const before = this.#lapStart;
    this.#lapStart = performance.now();
    return (this.#lapStart - before) * 1000;
  }

  #executeAll(batches: number, end: number, area: number, areaEnd: number, nowMs: number, threshold: number): number {
    const { exports } = this.#engine;
    const { halves, unsigned } = this.#engine.low;
    const written = exports.execute(batches, end, area, areaEnd, nowMs);
    const micros = this.#lap();
    this.#busy[0] = (this.#busy[0] as number) + micros;
    if (threshold < 0 || micros < threshold) return written;
    const consumed = exports.consumed() >>> 0;
    const frame = exports.currentFrame() >>> 0;
    // A slow call can be attributed to a command only if it ran just that one.
    const isOnly =
      halves[(batches + BATCH_FRAMES) >> 1] === 1 &&
      consumed <= batches + (unsigned[(batches + BATCH_SIZE) >> 2] as number);
    if (frame !== NO_FRAME && isOnly) {
      const connection = unsigned[(batches + BATCH_CONNECTION) >> 2] as number;
      this.#onSlow(frame, connection, micros);
    }
    return written;
  }

  /** Times up to `frames` frames singly, then runs the rest. Like the engine, stops early if the area is full. */
  #executeEach(
    batches: number,
    end: number,
    area: number,
    areaEnd: number,
    nowMs: number,
    threshold: number,
    frames: number,
  ): number {
    const { exports } = this.#engine;
    const { unsigned } = this.#engine.low;
    exports.setSingle(1);
    let written = 0;
    let at = batches;
    do {
      const batch = at;
      const more = exports.execute(at, end, area + written, areaEnd, nowMs);
      const micros = this.#lap();
      at = exports.consumed() >>> 0;
      if (more === 0 && at === batch) break;
      written += more;
      const frame = exports.currentFrame() >>> 0;
      if (frame === NO_FRAME) continue;
      this.#note(frame, micros);
      if (threshold >= 0 && micros >= threshold) {
        this.#onSlow(frame, unsigned[(batch + BATCH_CONNECTION) >> 2] as number, micros);
      }
      this.#lapStart = performance.now();
    } while (at < end && --frames > 0);
    exports.setSingle(0);
    if (at >= end || frames > 0) return written;
    return written + this.#executeAll(at, end, area + written, areaEnd, nowMs, threshold);
  }

  #note(frame: number, micros: number): void {
    this.#busy[0] = (this.#busy[0] as number) + micros;
    const command = this.#engine.wordAt(frame + FRAME_COMMAND) & 0xffff;
    this.#timedAt[command] = this.#lapStart;
    const entry = (command * STAT_SAMPLE_ENTRY) >> 3;
    this.#samples[entry] = (this.#samples[entry] as number) + 1;
    this.#samples[entry + 1] = (this.#samples[entry + 1] as number) + micros;
    const bucket = micros < 1 ? 0 : Math.min(Math.ceil(Math.log2(micros)) + 1, STAT_SAMPLE_BUCKETS - 1);
    const at = ((STATS + STAT_SAMPLES + command * STAT_SAMPLE_ENTRY + 16) >> 2) + bucket;
    this.#engine.low.unsigned[at] = (this.#engine.low.unsigned[at] as number) + 1;
  }
}
