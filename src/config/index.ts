/**
 * Configuration. sources/ turns files and environment variables into assignments (cli/ does so for flags), resolve.ts
 * merges them into a `Config`, and live.ts serves CONFIG GET, SET and REWRITE.
 *
 * options/ holds the option table, types/ the value parsers, machine/ the defaults that depend on the host, and text/
 * the quoting and encoding helpers.
 */

export { problemWithDiskCache } from './check.js';
export {
  databasesWithRules,
  type EvictionPolicy,
  evictsAllKeys,
  evictsAnywhere,
  limitOf,
  policyOf,
} from './database-memory.js';
export { ConfigError, systemErrorText } from './error.js';
export { LiveConfig, refusal } from './live.js';
export { logBufferBytes } from './machine/buffers.js';
export { type Machine, thisMachine } from './machine/machine.js';
export {
  automaticIoThreads,
  hasLog,
  isDiskless,
  longestString,
  memoryBudget,
  SHARD_MAX_BYTES,
  SHARD_MIN_BYTES,
  shardCapacity,
} from './machine/shard-memory.js';
export { defaultOf } from './options/option.js';
export { snapshotMemory } from './options/snapshots.js';
export {
  type Config,
  findOption,
  isSecret,
  type NamedOption,
  namesOf,
  OPTION_GROUPS,
  OPTION_LIST,
  type OptionName,
} from './options/table.js';
export { resolveOptionPath, resolveOutputPath } from './paths.js';
export { type ConfigOptions, configOf, type Resolved, resolveConfig } from './resolve.js';
export { type Assignment, lastOf, type Origin, suggestion } from './sources/assignment.js';
export { readEnvironment, variableOf } from './sources/environment.js';
export { assignmentsOf, parseConf, type ReadFile, readConf, readIncluded } from './sources/redis-conf.js';
export { bytesOfText, textOfBytes } from './text/byte-text.js';
export { exactEnvironment } from './text/exact-words.js';
export { formatMemory, parseMemory } from './text/memory-text.js';
export { plainBytes } from './text/text-file.js';
export { quoteIfNeeded, quoteWord, splitWords } from './text/words.js';
export { listenAddresses } from './types/bind.js';
export { ANY, AUTO } from './types/port.js';
