/**
 * How much a JSON command does in all, at once and in a step, in units of about 2.5 ns. Only the first affects its
 * result. Both copies (mode.ts) share this file. Only an engine with assertions obeys the setters, which are for tests.
 */
import { JSON_WORK_MAX } from "../../layout/json";

const AT_ONCE: u32 = 400_000;
const PER_STEP: u32 = 100_000;

let inAll: u32 = JSON_WORK_MAX;
let atOnce: u32 = AT_ONCE;
let perStep: u32 = PER_STEP;

export function setJsonWorkMax(units: u32): void {
  inAll = units;
}

export function setJsonSlices(unitsAtOnce: u32, unitsPerStep: u32): void {
  atOnce = unitsAtOnce;
  perStep = unitsPerStep;
}

@inline
export function workMax(): u32 {
  return ASC_NO_ASSERT ? JSON_WORK_MAX : inAll;
}

@inline
export function workAtOnce(): u32 {
  return ASC_NO_ASSERT ? AT_ONCE : atOnce;
}

@inline
export function workPerStep(): u32 {
  return ASC_NO_ASSERT ? PER_STEP : perStep;
}

/** The bytes that a loop scans or copies between two chances to pause. */
@inline
export function pieceBytes(): u32 {
  return workPerStep() / 4 + 16;
}
