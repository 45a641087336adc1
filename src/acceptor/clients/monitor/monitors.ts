/**
 * MONITOR: shows requests to the monitoring clients. The framer reports those that it sends to shards
 * (engine/wire/monitor.ts), and the routers report the rest. A line is encoded once, and a turn's lines leave together.
 */

import { spelledNames } from '../../../config/commands/spelling.js';
import { type Command, commandById } from '../../../config/commands/table.js';
import {
  ARG_EXTERNAL,
  ARG_LENGTH,
  FRAME_ARGC,
  FRAME_COMMAND,
  FRAME_HEADER,
  FRAME_SIZE,
} from '../../../engine/layout/batch.js';
import { CHUNK_HEADER, CHUNK_USED } from '../../../engine/layout/chunk.js';
import { CONN_MONITOR } from '../../../engine/layout/connection.js';
import { FrameArguments, spellingOf } from '../../../rings/messages/frames.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import type { Connection } from '../../connection/connection.js';
import { MONITORED } from '../../connection/special-states.js';
import type { Acceptor } from '../../turn/acceptor.js';
import type { Client } from '../client.js';
import type { Clients } from '../clients.js';
import { lineHead, MonitorLines } from './lines.js';
import { MEMCACHED_HEAD, memcachedOptions, memcachedWords } from './memcached-words.js';

/** Each command's name as it was last spelled. */
const NAMES = new Map<Command, { readonly spelling: number; readonly words: readonly Buffer[] }>();

function addName(lines: MonitorLines, command: Command, spelling: number): void {
  let name = NAMES.get(command);
  if (name?.spelling !== spelling) {
    name = { spelling, words: spelledNames(command, { spelling }).map((word) => Buffer.from(word)) };
    NAMES.set(command, name);
  }
  for (const word of name.words) lines.word(word);
}

/** Adds the arguments from index `first` on. Returns how many did not fit. */
function addArguments(lines: MonitorLines, engine: Engine, frame: number, first = 0): number {
  const { bytes, unsigned } = engine.viewsUpTo(frame + engine.wordAt(frame + FRAME_SIZE));
  const count = unsigned[(frame + FRAME_ARGC) >>> 2] as number;
  let at = frame + FRAME_HEADER;
  let index = 0;
  for (; index < count && lines.hasRoom; index++) {
    const header = unsigned[at >>> 2] as number;
    const length = header & ARG_LENGTH;
    if ((header & ARG_EXTERNAL) === 0) {
      if (index >= first) lines.word(bytes, at + 4, length);
      at += 4 + ((length + 3) & ~3);
    } else {
      const chunk = unsigned[(at + 4) >>> 2] as number;
      if (index >= first) lines.word(engine.bytes, chunk + CHUNK_HEADER, length, engine.wordAt(chunk + CHUNK_USED));
      at += 8;
    }
  }
  return count - index;
}

type Words = readonly (string | Uint8Array)[];
type Source = Connection | 'lua';

export class Monitors {
  readonly #acceptor: Acceptor;
  readonly #clients: Clients;
  readonly #wallClock: () => number;
  readonly #monitors = new Set<Client>();
  readonly #lines = new MonitorLines();
  /** The start of the last line. Consecutive requests of one connection in one turn share it, and so their time. */
  #head: { readonly source: Source; readonly database: number; readonly bytes: Buffer } | undefined;

  constructor(acceptor: Acceptor, clients: Clients, wallClock: () => number) {
    this.#acceptor = acceptor;
    this.#clients = clients;
    this.#wallClock = wallClock;
    acceptor.engine.onMonitored = (id, frame) => this.showFrame(acceptor.connections[id] as Connection, frame);
  }

  get isActive(): boolean {
    return this.#monitors.size !== 0;
  }

  /** Starts or ends a client's monitoring. */
  set(client: Client, on: boolean): void {
    if (client.isMonitor === on) return;
    client.isMonitor = on;
    // Pending lines are for those who monitored until now.
    this.#flush();
    if (on) this.#monitors.add(client);
    else this.#monitors.delete(client);
    if (!client.connection.closed) this.#acceptor.records.setFlag(client.connection, CONN_MONITOR, on);
    this.#acceptor.engine.exports.setMonitored(this.isActive);
    this.#acceptor.states.set(MONITORED, this.isActive);
  }

