/** A line of `lru_crawler metadump`. Unlike others it ends without a carriage return, as memcached's does. */
import { writeSigned, writeUnsigned } from "../../base/decimal";
import { encodePercent } from "../../base/percent";
import { ahead } from "../../command/context";
import { typeOfValue } from "../../disk/stub";
import { keyLength, keyOf, TYPE_STRING } from "../../keyspace/item";
import { lastUseOf } from "../../keyspace/last-use";
import { expiryOrNone } from "../../keyspace/link";
import { ensureSpace, moveOut, out } from "../../wire/reply";
import { NO_EXPIRY } from "../string/value";
import { describeItem, word } from "./meta-debug";

/** memcached clients cannot request longer keys. */
const KEY_MAX: u32 = 250;
/** Maximum length of a line, excluding the key. */
const LINE_MAX: u32 = 256;

export function dumpItem(item: usize): void {
  const keyBytes = keyLength(item);
  if (typeOfValue(item) != TYPE_STRING || keyBytes > KEY_MAX || !ensureSpace(3 * keyBytes + LINE_MAX)) return;
  word(0x3d79656b, 4); // key=
  moveOut(encodePercent(out, keyOf(item), keyBytes));
  const expiry = expiryOrNone(item);
  word(0x3d70786520, 5); // exp=
  moveOut(writeSigned(out, expiry == NO_EXPIRY ? -1 : (expiry - ahead) / 1000));
  word(0x3d616c20, 4); // la=
  moveOut(writeUnsigned(out, lastUseOf(item) - <u32>(ahead / 1000)));
  describeItem(item);
  word(0x0a, 1);
}
