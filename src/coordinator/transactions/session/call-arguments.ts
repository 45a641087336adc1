/**
 * Writes the arguments of a script's calls into the frame at DIRECT_IN. Copying strings is the largest part of a call,
 * and scripts repeat them. So a key or a long value that is still in its place is not copied again.
 */
import { FRAME_HEADER } from '../../../engine/layout/batch.js';
import { DIRECT_IN } from '../../../engine/layout/memory.js';
import { CONTEXT_SAME_FIRST } from '../../../engine/layout/unit.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Argument } from './contract.js';
import { LOOPED_MAX, writeArgument } from './write-frame.js';

const FIRST = DIRECT_IN + FRAME_HEADER;
const NO_SHARD = -1;

export class CallArguments {
  /** The shard whose frame the next fields describe. */
  #shard = NO_SHARD;
  /** The first argument, and where it ends; 0 if there is none. */
  #first: Argument = '';
  #firstEnd = 0;
  /** The last long argument behind it, and where that begins and ends. */
  #long = '';
  #longAt = 0;
  #longEnd = 0;
  /** The CONTEXT_... flags that describe the last `write`. */
  context = 0;

  /** Call when anything else may write to the frame. */
  forget(): void {
    this.#shard = NO_SHARD;
    this.#first = '';
    this.#long = '';
  }

  /** There must be an argument. Returns where they end, or 0 if they are too long for one step; then call `forget`. */
  write(engine: Engine, shard: number, args: readonly Argument[], first: number): number {
    if (shard !== this.#shard) {
      this.#shard = shard;
      this.#firstEnd = 0;
      this.#longAt = 0;
    }
    const key = args[first] as Argument;
    this.context = CONTEXT_SAME_FIRST;
    if (this.#firstEnd === 0 || key !== this.#first) {
      this.context = 0;
      this.#firstEnd = writeArgument(engine, FIRST, key);
      this.#first = key;
    }
    let at = this.#firstEnd;
    let hasLong = false;
    for (let i = first + 1; i < args.length && at !== 0; i++) {
      const arg = args[i] as Argument;
      if (typeof arg !== 'string' || arg.length <= LOOPED_MAX) {
        at = writeArgument(engine, at, arg);
        continue;
      }
      if (at !== this.#longAt || arg !== this.#long) {
        this.#long = arg;
        this.#longAt = at;
        this.#longEnd = writeArgument(engine, at, arg);
      }
      at = this.#longEnd;
      hasLong = true;
    }
    if (!hasLong && at > this.#longAt) this.#longAt = 0;
    return at;
  }
}
