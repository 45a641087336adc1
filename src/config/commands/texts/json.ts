/** Constant replies of JSON commands. */
import { JSON_DEPTH_MAX, JSON_MATCHES_MAX, JSON_REPLY_MAX, JSON_SIZE_MAX } from '../../../engine/layout/json.js';
import { MIB } from '../../../engine/layout/memory.js';

const EXPECTED = '-WRONGTYPE wrong type of path value - expected';
const NO_PATH = '-ERR Path does not exist';

export const JSON_TEXTS = {
  /** Prefixes: an offset in the argument and CR LF follow. */
  JSON_INVALID: '-ERR invalid JSON at offset ',
  JSON_NUMBER_RANGE: '-ERR invalid JSON: number out of range at offset ',
  JSON_INVALID_PATH: '-ERR invalid JSON path at offset ',

  JSON_TOO_DEEP: `-ERR recursion limit exceeded: a JSON document may have ${JSON_DEPTH_MAX} levels\r\n`,
  JSON_TOO_LARGE: `-ERR too large: a JSON document may have ${JSON_SIZE_MAX / MIB} MiB, and a reply ${JSON_REPLY_MAX / MIB} MiB\r\n`,
  JSON_TOO_MANY_MATCHES: `-ERR the JSON path selects more than ${JSON_MATCHES_MAX} values\r\n`,
  JSON_TOO_MUCH_WORK: '-ERR the JSON command would take too long\r\n',
  JSON_PATH_TOO_COMPLEX: '-ERR the JSON path is too long or too deeply nested, or there are too many\r\n',
  JSON_UNSUPPORTED_PATTERN: '-ERR the regular expression is too large, or has syntax that is not supported\r\n',

  JSON_NO_KEY: "-ERR could not perform this operation on a key that doesn't exist\r\n",
  JSON_NOT_AT_ROOT: '-ERR new objects must be created at the root\r\n',
  JSON_NOT_STATIC: '-ERR wrong static path\r\n',
  JSON_INDEX_RANGE: '-ERR array index out of range\r\n',
  JSON_INDEX_BOUNDS: '-ERR index out of bounds\r\n',
  JSON_NO_PATH: `${NO_PATH}\r\n`,
  JSON_NO_ARRAY: `${NO_PATH} or not an array\r\n`,
  JSON_NO_OBJECT: `${NO_PATH} or not an object\r\n`,
  JSON_NO_STRING: `${NO_PATH} or not a string\r\n`,
  JSON_NO_BOOLEAN: `${NO_PATH} or not a bool\r\n`,
  JSON_NO_NUMBER: `${NO_PATH} or does not contains a number\r\n`,
  JSON_EXPECTED_ARRAY: `${EXPECTED} array\r\n`,
  JSON_EXPECTED_OBJECT: `${EXPECTED} object\r\n`,
  JSON_EXPECTED_STRING: `${EXPECTED} string\r\n`,
  JSON_BAD_NUMBER: '-ERR bad input number\r\n',
  JSON_OVERFLOW: '-ERR numeric overflow\r\n',
  JSON_NOT_A_NUMBER: '-ERR result is not a number\r\n',
  JSON_WRONG_ARITY_MSET: "-ERR wrong number of arguments for 'json.mset' command\r\n",

  JSON_TYPE_NULL: '$4\r\nnull\r\n',
  JSON_TYPE_BOOLEAN: '$7\r\nboolean\r\n',
  JSON_TYPE_INTEGER: '$7\r\ninteger\r\n',
  JSON_TYPE_NUMBER: '$6\r\nnumber\r\n',
  JSON_TYPE_STRING: '$6\r\nstring\r\n',
  JSON_TYPE_ARRAY: '$5\r\narray\r\n',
  JSON_TYPE_OBJECT: '$6\r\nobject\r\n',
  JSON_TRUE: '+true\r\n',
  JSON_FALSE: '+false\r\n',
  JSON_ARRAY_MARK: '+[\r\n',
  JSON_OBJECT_MARK: '+{\r\n',
} as const;
