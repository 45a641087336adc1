/** Loads the parts of a document (module/hooks.ts): short ones at once, and long ones in the stepped copy (mode.ts). */
import { isBlobSpan, spanLength } from "../../base/span";
import { loadSome } from "../../generated/json/steps/load";
import { TEXT_BYTE_COST } from "../../layout/json";
import { Conversion } from "../../module/conversion";
import { workPerStep } from "./budgets";
import { isValidJsonRecord } from "./load/check";
import { convertJsonField } from "./load/convert";
import { beginSlice, UNSLICED } from "./work";

export { endLoading as endJsonLoading } from "../../generated/json/steps/load";

/** `converts`: it is a field in Redis's encoding, and not a record. */
export function loadJsonPart(conversion: Conversion, converts: bool): bool {
  // Only a blob stays in its place between steps.
  const isLong = isBlobSpan(conversion.bytes) && spanLength(conversion.bytes) > workPerStep() / TEXT_BYTE_COST;
  if (isLong) return loadSome(conversion, converts);
  beginSlice(UNSLICED);
  return converts ? convertJsonField(conversion) : isValidJsonRecord(conversion.records);
}
