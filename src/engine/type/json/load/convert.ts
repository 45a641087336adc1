/**
 * Converts a value of Redis's type ReJSON-RL (module/hooks.ts). Its first field has the whole document: as text in
 * versions 2 and 3, and as CBOR in version 4, from Redis 8.8 on. Version 2 goes on with the name of a search index.
 */
import { Span, spanData, spanLength } from "../../../base/span";
import { OUT_OF_MEMORY } from "../../../generated/texts";
import { JSON_DEPTH_MAX, JSON_SIZE_MAX } from "../../../layout/json";
import { MODULE_FIELD_END, MODULE_FIELD_STRING } from "../../../layout/modules";
import { Conversion } from "../../../module/conversion";
import { setTreeFailed } from "../../../tree/change";
import { storeDocument } from "../document/pack";
import { useRecords } from "../document/records";
import { parseJson } from "../text/parse";
import { BACKSLASH, CLOSE_ARRAY, CLOSE_OBJECT, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from "../text/scan";
import { beginWork, contentOf, endWork, failure, hasFailed, output } from "../work";
import { isCborBeyondLimits, renderCbor } from "./cbor";

const WITH_INDEX: u32 = 2;
const AS_CBOR: u32 = 4;
const SPACE: u32 = 0x20;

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

/** Whether the document in a first field is too long or too deep. It allocates nothing, because the codec has no heap. */
export function isBeyondLimits(field: Span, version: u32): bool {
  if (version == AS_CBOR) return isCborBeyondLimits(field);
  let bytes = spanLength(field);
  let depth = 0;
  let isInString = false;
  for (let at = spanData(field), end = at + bytes; at < end; at++) {
    const byte: u32 = load<u8>(at);
    if (byte == QUOTE) isInString = !isInString;
    else if (isInString) at += <usize>(byte == BACKSLASH);
    else if (byte <= SPACE) bytes--;
    else if (byte == CLOSE_ARRAY || byte == CLOSE_OBJECT) depth--;
    else if ((byte == OPEN_ARRAY || byte == OPEN_OBJECT) && ++depth > <i32>JSON_DEPTH_MAX) return true;
  }
  return bytes > JSON_SIZE_MAX;
}
