/** The public interface: run a server inside a program or a test. */
export { type Reply, ReplyError } from './acceptor/clients/in-process/reply-parser.js';
export type { Word } from './acceptor/clients/in-process/request-writer.js';
export { ConfigError } from './config/error.js';
export type { Config, ConfigOptions } from './config/index.js';
export type { BloomInfo, BloomInsertOptions, BloomOptions } from './library/embed/bloom-methods.js';
export type { CachedOptions, InvalidateOptions } from './library/embed/cache-options.js';
export type { Client, ClientOptions, TransactionOptions } from './library/embed/client.js';
export type { BlockingOptions } from './library/embed/connection.js';
export type { Clock, FailOptions, Faults, Snapshot } from './library/embed/controls.js';
export { type CreateServerOptions, createServer, type EmbeddedServer } from './library/embed/create-server.js';
export type {
  Claimed,
  ConsumerInfo,
  GroupInfo,
  GroupReadOptions,
  PendingEntry,
  PendingOptions,
} from './library/embed/group-methods.js';
export type { FieldExpireOptions, HashGetOptions, HashSetOptions } from './library/embed/hash-methods.js';
export type { Json, JsonSetOptions } from './library/embed/json-methods.js';
export type { ScanOptions, SetOptions } from './library/embed/key-methods.js';
export type { ListEnd, PositionOptions } from './library/embed/list-methods.js';
export { LOCK_SCRIPTS, type Lock, type LockOptions } from './library/embed/lock.js';
export { type Multi, WatchError } from './library/embed/multi.js';
export type {
  Bound,
  CombineOptions,
  RangeOptions,
  Scored,
  ScoreOptions,
  Scores,
} from './library/embed/sorted-set-methods.js';
export type { Span } from './library/embed/span.js';
export type {
  AddOptions,
  EntryRange,
  ReadEntry,
  ReadOptions,
  StreamEntry,
  TrimOptions,
} from './library/embed/stream-methods.js';
export type { Key, Keys, MatchOptions, Pairs, Value, WaitOptions } from './library/embed/words.js';
export { allowRealServer, dropInServer } from './library/testing/drop-in-server.js';
export { VERSION } from './version.js';
