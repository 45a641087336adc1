/** The public interface: run a server inside a program or a test. */
export { type Reply, ReplyError } from './clients/in-process/reply-parser.js';
export type { Word } from './clients/in-process/request-writer.js';
export { ConfigError } from './config/error.js';
export type { Config, ConfigOptions } from './config/index.js';
export type { BloomInfo, BloomInsertOptions, BloomOptions } from './embed/bloom-methods.js';
export type { CachedOptions, InvalidateOptions } from './embed/cache.js';
export type { Client, ClientOptions, TransactionOptions } from './embed/client.js';
export type { BlockingOptions } from './embed/connection.js';
export type { Clock, FailOptions, Faults, Snapshot } from './embed/controls.js';
export { type CreateServerOptions, createServer, type EmbeddedServer } from './embed/create-server.js';
export type {
  Claimed,
  ConsumerInfo,
  GroupInfo,
  GroupReadOptions,
  PendingEntry,
  PendingOptions,
} from './embed/group-methods.js';
export type { FieldExpireOptions, HashGetOptions, HashSetOptions } from './embed/hash-methods.js';
export type { Json, JsonSetOptions } from './embed/json-methods.js';
export type { ScanOptions, SetOptions } from './embed/key-methods.js';
export type { ListEnd, PositionOptions } from './embed/list-methods.js';
export { LOCK_SCRIPTS, type Lock, type LockOptions } from './embed/lock.js';
export { type Multi, WatchError } from './embed/multi.js';
export type { Bound, CombineOptions, RangeOptions, Scored, ScoreOptions, Scores } from './embed/sorted-set-methods.js';
export type { Span } from './embed/span.js';
export type {
  AddOptions,
  EntryRange,
  ReadEntry,
  ReadOptions,
  StreamEntry,
  TrimOptions,
} from './embed/stream-methods.js';
export type { Key, Keys, MatchOptions, Pairs, Value, WaitOptions } from './embed/words.js';
export { allowRealServer, dropInServer } from './testing/drop-in-server.js';
export { VERSION } from './version.js';
