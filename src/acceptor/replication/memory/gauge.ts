/** Estimates the value in a DUMP payload, with engine/serial/gauge.ts. */

import { TOO_MUCH } from '../../../config/commands/growth.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Steps } from '../../scheduling/slices.js';
import { copyInSteps } from '../frame-copy.js';

/** `engine` is the acceptor's. Returns bytes, or TOO_MUCH if that engine has no memory to find out. */
export function* gaugePayload(engine: Engine, payload: Uint8Array): Steps<number> {
  const { exports } = engine;
  const copy = exports.takeRoom(payload.length + 1) >>> 0;
  if (copy === 0) return TOO_MUCH;
  yield* copyInSteps(engine.bytes, copy, payload, 0, payload.length);
  const gauge = exports.beginGauge(copy, payload.length);
  while (gauge !== 0 && exports.stepGauge(gauge) !== 0) yield;
  const bytes = gauge === 0 ? TOO_MUCH : exports.endGauge(gauge);
  exports.giveRoom(copy);
  return bytes;
}
