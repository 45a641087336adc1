/** The public interface: run a server inside a program or a test. */
export { type Reply, ReplyError } from './acceptor/in-process/reply-parser.js';
export type { Word } from './acceptor/in-process/request-writer.js';
export { type Config, ConfigError, type ConfigOptions } from './config/index.js';
export type { Client, ClientOptions, ScanOptions, SetOptions } from './embed/client.js';
export { type Clock, type CreateServerOptions, createServer, type EmbeddedServer } from './embed/create-server.js';
export type { FieldExpireOptions, HashGetOptions, HashSetOptions } from './embed/hash-methods.js';
export type { Span } from './embed/span.js';
export type { Key, MatchOptions, Pairs, Value } from './embed/words.js';
export { VERSION } from './version.js';
