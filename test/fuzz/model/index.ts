/** The reference model: the expected reply of every fuzzed command. */

import { BITFIELD } from './bitfield.js';
import { BITS } from './bits.js';
import { BLOOM } from './bloom.js';
import { CONDITIONS } from './conditions.js';
import { CONNECTION } from './connection.js';
import { COUNTERS } from './counters.js';
import { EXPIRY } from './expiry.js';
import { GEO } from './geo.js';
import { HASHES } from './hashes.js';
import { HYPERLOGLOG } from './hyperloglog.js';
import { JSON_RULES } from './json.js';
import { KEYSPACE } from './keyspace.js';
import { LCS } from './lcs.js';
import { LISTS } from './lists.js';
import type { Rules } from './rule.js';
import { SETS } from './sets.js';
import { SORT } from './sort.js';
import { SORTED_SET_ALGEBRA } from './sorted-set-algebra.js';
import { SORTED_SETS } from './sorted-sets.js';
import { STREAMS } from './streams/index.js';
import { STRINGS } from './strings.js';

export const RULES: Rules = {
  ...STRINGS,
  ...CONDITIONS,
  ...COUNTERS,
  ...HYPERLOGLOG,
  ...LCS,
  ...BITS,
  ...BITFIELD,
  ...HASHES,
  ...LISTS,
  ...SETS,
  ...SORTED_SETS,
  ...SORTED_SET_ALGEBRA,
  ...GEO,
  ...SORT,
  ...EXPIRY,
  ...STREAMS,
  ...BLOOM,
  ...JSON_RULES,
  ...KEYSPACE,
  ...CONNECTION,
};

export { isExact, isNoNumber } from './counters.js';
export { type Expected, WRONG_TYPE } from './reply.js';
export type { Rules } from './rule.js';
export { type Elements, type Entry, Model, typeOf, type ValueType, WrongType } from './state.js';
