/**
 * Arrival times of the open loop. The rate is piecewise linear, and its integral is the number of requests due by a
 * given time. Arrivals are drawn on that cumulative scale, with gaps of 1 (constant) or exponential gaps (Poisson), and
 * mapped to times by inverting the integral.
 */
import { allocate, randomUnit } from "./base";
import { PHASE_BEFORE, PHASE_FROM, PHASE_LENGTH, PHASE_SIZE, PHASE_START, PHASE_TO } from "./layout";

let phases: usize = 0;
let phaseCount: u32 = 0;
let phase: u32 = 0;
let poisson: bool = false;
/** The next arrival, on the cumulative scale. */
let arrival: f64 = 0;
/** Its time in microseconds; infinite when the schedule is over. */
export let nextArrival: f64 = Infinity;

/** Returns the address where the host must store the phases. */
export function initSchedule(count: u32, isPoisson: bool, first: f64): usize {
  phases = allocate(count * PHASE_SIZE);
  phaseCount = count;
  poisson = isPoisson;
  phase = 0;
  arrival = first;
  nextArrival = Infinity;
  return phases;
}

/** Call after the phases are stored. */
export function startSchedule(): void {
  if (poisson) arrival = exponential();
  nextArrival = timeOf(arrival);
}

export function endSchedule(): void {
  nextArrival = Infinity;
}

export function advanceSchedule(): void {
  arrival += poisson ? exponential() : 1;
  nextArrival = timeOf(arrival);
}

@inline
function exponential(): f64 {
  return -Math.log(1 - randomUnit());
}

function at(number: u32): usize {
  return phases + <usize>(number * PHASE_SIZE);
}

/** The time by which `due` requests are due. `due` must not decrease between calls. */
function timeOf(due: f64): f64 {
  while (phase < phaseCount && due > dueAtEnd(at(phase))) phase++;
  if (phase == phaseCount) return Infinity;
  const p = at(phase);
  const from = load<f64>(p, PHASE_FROM);
  // Rounding may leave `due` just below the start of this phase.
  const rest = Math.max(due - load<f64>(p, PHASE_BEFORE), 0);
  const slope = (load<f64>(p, PHASE_TO) - from) / load<f64>(p, PHASE_LENGTH);
  // Solves from * t + slope * t^2 / 2 = rest, in the form that avoids cancellation.
  const root = Math.sqrt(Math.max(from * from + 2 * slope * rest, 0));
  return load<f64>(p, PHASE_START) + (rest == 0 ? 0 : (2 * rest) / (from + root));
}

function dueAtEnd(p: usize): f64 {
  return load<f64>(p, PHASE_BEFORE) + ((load<f64>(p, PHASE_FROM) + load<f64>(p, PHASE_TO)) / 2) * load<f64>(p, PHASE_LENGTH);
}

/** Number of requests due by `time`. */
export function dueUntil(time: f64): f64 {
  let due: f64 = 0;
  for (let i: u32 = 0; i < phaseCount; i++) {
    const p = at(i);
    const length = load<f64>(p, PHASE_LENGTH);
    const t = Math.min(Math.max(time - load<f64>(p, PHASE_START), 0), length);
    const from = load<f64>(p, PHASE_FROM);
    due += from * t + ((load<f64>(p, PHASE_TO) - from) / length) * t * t * 0.5;
  }
  return due;
}
