/**
 * The SCAN family with pages that depend only on the data. The engine's pages follow its forms and shards, but all of
 * them advance by the names' keyed hashes. So a page here is the next matches by hash, and its cursor the hash after it.
 */

import { bulk } from '../../../../base/bulk.js';
import type { Command } from '../../../../config/commands/table.js';
import { DIRECT_IN } from '../../../../engine/layout/memory.js';
import { SHARDS_MAX } from '../../../../engine/layout/placement.js';
import { cursorAtHash, hashReached, SHARD_0_CURSOR } from '../../../../rings/messages/scan-cursor.js';
import type { Reply } from '../../session/contract.js';
import type { Session } from '../../session/session.js';
import { SHORT_MAX } from '../../session/write-frame.js';
import { isError, replyOf } from '../convert/from-resp.js';
import { listReply, stringsOf } from './replies.js';

/** As in Redis, a small value comes whole, whatever COUNT says. */
const PAGE_MIN = 128;
const PAGE_MAX = 65_536;
const ENGINE_COUNT = 256;
const HASHES = 2 ** 32;
/** Our SCAN cursor is hash * KEY_HASH + KEY_TAG. The tag is a bucket that the engine's cursors never name. */
const KEY_HASH = 2 ** 12;
const KEY_TAG = 63 * SHARDS_MAX;

interface Match {
  readonly hash: number;
  readonly name: string;
  readonly value: string | undefined;
}

/** One scan of the engine: a shard's keys, or a value's elements. */
interface Source {
  cursor: number;
  /** The scan has returned all wanted names whose hashes are below this value. */
  reached: number;
}

export function scanPage(session: Session, command: Command, args: readonly string[]): Reply {
  const ofKeys = command.name === 'scan';
  const cursorAt = ofKeys ? 0 : 1;
  if (!/^\d{1,20}$/.test(args[cursorAt] as string)) return replyOf('-ERR invalid cursor\r\n');
  const from = hashOfCursor(Number(args[cursorAt]), ofKeys);
  const { size, width } = readOptions(command, args.slice(cursorAt + 1));
  const cursors = ofKeys ? session.engines.map((_, shard) => cursorAtHash(from, shard) || SHARD_0_CURSOR) : [from];
  const sources = cursors.map((cursor): Source => ({ cursor, reached: from }));
  const request = [...args, 'count', ENGINE_COUNT];
  const settled: Match[] = [];
  let ahead: Match[] = [];
  for (let last = sources[0] as Source; last.reached < HASHES && pageEnd(settled, size) === settled.length;) {
    request[cursorAt] = last.cursor;
    const reply = session.call(command, request, 0);
    if (isError(reply)) return reply;
    const strings = stringsOf(reply);
    for (let i = 1; i < strings.length; i += width) {
      const name = strings[i] as string;
      const hash = hashOf(session, name);
      if (hash >= from) ahead.push({ hash, name, value: width === 2 ? strings[i + 1] : undefined });
    }
    const before = last.reached;
    advance(last, Number(strings[0]), ofKeys);
    last = sources.reduce((a, b) => (a.reached <= b.reached ? a : b));
    if (last.reached !== before) ahead = settle(ahead, last.reached, settled);
    session.host.step();
  }
  return pageReply(settled, pageEnd(settled, size), ofKeys);
}

/** A cursor of another kind starts the scan again, which repeats names but misses none. */
function hashOfCursor(cursor: number, ofKeys: boolean): number {
  const hash = ofKeys ? (cursor - KEY_TAG) / KEY_HASH : cursor;
  return hash >>> 0 === hash ? hash : 0;
}

/** The engine refuses invalid options. `width` is the number of strings for each name. */
function readOptions({ name }: Command, options: readonly string[]): { size: number; width: number } {
  let size = PAGE_MIN;
  let width = name === 'hscan' || name === 'zscan' ? 2 : 1;
  for (let i = 0; i < options.length; i++) {
    if (/^novalues$/i.test(options[i] as string)) width = 1;
    else if (/^count$/i.test(options[i++] as string)) size = Math.floor(Number(options[i])) || 0;
  }
  return { size: Math.min(Math.max(size, PAGE_MIN), PAGE_MAX), width };
}

function advance(source: Source, next: number, ofKeys: boolean): void {
  if (next === 0 || (ofKeys && next % SHARDS_MAX !== source.cursor % SHARDS_MAX)) source.reached = HASHES;
  else if (ofKeys) source.reached = hashReached(next);
  // A larger cursor is an anchor of ZSCAN, which goes by rank.
  else if (next < HASHES) source.reached = next;
  source.cursor = next;
}

/** Appends the matches below `reached` to `settled`, by hash, and returns the others. */
function settle(matches: readonly Match[], reached: number, settled: Match[]): Match[] {
  for (const match of matches.filter(({ hash }) => hash < reached).sort((a, b) => a.hash - b.hash)) settled.push(match);
  return matches.filter(({ hash }) => hash >= reached);
}

/** Names with equal hashes share a page. */
function pageEnd(matches: readonly Match[], size: number): number {
  let end = Math.min(size, matches.length);
  while (end < matches.length && matches[end]?.hash === matches[end - 1]?.hash) end++;
  return end;
}

function pageReply(matches: readonly Match[], end: number, ofKeys: boolean): Reply {
  const hash = matches[end]?.hash ?? 0;
  const cursor = ofKeys && hash !== 0 ? hash * KEY_HASH + KEY_TAG : hash;
  const page = matches.slice(0, end).sort((a, b) => (a.name < b.name ? -1 : 1));
  const strings = page.flatMap(({ name, value }) => (value === undefined ? [name] : [name, value]));
  return listReply(`*2\r\n${bulk(String(cursor))}*${strings.length}\r\n`, strings);
}

function hashOf(session: Session, name: string): number {
  const { exports, fixed, memory } = session.useFrame(session.anyShard());
  const isShort = name.length <= SHORT_MAX;
  const at = isShort ? DIRECT_IN : exports.takeRoom(name.length) >>> 0;
  if (at === 0) throw new Error(`there is no memory to hash a name of ${name.length} bytes`);
  if (isShort) fixed.write(name, at, 'latin1');
  else Buffer.from(memory.buffer, at, name.length).write(name, 'latin1');
  const hash = Number(BigInt.asUintN(32, exports.hashOf(at, name.length)));
  if (!isShort) exports.giveRoom(at);
  return hash;
}
