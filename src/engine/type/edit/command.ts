/** Applies a list of edits to a collection as one write, for HTTP. It takes effect whole or not at all. */
import { lastInteger, readInteger } from "../../command/arguments";
import { firstArg, nextArg } from "../../command/context";
import { wrongType } from "../../command/errors";
import { findKey } from "../../command/key";
import { typeOf } from "../../keyspace/item";
import { expiryOrNone } from "../../keyspace/link";
import { EDIT_EXISTING, EDIT_REPLACING, EDIT_TYPE_JSON } from "../../layout/edits";
import { isDictType } from "../../value/any-version";
import { ok } from "../../wire/resp";
import { editJson } from "../json/dispatch";
import { startDictEdits } from "./dicts";
import { startTreeEdits } from "./trees";

/** `_edit key edits type mode expiry`; see layout/edits.ts. The expiry is Unix milliseconds, 0 for none, -1 to keep. */
export function editCommand(): void {
  const typeArg = nextArg(nextArg(firstArg));
  if (!readInteger(typeArg)) return;
  const type = <u32>lastInteger();
  if (!readInteger(nextArg(typeArg))) return;
  const mode = <u32>lastInteger();
  if (!readInteger(nextArg(nextArg(typeArg)))) return;
  const expiry = lastInteger();
  const item = findKey();
  // The caller saw the key. If it has expired or been evicted since, the edits are gone with it.
  if (item == 0 && mode == EDIT_EXISTING) return ok();
  if (type == EDIT_TYPE_JSON) return editJson(mode == EDIT_REPLACING, expiry);
  const base: usize = mode == EDIT_REPLACING ? 0 : item;
  if (base != 0 && typeOf(base) != type) return wrongType();
  const keyExpiry = expiry >= 0 ? expiry : item == 0 ? 0 : expiryOrNone(item);
  if (isDictType(type)) startDictEdits(type, base, keyExpiry, expiry > 0);
  else startTreeEdits(type, base, keyExpiry, expiry > 0);
}
