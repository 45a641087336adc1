/**
 * Samples commands for the hot-key table: on average one in `hotEvery`, at random so that no traffic pattern is missed.
 * `hotEvery` adapts to give about a thousand samples per second. That bounds the cost, and light traffic is counted
 * exactly.
 */
import { isExternal, now } from "../command/context";
import { FRAME_SIZE } from "../layout/batch";
import { ownerOf, thisShard } from "../cross-shard/remote";
import { state } from "../state";
import { firstKey, isKeyWritten, keyArgument, keyHash, nextKey } from "../wire/keys";
import { countAccess, decay } from "./table";

/** The sampling rate halves at this many samples in a period, and doubles below a quarter of it. */
const SAMPLES_MAX: u32 = 1024;
const PERIOD_MS: i64 = 1000;
const EVERY_MAX: u32 = 1 << 20;
/** Maximum keys counted per command. */
const KEYS_MAX: u32 = 16;

/** Samples among `frames` executed frames, starting with number `hotNext` (counted from 1). */
export function sampleFrames(frame: usize, frames: u32): void {
  const s = state();
  decay(now);
  for (; s.hotNext <= frames; frame += load<u32>(frame, FRAME_SIZE)) {
    for (; s.hotNext > 1; s.hotNext--, frames--) frame += load<u32>(frame, FRAME_SIZE);
    countKeys(frame);
    frames--;
    s.hotNext = nextInterval();
  }
  s.hotNext -= frames;
}

function nextInterval(): u32 {
  const s = state();
  s.hotSamples++;
  if (s.hotSamples >= SAMPLES_MAX) beginPeriod(min(s.hotEvery << 1, EVERY_MAX));
  else if (now - s.hotPaced >= PERIOD_MS || now < s.hotPaced) {
    beginPeriod(s.hotSamples < SAMPLES_MAX / 4 ? max<u32>(s.hotEvery >> 1, 1) : s.hotEvery);
  }
  return s.hotEvery == 1 ? 1 : 1 + draw() % (2 * s.hotEvery - 1);
}

/** Begins a period. */
function beginPeriod(every: u32): void {
  const s = state();
  s.hotEvery = every;
  s.hotSamples = 0;
  s.hotPaced = now;
}

/** Marsaglia's xorshift32. A separate generator, so that sampling does not affect other random choices. */
export function draw(): u32 {
  const s = state();
  let x = s.hotRandom;
  x ^= x << 13;
  x ^= x >> 17;
  x ^= x << 5;
  s.hotRandom = x;
  return x;
}

function countKeys(frame: usize): void {
  const weight = <f64>state().hotEvery;
  let left = KEYS_MAX;
  for (let key = firstKey(frame); key != 0 && left != 0; key = nextKey(frame, key), left--) {
    const name = keyArgument(key);
    // The frame has run, so an external key may already be freed.
    if (isExternal(name) || ownerOf(name) != thisShard()) continue;
    countAccess(name, keyHash(frame, key), weight, isKeyWritten(frame, key));
  }
}
