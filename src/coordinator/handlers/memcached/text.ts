/** The memcached text commands that the acceptor handles. Replies use memcached's own wording. */

import type { Connection } from '../../../acceptor/connection/connection.js';
import { memcachedError } from '../../../acceptor/connection/connection.js';
import type { Environment } from '../../../acceptor/environment.js';
import { andThen } from '../../../acceptor/scheduling/work.js';
import type { AcceptorReply } from '../../../acceptor/turn/acceptor-requests.js';
import { ownValue } from '../../../base/own.js';
import { commandId } from '../../../config/commands/table.js';
import { shardOfCursor } from '../../../rings/messages/scan-cursor.js';
import { type MemcachedParts, pauseIsOver } from './parts.js';
import { FLUSH, LIST_KEYS, RESET_STATS, refusalText, SET_LIMIT, STATS } from './permission.js';
import { statsOf } from './stats/index.js';

const METADUMP = commandId('_metadump');
const STEP_KEYS = Buffer.from('500');
const LINE_END = '\r\n';

/**
 * `lru_crawler metadump`: streams the metadata of all items in chunks, so that other clients are not blocked. The next
 * chunk is fetched once the client's output has drained. Sends the items and resolves with the final line. May never
 * resolve if the client disconnects.
 */
async function metadump({ server }: MemcachedParts, connection: Connection): Promise<string> {
  let cursor = 0n;
  do {
    const words = [Buffer.from(String(cursor)), STEP_KEYS];
    const { payload, error } = await server.internal.call(shardOfCursor(cursor), METADUMP, words);
    if (error !== undefined) {
      // Close the connection: clients keep waiting for END even after an error line.
      connection.endAfterReply();
      return memcachedError(payload).toString('latin1');
    }
    const lineEnd = payload.indexOf(LINE_END);
    cursor = BigInt(payload.toString('latin1', 0, lineEnd));
    connection.reply([payload.subarray(lineEnd + LINE_END.length)]);
    await drained(connection);
  } while (cursor !== 0n && !connection.closed);
  return 'END';
}

async function drained({ output }: Connection): Promise<void> {
  if (!output.isDrained) await new Promise<void>((resolve) => output.whenDrained(resolve));
}

const ERROR = 'ERROR';
const OK = 'OK';
const BAD_FORMAT = 'CLIENT_ERROR bad command line format';

type Answer = string | undefined | Promise<string | undefined>;
type Handler = (parts: MemcachedParts, connection: Connection, words: readonly string[]) => Answer;

const HANDLERS: Readonly<Record<string, Handler>> = {
  stats,
  flush_all: flushAll,
  verbosity,
  quit,
  shutdown: () => 'ERROR: shutdown not enabled',
  slabs,
  cache_memlimit: cacheMemlimit,
  lru_crawler: lruCrawler,
  watch: () => 'CLIENT_ERROR watch commands not allowed',
};

export function textCommand(
  parts: MemcachedParts,
  connection: Connection,
  line: string,
): AcceptorReply | Promise<AcceptorReply> {
  const words = line.split(' ').filter((word) => word !== '');
  const [name = ''] = words;
  const handler = ownValue(HANDLERS, name);
  if (handler !== undefined) parts.server.monitors.showWords(connection, words);
  const answer = handler === undefined ? unknown(connection, words) : handler(parts, connection, words);
  return andThen(answer, encode);
}

function encode(answer: string | undefined): AcceptorReply {
  if (answer === undefined) return [];
  return [Buffer.from(answer.endsWith('\r\n') ? answer : `${answer}\r\n`, 'latin1')];
}

/** Closes the connection on an HTTP request line, to prevent cross-protocol scripting from a browser. */
function unknown(connection: Connection, words: readonly string[]): string | undefined {
  if (words.at(-1)?.startsWith('HTTP/') !== true) return ERROR;
  connection.endAfterReply();
  return undefined;
}

function quit(_parts: MemcachedParts, connection: Connection): undefined {
  connection.endAfterReply();
}

function clientError(text: string): string {
  return `CLIENT_ERROR ${text}`;
}

/** The reply to an engine command that ACL rules forbid. */
export function refuseText(text: string): Buffer {
  return Buffer.from(`${clientError(text)}\r\n`);
}

function isQuiet(words: readonly string[]): boolean {
  return words.at(-1) === 'noreply';
}

function stats(parts: MemcachedParts, connection: Connection, words: readonly string[]): string {
  const [, kind = '', ...more] = words;
  const refused = refusalText(parts, connection, kind === 'reset' ? RESET_STATS : STATS);
  if (refused !== undefined) return clientError(refused);
  if (kind === 'reset') {
    parts.baseline.reset();
    return 'RESET';
  }
  if (kind === 'detail' && !['on', 'off', 'dump'].includes(more[0] ?? '')) {
    return 'CLIENT_ERROR usage: stats detail on|off|dump';
  }
  if (kind === 'cachedump') return 'CLIENT_ERROR stats cachedump not allowed';
  const values = statsOf(parts, kind);
  if (values === undefined) return ERROR;
  return `${values.map(([name, value]) => `STAT ${name} ${value}\r\n`).join('')}END\r\n`;
}

