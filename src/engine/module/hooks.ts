/**
 * What a module contributes to loading its values from files, payloads and other groups. The input may be corrupt, and
 * the module's commands must be safe on all that these functions accept. None may reply or call `makeSpace`.
 */
import { MODULE_BLOOM, MODULE_JSON } from "../layout/modules";
import { isValidBloomRecord } from "../type/bloom/check";
import { convertBloomField, REDIS_BLOOM_VERSION } from "../type/bloom/convert";
import { endJsonLoading, loadJsonPart } from "../type/json/hooks";
import { isConvertedJson } from "../type/json/load/convert";
import { Conversion } from "./conversion";

/** Whether this build has commands for values with this tag. */
export function isKnownModule(module: u32): bool {
  switch (module) {
    case MODULE_BLOOM: return true;
    case MODULE_JSON: return true;
    default: return false;
  }
}

/**
 * Checks the last of the `records`, which has just been appended with the tail `bytes`. The earlier ones have been
 * checked. It may stay the last.
 */
export function isValidRecord(module: u32, conversion: Conversion): bool {
  switch (module) {
    case MODULE_BLOOM: return isValidBloomRecord(conversion.records);
    case MODULE_JSON: return loadJsonPart(conversion, false);
    default: return false;
  }
}

/** The tag that a value in that version of Redis's encoding gets; 0 if it cannot be converted. */
export function convertedModule(moduleNumber: u32, version: u32): u32 {
  switch (moduleNumber) {
    case MODULE_BLOOM: return version == REDIS_BLOOM_VERSION ? MODULE_BLOOM : 0;
    case MODULE_JSON: return isConvertedJson(version) ? MODULE_JSON : 0;
    default: return 0;
  }
}

/**
 * Takes the next field of a value in Redis's encoding; the last is MODULE_FIELD_END. Returns false if it is invalid, or
 * if a change of the tree has failed. The records that it makes are not checked again.
 */
export function convertField(module: u32, conversion: Conversion): bool {
  switch (module) {
    case MODULE_BLOOM: return convertBloomField(conversion);
    case MODULE_JSON: return loadJsonPart(conversion, true);
    default: return false;
  }
}

/** Frees `work`, if a value is given up while its module repeats an element. Only JSON has any. */
export function abandonWork(conversion: Conversion): void {
  endJsonLoading(conversion);
}
