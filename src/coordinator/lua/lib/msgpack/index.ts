/** The cmsgpack library: MessagePack without the binary and extension types. */
import { checkInteger, optInteger } from '../../runtime/arguments.js';
import type { LuaTable } from '../../runtime/table.js';
import { tableOf } from '../../runtime/values.js';
import { pack } from './pack.js';
import { unpack, unpackSome } from './unpack.js';

export function openMessagePack(): LuaTable {
  return tableOf({
    pack,
    unpack,
    unpack_one: (...args) => unpackSome(args, 1, optInteger(args, 2, 0)),
    unpack_limit: (...args) => unpackSome(args, checkInteger(args, 2), optInteger(args, 3, 0)),
    _NAME: 'cmsgpack',
    _VERSION: 'lua-cmsgpack 0.4.0',
  });
}
