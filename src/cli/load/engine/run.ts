/** Run-wide state: the time of the host's last call, settings, and the measured period. */
import { OPERATIONS_MAX } from "./layout";

/** Microseconds since the run began. */
export let now: f64 = 0;
export function setNow(time: f64): void {
  now = time;
}

export let protocol: u32 = 0;
export let pipeline: u32 = 1;
export let isOpenLoop: bool = false;
export let isClustered: bool = false;
export let isVerified: bool = false;
export let allowsMisses: bool = false;
export let timeout: f64 = 0;
/** Index of the operation that the preload uses. */
export let preloadOperation: u32 = OPERATIONS_MAX;

export function initRun(
  ofProtocol: u32, pipelineDepth: u32, openLoop: bool, clustered: bool, verified: bool, misses: bool,
  timeoutMicros: f64, preload: u32,
): void {
  protocol = ofProtocol;
  pipeline = pipelineDepth;
  isOpenLoop = openLoop;
  isClustered = clustered;
  isVerified = verified;
  allowsMisses = misses;
  timeout = timeoutMicros;
  preloadOperation = preload;
}

export let measureFrom: f64 = Infinity;
export let measureTo: f64 = Infinity;
/** How many more measured requests may start. */
export let requestsLeft: f64 = 0;
/** No new requests start. */
export let isStopped: bool = true;

export function measure(from: f64, to: f64, requests: f64): void {
  measureFrom = from;
  measureTo = to;
  requestsLeft = requests;
  isStopped = false;
}

export function stop(): void {
  isStopped = true;
}

@inline
export function isMeasured(time: f64): bool {
  return time >= measureFrom && time < measureTo;
}

export function takeRequests(count: u32): void {
  requestsLeft -= count;
}

export function refundRequests(count: u32): void {
  requestsLeft += count;
}

/** Host callback for a failed request. `kind` is a FAIL_... code; `text` is the server's reply or the key. */
@external("env", "failed")
export declare function reportFailure(connection: u32, kind: u32, operation: u32, text: usize, length: u32): void;