  /** Shows the engine command at address `frame`. */
  showFrame(connection: Connection, frame: number): void {
    const { engine } = this.#acceptor;
    const command = commandById(engine.halves[(frame + FRAME_COMMAND) >>> 1] as number) as Command;
    if (connection.isMemcached) {
      this.#showMemcachedFrame(connection, command, frame);
    } else if (isShown(command)) {
      this.#begin(connection);
      addName(this.#lines, command, spellingOf(engine.bytes, frame));
      this.#end(addArguments(this.#lines, engine, frame));
    }
  }

  /** `words` begin with the names, and must have no secrets. `missing` counts further arguments. */
  showCommand(connection: Connection, command: Command, words: Words, missing = 0): void {
    if (!this.isActive || !isShown(command)) return;
    this.#begin(connection);
    this.#end(this.#add(words) + missing);
  }

  /** Shows a request that has no entry in the command table. */
  showWords(connection: Connection, words: Words): void {
    if (!this.isActive) return;
    this.#begin(connection);
    this.#end(this.#add(words));
  }

  showScriptCall(database: number, words: Words): void {
    if (!this.isActive) return;
    this.#beginLine('lua', database);
    this.#end(this.#add(words));
  }

  /** Shows a memcached request on a key. */
  showMemcached(connection: Connection, command: Command, [key, options, ...rest]: readonly Uint8Array[]): void {
    if (key === undefined || options === undefined) return;
    const words = memcachedWords(command, key, options);
    if (words !== undefined) this.showWords(connection, [...words, ...rest, ...memcachedOptions(command, options)]);
  }

  #showMemcachedFrame(connection: Connection, command: Command, frame: number): void {
    const { engine } = this.#acceptor;
    const cursor = new FrameArguments(engine.bytes, frame);
    if (cursor.left < MEMCACHED_HEAD) return;
    const key = cursor.peek();
    cursor.skip();
    const words = memcachedWords(command, key, cursor.peek());
    if (words === undefined) return;
    this.#begin(connection);
    this.#add(words);
    const missing = addArguments(this.#lines, engine, frame, MEMCACHED_HEAD);
    this.#end(missing + this.#add(memcachedOptions(command, cursor.peek())));
  }

  #begin(connection: Connection): void {
    this.#beginLine(connection, this.#acceptor.records.database(connection));
  }

  #beginLine(source: Source, database: number): void {
    if (this.#head === undefined) setImmediate(this.#flush);
    if (this.#head?.source !== source || this.#head.database !== database) {
      const address = source === 'lua' ? source : this.#addressOf(source);
      this.#head = { source, database, bytes: lineHead(this.#wallClock(), database, address) };
    }
    this.#lines.begin(this.#head.bytes);
  }

  #addressOf(connection: Connection): string {
    const { path } = connection.socket;
    // UDP has no clients.
    return path === undefined ? (this.#clients.find(connection)?.address ?? '?:0') : `unix:${path}`;
  }

  /** Returns how many words did not fit. */
  #add(words: Words): number {
    let left = words.length;
    for (const word of words) {
      if (!this.#lines.hasRoom) break;
      this.#lines.word(typeof word === 'string' ? Buffer.from(word, 'latin1') : word);
      left--;
    }
    return left;
  }

  /** This may run inside the framer, so it must not close a connection. */
  #end(missing: number): void {
    this.#lines.end(missing);
    if (this.#lines.isFull) this.#send();
  }

  #send(): void {
    const pieces = [this.#lines.take()];
    for (const { connection } of this.#monitors)
      if (!connection.endsAfterReply && !connection.replyMode.muted) connection.pushPieces(pieces);
  }

  readonly #flush = (): void => {
    if (this.#head === undefined) return;
    this.#head = undefined;
    this.#send();
    for (const { connection } of this.#monitors) this.#clients.checkPubSubLimit(connection);
  };
}

/** Administrative commands may carry secrets. Redis shows those with `skip_monitor` too, only before they run. */
function isShown({ flags }: Command): boolean {
  return !flags.has('admin');
}
