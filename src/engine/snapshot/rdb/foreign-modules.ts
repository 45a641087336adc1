/** Looks ahead at what other servers' modules have saved. The read position stays; check `isStopped` afterwards. */
import { span } from "../../base/span";
import { CODEC_VALUE, REFUSED_DOCUMENT, REFUSED_VALKEY_BLOOM } from "../../layout/codec";
import {
  MODULE_FIELD_END, MODULE_FIELD_SIGNED, MODULE_FIELD_STRING, MODULE_FIELD_UNSIGNED, MODULE_JSON,
} from "../../layout/modules";
import { moduleOfId } from "../../module/build";
import { isOwnId, isValkeyBloomId, versionOfId } from "../../module/names";
import { isBeyondLimits } from "../../type/json/load/convert";
import {
  isStopped, lastStringData, lastStringLength, readPlainLength, readPosition, readString, rewindTo,
} from "./read";

/** Why a sound value cannot be loaded (REFUSED_...), or 0. */
export function peekRefusal(): u32 {
  const start = readPosition();
  const id = readPlainLength();
  const isTooLarge = !isOwnId(id) && moduleOfId(id) == MODULE_JSON && readPlainLength() == MODULE_FIELD_STRING
    && readString(CODEC_VALUE) && isBeyondLimits(span(lastStringData(), lastStringLength()), versionOfId(id));
  rewindTo(start);
  return isTooLarge ? REFUSED_DOCUMENT : isValkeyBloomId(id) ? REFUSED_VALKEY_BLOOM : 0;
}

/** Whether a module's own record has nothing but counts of 0, like that of a search module without indexes. */
export function isEmptyModuleRecord(): bool {
  const start = readPosition();
  // The module's id, and a field that tells when the record is loaded.
  for (let i = 0; i < 3; i++) readPlainLength();
  let kind = readPlainLength();
  while ((kind == MODULE_FIELD_UNSIGNED || kind == MODULE_FIELD_SIGNED) && readPlainLength() == 0 && !isStopped()) {
    kind = readPlainLength();
  }
  rewindTo(start);
  return kind == MODULE_FIELD_END;
}
