/** What a module gets when it turns a value in Redis's encoding into its records, or checks one (hooks.ts). */
import { Span } from "../base/span";
import { Tree } from "../tree/header";

export const CONVERSION_STATE_BYTES: u32 = 64;

@unmanaged
export class Conversion {
  /** The field: MODULE_FIELD_..., and the bits of its number or else its string. */
  number: u64;
  bytes: Span;
  kind: u32;
  /** The number of earlier fields. */
  index: u32;
  /** The version of Redis's encoding. */
  version: u32;
  records: Tree;
  /** A block that the module keeps while it `repeats`, or 0. See `abandonWork`. */
  work: usize;
  /** Set by the module to get the same field again in the next step, so that a long string stalls nobody. */
  repeats: bool;
}

/** CONVERSION_STATE_BYTES for the module's own use. They start as zeros. */
@inline
export function stateOfConversion<T>(conversion: Conversion): T {
  return changetype<T>(changetype<usize>(conversion) + offsetof<Conversion>());
}
