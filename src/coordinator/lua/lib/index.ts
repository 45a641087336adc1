/** The libraries that Redis gives to scripts, apart from the base and coroutine libraries and its own. */
import type { LuaTable } from '../runtime/table.js';
import { tableOf } from '../runtime/values.js';
import { openBit } from './bit.js';
import { libraryHost } from './host.js';
import { openJson } from './json/index.js';
import { openMath } from './math.js';
import { openMessagePack } from './msgpack/index.js';
import { openString } from './string/index.js';
import { openStruct } from './struct.js';
import { openTable } from './table.js';

type LibraryName = 'string' | 'table' | 'math' | 'os' | 'bit' | 'struct' | 'cjson' | 'cmsgpack';

/** Returns new, writable tables. */
export function openLibraries(): Record<LibraryName, LuaTable> {
  return {
    string: openString(),
    table: openTable(),
    math: openMath(),
    os: tableOf({ clock: () => libraryHost.clock() }),
    bit: openBit(),
    struct: openStruct(),
    cjson: openJson(),
    cmsgpack: openMessagePack(),
  };
}
