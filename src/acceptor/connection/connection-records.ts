/** Accessors for the engine's per-connection record (engine/layout/connection.ts). */

import {
  CONN_ARGS_LEFT,
  CONN_AUTHENTICATED,
  CONN_BYTES_LEFT,
  CONN_CARRY,
  CONN_CARRY_LENGTH,
  CONN_CHUNK,
  CONN_CLUSTERED,
  CONN_COMMAND,
  CONN_DATABASE,
  CONN_DIALECT,
  CONN_EXCHANGE,
  CONN_FLAGS,
  CONN_FRAME,
  CONN_FRAME_USED,
  CONN_HELD,
  CONN_LEADERLESS,
  CONN_MEMCACHED,
  CONN_NO_TOUCH_FLAG,
  CONN_PROTOCOL,
  CONN_QUEUEING,
  CONN_READS_HERE,
  CONN_RESTRICTED,
  CONN_RIGHTS,
  CONN_SCREENED,
  CONN_SPELLING,
  CONN_UNDECIDED,
} from '../../engine/layout/connection.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Connection } from './connection.js';
import { FRAMER_HANDLES } from './special-states.js';

/** These flags close no fast path. Every other is a special state (special-states.ts). */
const ORDINARY =
  CONN_AUTHENTICATED |
  CONN_NO_TOUCH_FLAG |
  CONN_MEMCACHED |
  CONN_UNDECIDED |
  CONN_READS_HERE |
  CONN_QUEUEING |
  CONN_CLUSTERED |
  CONN_SCREENED;

export class ConnectionRecords {
  readonly #engine: Engine;
  /** By connection id: the address of a restricted user's ACL rights. */
  readonly #rights: number[] = [];
  #leaderless: number | undefined;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  database(connection: Connection): number {
    return this.#engine.low.bytes[this.#record(connection) + CONN_DATABASE] as number;
  }

  setDatabase(connection: Connection, database: number): void {
    this.#engine.low.bytes[this.#record(connection) + CONN_DATABASE] = database;
    this.setFlag(connection, CONN_LEADERLESS, database === this.#leaderless);
  }

  /** Names the leaderless database. Call before any connection opens. */
  useLeaderless(database: number): void {
    this.#leaderless = database;
    this.#engine.exports.setLeaderless();
  }

  protocol(connection: Connection): number {
    return this.#engine.low.bytes[this.#record(connection) + CONN_PROTOCOL] as number;
  }

  /** The database and the protocol as one number. */
  dialect(connection: Connection): number {
    return this.#engine.low.halves[(this.#record(connection) + CONN_DIALECT) >>> 1] as number;
  }

  setProtocol(connection: Connection, protocol: number): void {
    this.#engine.low.bytes[this.#record(connection) + CONN_PROTOCOL] = protocol;
  }

  setReadsHere(connection: Connection, on: boolean): void {
    this.setFlag(connection, CONN_READS_HERE, on);
  }

  flags(connection: Connection): number {
    return this.#engine.low.halves[(this.#record(connection) + CONN_FLAGS) >> 1] as number;
  }

  /** `flag` is a CONN_... or another state of special-states.ts. */
  setFlag(connection: Connection, flag: number, on: boolean): void {
    this.#setInRecord(connection, flag, on);
    if ((flag & ORDINARY) !== 0) return;
    connection.setState(flag, on);
    this.#guardFramer(connection);
  }

  /** Sets the address of the block with the user's ACL rights. */
  setRights(connection: Connection, block: number): void {
    this.#rights[connection.id] = block;
    this.#guardFramer(connection);
  }

  /** The framer stops at every request of a restricted connection without rights. */
  #guardFramer(connection: Connection): void {
    const { id, states } = connection;
    const isRestricted = (states & CONN_RESTRICTED) !== 0;
    const isHandled = (states & ~FRAMER_HANDLES) === 0;
    this.#setInRecord(connection, CONN_RESTRICTED, isRestricted || !isHandled);
    const rights = isRestricted && isHandled ? (this.#rights[id] ?? 0) : 0;
    this.#engine.low.unsigned[(this.#record(connection) + CONN_RIGHTS) >> 2] = rights;
  }

  #setInRecord(connection: Connection, flag: number, on: boolean): void {
    const at = (this.#record(connection) + CONN_FLAGS) >> 1;
    const flags = this.#engine.low.halves[at] as number;
    this.#engine.low.halves[at] = on ? flags | flag : flags & ~flag;
  }

  /** Allocates the next exchange id, for an exchange that the framer did not stage. */
  beginExchange(connection: Connection): number {
    const at = (this.#record(connection) + CONN_EXCHANGE) >> 2;
    const id = this.#engine.low.unsigned[at] as number;
    this.#engine.low.unsigned[at] = id + 1;
    return id;
  }

  /** Id of the last command that was framed, 0 for none. */
  lastCommand(connection: Connection): number {
    return this.#engine.low.halves[(this.#record(connection) + CONN_COMMAND) >> 1] as number;
  }

  /** The letter case of that command's name. */
  lastSpelling(connection: Connection): number {
    return this.#engine.low.halves[(this.#record(connection) + CONN_SPELLING) >> 1] as number;
  }

  /** Bytes of engine memory used by a partly received request. */
  partial(connection: Connection): number {
    const { unsigned } = this.#engine.low;
    const record = this.#record(connection) >> 2;
    const carried = unsigned[record + (CONN_CARRY >> 2)] === 0 ? 0 : (unsigned[record + (CONN_CARRY_LENGTH >> 2)] ?? 0);
    return carried + (unsigned[record + (CONN_HELD >> 2)] ?? 0);
  }

  /** Size so far of a partly received request's frame, which excludes long arguments. */
  partialFrame(connection: Connection): number {
    const { unsigned } = this.#engine.low;
    const record = this.#record(connection) >> 2;
    return unsigned[record + (CONN_FRAME >> 2)] === 0 ? 0 : (unsigned[record + (CONN_FRAME_USED >> 2)] as number);
  }

  /** Bytes that a partly received long argument still lacks, or 0 if there is none. */
  outstanding(connection: Connection): number {
    const { unsigned } = this.#engine.low;
    const record = this.#record(connection) >> 2;
    return unsigned[record + (CONN_CHUNK >> 2)] === 0 ? 0 : (unsigned[record + (CONN_BYTES_LEFT >> 2)] as number);
  }

  /** Whether a request has been partly received. */
  isAmidRequest(connection: Connection): boolean {
    const { unsigned } = this.#engine.low;
    const record = this.#record(connection) >> 2;
    return unsigned[record + (CONN_ARGS_LEFT >> 2)] !== 0 || unsigned[record + (CONN_CARRY >> 2)] !== 0;
  }

  #record(connection: Connection): number {
    return this.#engine.exports.recordOf(connection.id) >>> 0;
  }
}
