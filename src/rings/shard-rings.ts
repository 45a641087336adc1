/** Accessors for the rings and control words in a shard's memory (engine/layout/control.ts). */
import {
  APPLY_MICROS,
  COMMITS_DONE,
  COMMITS_HEAD,
  COMMITS_TAIL,
  NEXT_EXPIRY,
  NOTE_CLASSES,
  ORDER,
  REPLIES_HEAD,
  REPLIES_TAIL,
  REQUESTS_HEAD,
  REQUESTS_TAIL,
  RINGS,
  SLEEPING,
  SLOW_THRESHOLD,
  SPACE_WANTED,
} from '../engine/layout/control.js';
import {
  COMMITS,
  COMMITS_SIZE,
  CONTROL,
  REPLIES,
  REPLIES_SIZE,
  REQUESTS,
  REQUESTS_SIZE,
} from '../engine/layout/memory.js';
import { Flag } from './flag.js';
import type { RingMemory } from './ring.js';

export function requestRing(words: Int32Array): RingMemory {
  return {
    words,
    head: CONTROL + REQUESTS_HEAD,
    tail: CONTROL + REQUESTS_TAIL,
    data: REQUESTS,
    capacity: REQUESTS_SIZE,
  };
}

export function replyRing(words: Int32Array): RingMemory {
  return { words, head: CONTROL + REPLIES_HEAD, tail: CONTROL + REPLIES_TAIL, data: REPLIES, capacity: REPLIES_SIZE };
}

export function commitRing(words: Int32Array): RingMemory {
  return {
    words,
    head: CONTROL + COMMITS_HEAD,
    tail: CONTROL + COMMITS_TAIL,
    data: COMMITS,
    capacity: COMMITS_SIZE,
    wrapsEarly: true,
  };
}

/** Byte offset of the doorbell of the thread whose memory this is. */
export const DOORBELL = CONTROL + SLEEPING;

/** Position in the commit ring up to which every batch has finished. */
export function commitsDone(words: Int32Array): Flag {
  return new Flag(words, CONTROL + COMMITS_DONE);
}

/** Microseconds spent applying log entries. The applying thread adds to the sum, and the consensus thread takes it. */
export function applyMicros(words: Int32Array): Flag {
  return new Flag(words, CONTROL + APPLY_MICROS);
}

export function orderFlag(words: Int32Array): Flag {
  return new Flag(words, CONTROL + ORDER);
}

export function roomWantedFlag(words: Int32Array): Flag {
  return new Flag(words, CONTROL + SPACE_WANTED);
}

export function noteClasses(words: Int32Array): Flag {
  return new Flag(words, CONTROL + NOTE_CLASSES);
}

export function slowThreshold(words: Int32Array): Flag {
  return new Flag(words, CONTROL + SLOW_THRESHOLD);
}

/** How often the shard's thread has woken the acceptor. */
export function ringCount(words: Int32Array): Flag {
  return new Flag(words, CONTROL + RINGS);
}

/** One element, which the shard's thread writes and the consensus thread reads. */
export function nextExpiry({ buffer }: Int32Array): Float64Array {
  return new Float64Array(buffer, CONTROL + NEXT_EXPIRY, 1);
}
