/**
 * Reads a module's value (value-reader.ts): its id, and fields up to MODULE_FIELD_END, each after its kind. A value
 * that was saved here has two strings for each record (module-writer.ts).
 */
import {
  MODULE_FIELD_DOUBLE, MODULE_FIELD_END, MODULE_FIELD_FLOAT, MODULE_FIELD_SIGNED, MODULE_FIELD_STRING,
  MODULE_FIELD_UNSIGNED,
} from "../../layout/modules";
import { moduleOfId } from "../../module/build";
import { isOwnId } from "../../module/names";
import {
  expectValid, flagCorrupt, isStopped, readBytes, readInt64, readPlainLength, readPosition, readStored, rewindTo,
} from "./read";
import { READ_ELEMENT, READ_END, storedName, storedValue, ValueReader } from "./reader";
import { digitsOf, setStored, StoredString } from "./stored-string";

/** `left` is 1 until the end has been read. */
@unmanaged
export class ModuleReader extends ValueReader {
  id: u64;
  hasGivenId: bool;
}

/** The tag of the value at the read position, which stays there; 0 if it cannot be loaded or the input has stopped. */
export function peekModule(): u32 {
  const start = readPosition();
  const id = readPlainLength();
  rewindTo(start);
  return isStopped() ? 0 : moduleOfId(id);
}

export function openModuleReader(reader: ModuleReader): void {
  reader.id = readPlainLength();
  reader.hasGivenId = false;
  reader.left = 1;
}

export function readInModule(reader: ModuleReader): u32 {
  const name = storedName(reader);
  const value = storedValue(reader);
  setStored(value, 0, 0);
  if (!reader.hasGivenId) {
    reader.hasGivenId = true;
    store<u64>(digitsOf(name), reader.id);
    setStored(name, digitsOf(name), 8);
    return READ_ELEMENT;
  }
  const kind = readPlainLength();
  if (isStopped()) return READ_END;
  if (kind == MODULE_FIELD_END) {
    reader.left = 0;
    return READ_END;
  }
  if (isOwnId(reader.id)) {
    expectValid(kind == MODULE_FIELD_STRING);
    if (!readStored(name)) return READ_END;
    const second = readPlainLength();
    if (isStopped()) return READ_END;
    expectValid(second == MODULE_FIELD_STRING);
    readStored(value);
  } else {
    store<u64>(digitsOf(name), readField(kind, value));
    store<u8>(digitsOf(name), <u8>kind, 8);
    setStored(name, digitsOf(name), 9);
  }
  return READ_ELEMENT;
}

/** Returns the bits of a number. */
function readField(kind: u64, value: StoredString): u64 {
  if (kind == MODULE_FIELD_SIGNED || kind == MODULE_FIELD_UNSIGNED) return readPlainLength();
  if (kind == MODULE_FIELD_DOUBLE) return readInt64();
  if (kind == MODULE_FIELD_FLOAT) {
    const from = readBytes(4);
    return from == 0 ? 0 : load<u32>(from);
  }
  if (kind == MODULE_FIELD_STRING) readStored(value);
  else flagCorrupt();
  return 0;
}