async function flushAll(
  parts: MemcachedParts,
  connection: Connection,
  words: readonly string[],
): Promise<string | undefined> {
  if (words.length > 3) return ERROR;
  const quiet = isQuiet(words);
  if (!parts.server.config.current.memcachedFlushAll) return quiet ? undefined : 'CLIENT_ERROR flush_all not allowed';
  let seconds = 0;
  if (words.length !== (quiet ? 2 : 1)) {
    const given = numberOf(words[1] as string);
    if (given === undefined) return quiet ? undefined : 'CLIENT_ERROR invalid exptime argument';
    seconds = given;
  }
  const refused = refusalText(parts, connection, FLUSH);
  if (refused !== undefined) return quiet ? undefined : clientError(refused);
  if (!(await pauseIsOver(parts, connection))) return undefined;
  const error = await parts.flusher.flush(connection, seconds);
  if (quiet) return undefined;
  return error === undefined ? OK : `SERVER_ERROR ${error}`;
}

/** Has no effect: all protocols share the server log, so memcached clients do not control its level. */
function verbosity(_parts: MemcachedParts, _connection: Connection, words: readonly string[]): string | undefined {
  if (words.length !== 2 && words.length !== 3) return ERROR;
  if (isQuiet(words)) return undefined;
  return numberOf(words[1] as string) === undefined ? BAD_FORMAT : OK;
}

/** Has no effect: the allocator rebalances memory between sizes automatically. */
function slabs(_parts: MemcachedParts, _connection: Connection, words: readonly string[]): string | undefined {
  if (words[1] === 'reassign' && words.length === 4) return 'CLIENT_ERROR slab reassignment disabled';
  if (words[1] !== 'automove' || words.length < 3) return ERROR;
  if (isQuiet(words)) return undefined;
  const level = numberOf(words[2] as string);
  if (level === undefined) return BAD_FORMAT;
  return level === 0 ? OK : 'CLIENT_ERROR slab reassignment disabled';
}

/** Sets `maxmemory`, which applies to all protocols. */
function cacheMemlimit(parts: MemcachedParts, connection: Connection, words: readonly string[]): string | undefined {
  if (words.length !== 2 && words.length !== 3) return ERROR;
  const refused = refusalText(parts, connection, SET_LIMIT);
  if (refused !== undefined) return isQuiet(words) ? undefined : clientError(refused);
  const megabytes = numberOf(words[1] as string);
  const answer = megabytes === undefined ? ERROR : setLimit(parts.server, megabytes);
  return isQuiet(words) ? undefined : answer;
}

function setLimit({ config, log }: Environment, megabytes: number): string {
  if (megabytes < 8) return 'MEMLIMIT_TOO_SMALL cannot set maxbytes to less than 8m';
  if (megabytes > 1_000_000_000) return 'MEMLIMIT_ADJUST_FAILED input value is megabytes not bytes';
  try {
    config.set([['maxmemory', `${megabytes}mb`]]);
    return OK;
  } catch (error) {
    log.notice('cache_memlimit was refused', { error: String(error) });
    return 'MEMLIMIT_ADJUST_FAILED out of bounds or unable to adjust';
  }
}

/** Only `metadump` does anything, because expired items are removed without a crawler. */
function lruCrawler(parts: MemcachedParts, connection: Connection, words: readonly string[]): Answer {
  const [, verb, what = ''] = words;
  if (words.length === 3 && verb === 'crawl') return 'CLIENT_ERROR lru crawler disabled';
  if (words.length === 3 && verb === 'metadump') return dump(parts, connection, what);
  if (words.length !== 2) return ERROR;
  if (verb === 'disable') return OK;
  return verb === 'enable' ? 'ERROR failed to start lru crawler thread' : ERROR;
}

/** There are no slab classes, so class ids are rejected. */
function dump(parts: MemcachedParts, connection: Connection, what: string): Answer {
  if (what !== 'all' && what !== 'hash') return 'BADCLASS invalid class id';
  const { clients, gate } = parts.server;
  if (clients.find(connection) === undefined) return clientError('a dump needs a connection over TCP');
  const refused = refusalText(parts, connection, LIST_KEYS);
  if (refused !== undefined) return clientError(refused);
  if (parts.server.routing.isDivided) {
    // Clients keep waiting for END even after an error line.
    connection.endAfterReply();
    return "SERVER_ERROR metadump would list only this node's group: use SCAN or 'ringshard export'";
  }
  const notNow = gate.refusal(LIST_KEYS);
  return notNow === undefined ? metadump(parts, connection) : `SERVER_ERROR ${notNow}`;
}

/** Parses a 32-bit integer as memcached does. */
function numberOf(word: string): number | undefined {
  return /^[+-]?\d{1,15}$/.test(word) ? Number(word) | 0 : undefined;
}
