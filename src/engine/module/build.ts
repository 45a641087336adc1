/** Builds a module value from its elements (layout/snapshot.ts), for snapshot/build.ts. */
import { EMPTY_SPAN, Span, spanData, spanLength } from "../base/span";
import { MODULE_FIELD_END, MODULE_UNFINISHED } from "../layout/modules";
import { allocateWork, free } from "../memory/heap";
import { insertRecord } from "../tree/change";
import { moduleOf, setModule, TreeValue } from "../tree/header";
import { RECORD_INLINE_MAX } from "../tree/record";
import { Conversion, CONVERSION_STATE_BYTES } from "./conversion";
import { abandonWork, convertedModule, convertField, isKnownModule, isValidRecord } from "./hooks";
import { isOwnId, moduleOfRedisId, versionOfId } from "./names";
import { recordsOf } from "./value";

/** Followed in memory by a Conversion. */
@unmanaged
export class ModuleBuilder {
  /** The value's id; 0 before the first element. */
  id: u64;
}

@inline
function conversionOf(builder: ModuleBuilder): Conversion {
  return changetype<Conversion>(changetype<usize>(builder) + offsetof<ModuleBuilder>());
}

/** Null if out of memory. */
export function newModuleBuilder(): ModuleBuilder | null {
  const size = <u32>(offsetof<ModuleBuilder>() + offsetof<Conversion>()) + CONVERSION_STATE_BYTES;
  const block = allocateWork(size);
  if (block != 0) memory.fill(block, 0, size);
  return changetype<ModuleBuilder | null>(block);
}

export function freeModuleBuilder(builder: ModuleBuilder): void {
  abandonWork(conversionOf(builder));
  free(changetype<usize>(builder));
}

/** The tag that a saved value with this id gets; 0 if it cannot be loaded. */
export function moduleOfId(id: u64): u32 {
  const version = versionOfId(id);
  if (!isOwnId(id)) return convertedModule(moduleOfRedisId(id), version);
  return isKnownModule(version & ~MODULE_UNFINISHED) ? version : 0;
}

/** Whether `addToModule` must get the last element again. */
@inline
export function repeatsElement(builder: ModuleBuilder): bool {
  return conversionOf(builder).repeats;
}

/** Whether the next element is a new field in Redis's encoding. Its string may be copied, even if it is a blob. */
@inline
export function convertsNext(builder: ModuleBuilder): bool {
  return builder.id != 0 && !isOwnId(builder.id) && !repeatsElement(builder);
}

/** Returns false if the element is invalid, or if a change of the tree has failed. */
export function addToModule(builder: ModuleBuilder, draft: TreeValue, name: Span, value: Span): bool {
  if (builder.id == 0) return beginModule(builder, draft, load<u64>(spanData(name)));
  const field = spanData(name);
  if (!isOwnId(builder.id)) return convert(builder, draft, load<u8>(field, 8), load<u64>(field), value);
  const records = recordsOf(draft);
  const conversion = conversionOf(builder);
  if (spanLength(name) > RECORD_INLINE_MAX) return false;
  if (!conversion.repeats && !insertRecord(records, records.count, name, value)) return false;
  conversion.records = records;
  conversion.bytes = value;
  return isValidRecord(moduleOf(draft) & ~MODULE_UNFINISHED, conversion);
}

/** The draft may have the earlier records of a value that is moving. */
function beginModule(builder: ModuleBuilder, draft: TreeValue, id: u64): bool {
  const module = moduleOfId(id);
  const continues = isOwnId(id) && moduleOf(draft) == (module | MODULE_UNFINISHED);
  if (module == 0 || (recordsOf(draft).count != 0 && !continues)) return false;
  builder.id = id;
  setModule(draft, module | MODULE_UNFINISHED);
  return true;
}

function convert(builder: ModuleBuilder, draft: TreeValue, kind: u32, number: u64, bytes: Span): bool {
  const conversion = conversionOf(builder);
  conversion.kind = kind;
  conversion.number = number;
  conversion.bytes = bytes;
  conversion.version = versionOfId(builder.id);
  conversion.records = recordsOf(draft);
  conversion.repeats = false;
  const isValid = convertField(moduleOf(draft) & ~MODULE_UNFINISHED, conversion);
  if (!conversion.repeats) conversion.index++;
  return isValid;
}

/** Call after the last element. Returns false if the value may not end here. */
export function endModule(builder: ModuleBuilder, draft: TreeValue): bool {
  if (builder.id == 0) return false;
  if (!isOwnId(builder.id) && !convert(builder, draft, MODULE_FIELD_END, 0, EMPTY_SPAN)) return false;
  setModule(draft, moduleOfId(builder.id));
  return recordsOf(draft).count != 0;
}
