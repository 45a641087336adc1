/** Stream commands that add, list and remove entries. */
import { NO_KEY, OK } from '../reply.js';
import type { Rules } from '../rule.js';
import { liveIids, record, takeMessage } from './producers.js';
import {
  boundOf,
  type Call,
  ID_MAX,
  type Id,
  idOf,
  idText,
  NO_ARRAY,
  operand,
  type Reply,
  refuse,
  type Stream,
  streamRule,
} from './stream.js';

const NODE_ENTRIES = 100;
const NODE_BYTES = 4096;
const ENTRY_BYTES = 12;

/** Applies the reference policy among `options`. Returns whether the entry may be removed. */
function mayRemove({ groups }: Stream, id: Id, options: readonly string[]): boolean {
  if (options.includes('DELREF')) for (const { pending } of groups.values()) pending.delete(id);
  return !options.includes('ACKED') || [...groups.values()].every((one) => one.lastId >= id && !one.pending.has(id));
}

/** The most entries, up to `wanted`, that end at a node boundary. */
function wholeNodes({ entries, entriesAdded, ids }: Stream, wanted: number, isAdding: boolean): number {
  if (wanted === entries.size || wanted === 0) return wanted;
  const countBy = (rank: number): number => {
    const bytes = (entries.get(ids[rank] as Id) ?? []).reduce((sum, text) => sum + text.length + 2, 0);
    const node = (bytes + ENTRY_BYTES) * NODE_ENTRIES <= NODE_BYTES ? NODE_ENTRIES : 1;
    return wanted - Number((entriesAdded - BigInt(entries.size - wanted)) % BigInt(node));
  };
  let count = Math.max(0, countBy(0));
  for (let rank = wanted - 1; rank >= count; rank--) {
    count = Math.max(count, countBy(rank));
    if (isAdding) break;
  }
  return count;
}

function trim(stream: Stream, options: readonly string[], isAdding = false): number {
  if (options.length === 0) return 0;
  const words = options.filter((word) => word !== '~' && word !== '=');
  const minId = operand(words, 'MINID');
  const ids = stream.ids.filter((id) => minId === undefined || id < idOf(minId));
  let wanted = minId ? ids.length : Math.max(0, ids.length - Number(operand(words, 'MAXLEN') ?? Infinity));
  if (options.includes('~')) {
    wanted = Math.min(wanted, Number(operand(words, 'LIMIT') ?? 100 * NODE_ENTRIES) || Infinity);
    if (!words.includes('ACKED') && !words.includes('DELREF')) wanted = wholeNodes(stream, wanted, isAdding);
  }
  let removed = 0;
  for (const [i, id] of ids.entries()) {
    if (removed === wanted || (!minId && i - removed >= NODE_ENTRIES && wanted - removed < NODE_ENTRIES)) break;
    if (mayRemove(stream, id, words)) removed += Number(stream.entries.delete(id));
  }
  return removed;
}

function newId({ lastId }: Stream, text: string, now: bigint): Id {
  if (text === '*') return now << 64n > lastId ? now << 64n : lastId + 1n;
  const id = idOf(text.replace('-*', ''));
  return text.endsWith('*') && id >> 64n === (lastId + 1n) >> 64n ? lastId + 1n : id;
}

function xadd(call: Call, [key = '', ...words]: string[]): Reply {
  const message = takeMessage(words);
  const at = words.findIndex((word, i) => /^[\d*]/.test(word) && !/MAXLEN|MINID|LIMIT|~|=/.test(words[i - 1] ?? ''));
  const [options, text] = [words.slice(0, at), words[at] as string];
  if (/^0(-0)?$/.test(text)) refuse('ERR The ID specified in XADD must be greater than 0-0');
  if (options.includes('NOMKSTREAM') && call.stream(key) === undefined) return null;
  const stream = call.create(key);
  const earlier = message && liveIids(stream, message[0], call.model.now).get(message[1]);
  if (earlier !== undefined) {
    stream.duplicates++;
    return idText(earlier);
  }
  if (stream.lastId === ID_MAX) refuse('ERR The stream has exhausted the last possible ID, unable to add more items');
  const id = newId(stream, text, call.model.now);
  if (id <= stream.lastId) refuse('ERR The ID specified in XADD is equal or smaller than the target stream top item');
  stream.entries.set(id, words.slice(at + 1));
  stream.lastId = id;
  stream.entriesAdded++;
  if (message !== undefined) record(stream, message, id, call.model.now);
  trim(stream, options, true);
  return idText(id);
}

