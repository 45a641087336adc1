/** Module values (engine/module/value.ts) as TypeScript meets them: by the reply of TYPE, or in a DUMP payload. */
import { MODULE_JSON, MODULE_NAME_BYTES, MODULE_NAMES, MODULE_NUMBER_MASK } from '../../engine/layout/modules.js';
import { RDB_LENGTH_64, RDB_MODULE } from '../../engine/layout/rdb.js';

/** TYPE_MODULE in engine/keyspace/item.ts. */
export const MODULE_TYPE_ID = 7;

const NAMES: readonly string[] = Array.from({ length: MODULE_NAMES.length / MODULE_NAME_BYTES }, (_, i) =>
  MODULE_NAMES.slice(i * MODULE_NAME_BYTES, (i + 1) * MODULE_NAME_BYTES),
);
export const JSON_TYPE_NAME = NAMES[MODULE_JSON - 1] as string;
/** How a payload of this server's begins: all but the last byte of its id, which is the tag (engine/module/names.ts). */
const OWN_START: readonly number[] = [RDB_MODULE, RDB_LENGTH_64, 0xae, 0x29, 0xe0, 0xb2, 0x16, 0xab, 0x74];

export function isModuleType(name: string): boolean {
  return NAMES.includes(name);
}

/** The type of the module value in a payload that this server has written. */
export function moduleTypeOf(payload: Uint8Array): string {
  return NAMES[((payload[OWN_START.length] as number) & MODULE_NUMBER_MASK) - 1] as string;
}

/** Whether the payload has a module's value in Redis's encoding, which RESTORE converts to another. */
export function isRedisModuleValue(payload: Uint8Array): boolean {
  return payload[0] === RDB_MODULE && OWN_START.some((byte, i) => payload[i] !== byte);
}
