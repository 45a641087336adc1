/**
 * Converts a value of Redis's type ReJSON-RL (module/hooks.ts). Its first field has the whole document: as text in
 * versions 2 and 3, and as CBOR in version 4, from Redis 8.8 on. Version 2 goes on with the name of a search index.
 */
import { OUT_OF_MEMORY } from "../../../generated/texts";
import { MODULE_FIELD_END, MODULE_FIELD_STRING } from "../../../layout/modules";
import { Conversion } from "../../../module/conversion";
import { setTreeFailed } from "../../../tree/change";
import { storeDocument } from "../document/pack";
import { useRecords } from "../document/records";
import { parseJson } from "../text/parse";
import { beginWork, contentOf, endWork, failure, hasFailed, output } from "../work";
import { renderCbor } from "./cbor";

const WITH_INDEX: u32 = 2;
const AS_CBOR: u32 = 4;

export function isConvertedJson(version: u32): bool {
  return version >= WITH_INDEX && version <= AS_CBOR;
}

export function convertJsonField(conversion: Conversion): bool {
  if (conversion.index != 0) return conversion.kind == MODULE_FIELD_END || conversion.version == WITH_INDEX;
  if (conversion.kind != MODULE_FIELD_STRING) return false;
  beginWork();
  if (conversion.version == AS_CBOR) renderCbor(conversion.bytes);
  const text = parseJson(conversion.version == AS_CBOR ? contentOf(output()) : conversion.bytes);
  useRecords(conversion.records);
  if (!hasFailed()) storeDocument(text);
  endWork();
  if (failure == OUT_OF_MEMORY) setTreeFailed(true);
  return !hasFailed();
}
