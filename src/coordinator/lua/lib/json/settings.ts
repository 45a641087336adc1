/** What cjson's encoder and decoder share: the settings, and the marks for null and for arrays. */
import { LuaUserdata } from '../../runtime/values.js';

export const JSON_NULL = new LuaUserdata();
/** A table whose metatable has this field is encoded as an array, even if it is empty. */
export const ARRAY_MARK = '__is_cjson_array';

export interface Switches {
  sparseAsObject: boolean;
  encodeInvalidNumbers: boolean | 'null';
  decodeInvalidNumbers: boolean;
  markArrays: boolean;
  /** Has no effect. */
  keepBuffer: boolean;
}

export interface Limits {
  /** An array is sparse if its length exceeds both `sparseSafe` and this many times its elements. 0: never. */
  sparseRatio: number;
  sparseSafe: number;
  encodeDepth: number;
  decodeDepth: number;
  precision: number;
}

export type Settings = Readonly<Switches & Limits>;

export const DEFAULT_SETTINGS: Settings = {
  sparseAsObject: false,
  encodeInvalidNumbers: false,
  decodeInvalidNumbers: true,
  markArrays: false,
  keepBuffer: true,
  sparseRatio: 2,
  sparseSafe: 10,
  encodeDepth: 1000,
  decodeDepth: 1000,
  precision: 14,
};
