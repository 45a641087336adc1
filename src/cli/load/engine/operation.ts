/** The table of the workload's operations: weighted selection, and the program that writes each request. */
import { allocateZeroed, random64 } from "./base";
import {
  OPERATION_THRESHOLD, OPERATION_BODILESS, OPERATION_KIND, OPERATION_LENGTH, OPERATION_LENGTH_2, OPERATION_PROGRAM,
  OPERATION_PROGRAM_2, OPERATION_MAX_BYTES, OPERATION_SCAN, OPERATION_SIZE, OPERATIONS_MAX,
} from "./layout";

let table: usize = 0;
let drawn: u32 = 0;

/** Returns the table for the host to fill. Only the first `count` entries are drawn; the preload's write follows. */
export function initOperations(count: u32): usize {
  table = allocateZeroed(OPERATIONS_MAX * OPERATION_SIZE);
  drawn = count;
  return table;
}

@inline
function at(operation: u32): usize {
  return table + <usize>(operation * OPERATION_SIZE);
}

export function drawOperation(): u32 {
  if (drawn == 1) return 0;
  const word = <u32>(random64() >> 32);
  let operation: u32 = 0;
  while (operation < drawn - 1 && word >= load<u32>(at(operation), OPERATION_THRESHOLD)) operation++;
  return operation;
}

@inline
export function kindOf(operation: u32): u32 {
  return load<u32>(at(operation), OPERATION_KIND);
}

@inline
export function programOf(operation: u32, second: bool): usize {
  return second ? load<u32>(at(operation), OPERATION_PROGRAM_2) : load<u32>(at(operation), OPERATION_PROGRAM);
}

@inline
export function lengthOf(operation: u32, second: bool): u32 {
  return second ? load<u32>(at(operation), OPERATION_LENGTH_2) : load<u32>(at(operation), OPERATION_LENGTH);
}

@inline
export function maxBytesOf(operation: u32): u32 {
  return load<u32>(at(operation), OPERATION_MAX_BYTES);
}

@inline
export function scanOf(operation: u32): u32 {
  return load<u32>(at(operation), OPERATION_SCAN);
}

@inline
export function isBodiless(operation: u32): bool {
  return load<u32>(at(operation), OPERATION_BODILESS) != 0;
}