function range(call: Call, [key = '', a, b, , count]: string[], isReversed: boolean): Reply {
  const [start, end] = [boundOf(isReversed ? b : a, 'start'), boundOf(isReversed ? a : b, 'end')];
  const stream = call.stream(key);
  if (stream === undefined) return [];
  if (Number(count) <= 0) return NO_ARRAY;
  const ids = stream.ids.filter((id) => id >= start && id <= end);
  return (isReversed ? ids.reverse() : ids).slice(0, Number(count ?? Infinity)).map((id) => stream.entryReply(id));
}

/** Returns XDELEX's status. */
function remove(stream: Stream, id: Id, options: readonly string[]): number {
  if (!mayRemove(stream, id, options)) return 2;
  if (!stream.entries.delete(id)) return -1;
  if (id > stream.maxDeletedId) stream.maxDeletedId = id;
  return 1;
}

export function listedIds(words: readonly string[]): string[] {
  return words.slice(words.indexOf('IDS') + 2).slice(0, Number(operand(words, 'IDS')));
}

function xsetid(call: Call, [key = '', text, ...options]: string[]): Reply {
  const [id, deleted] = [idOf(text), idOf(operand(options, 'MAXDELETEDID') ?? '0')];
  const tooSmall = (what: string, than: string) =>
    refuse(`ERR The ${what} specified in XSETID is smaller than ${than}`);
  if (id < deleted) tooSmall('ID', 'the provided max_deleted_entry_id');
  const stream = call.stream(key);
  if (stream === undefined) return NO_KEY;
  if (id < stream.maxDeletedId) tooSmall('ID', 'current max_deleted_entry_id');
  if (id < (stream.ids.at(-1) ?? 0n)) tooSmall('ID', 'the target stream top item');
  stream.entriesAdded = BigInt(operand(options, 'ENTRIESADDED') ?? stream.entriesAdded);
  if (stream.entriesAdded < stream.entries.size) tooSmall('entries_added', 'the target stream length');
  stream.lastId = id;
  if (deleted > 0n) stream.maxDeletedId = deleted;
  return OK;
}

export const STREAM_ENTRIES: Rules = {
  xadd: streamRule(xadd),
  xsetid: streamRule(xsetid),
  xlen: streamRule((call, [key = '']) => call.stream(key)?.entries.size ?? 0),
  xrange: streamRule((call, words) => range(call, words, false)),
  xrevrange: streamRule((call, words) => range(call, words, true)),
  xtrim: streamRule((call, [key = '', ...options]) => (call.stream(key) ? trim(call.create(key), options) : 0)),
  xdel: streamRule((call, [key = '', ...ids]) => {
    const stream = call.stream(key);
    return ids.filter((id) => stream !== undefined && remove(stream, idOf(id), []) === 1).length;
  }),
  xdelex: streamRule((call, [key = '', ...words]) => {
    const stream = call.stream(key);
    return listedIds(words).map((id) => (stream === undefined ? -1 : remove(stream, idOf(id), words)));
  }),
  xackdel: streamRule((call, [key = '', name = '', ...words]) => {
    const stream = call.stream(key);
    return listedIds(words).map((id) =>
      stream?.groups.get(name)?.pending.delete(idOf(id)) ? Math.abs(remove(stream, idOf(id), words)) : -1,
    );
  }),
};
