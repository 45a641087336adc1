/**
 * Multi-shard commands that cannot be split by key: RENAME, RENAMENX, COPY, MSETNX, BITOP and LCS. Each holds its keys
 * on all shards involved (engine/command/hold.ts), reads them, changes them and releases them. Other clients therefore
 * never see a partial result.
 */

import { commandId } from '../../../commands/table.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import {
  NOTE_COPY_TO,
  NOTE_DEL,
  NOTE_MISS,
  NOTE_NEW,
  NOTE_RENAME_FROM,
  NOTE_RENAME_TO,
  NOTE_SET,
} from '../../../engine/layout/note.js';
import { Failure, OK } from '../../../message/value.js';
import type { Environment } from '../../environment.js';
import type { Answer, CommandContext } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { errorAmong, optionsOf, piecesOf } from '../replies.js';
import { type HeldKey, toHold, withHeld } from './hold-keys.js';
import { groupByShard, keysOf } from './keys-of.js';

type Parts = Environment & RequestParts & SchedulingParts & TrackingParts;

const PUT = commandId('_put');
const DEL = commandId('del');
const EXISTS = commandId('exists');
const MSET = commandId('mset');
const BITOP_VALUES = commandId('bitop|values');
const LCS_VALUES = commandId('lcs|values');

/** Type of a string item (engine/keyspace/item.ts). */
const STRING = 1;
const WRONG_TYPE = new Failure('WRONGTYPE Operation against a key holding the wrong kind of value');

const text = (n: number | bigint) => Buffer.from(String(n));
export function rename(context: CommandContext<Parts>): Promise<Answer> {
  const { internal } = context.server;
  const options = { ...optionsOf(context), force: true };
  const onlyNew = context.command.name === 'renamenx';
  const keys = context.args.slice(0, 2).map((key) => toHold(internal, key));
  return withHeld(context, keys, true, async ([source, target]) => {
    if (source === undefined || target === undefined || source.type === 0) return new Failure('ERR no such key');
    if (onlyNew && target.type !== 0) return 0;
    const failed = await put(context, target, source, options.database);
    if (failed !== undefined) return failed;
    await internal.call(source.shard, DEL, [source.key], options);
    if (target.type === 0) emit(context, NOTE_NEW, target.key, options.database);
    emit(context, NOTE_RENAME_FROM, source.key, options.database);
    emit(context, NOTE_RENAME_TO, target.key, options.database);
    return onlyNew ? 1 : OK;
  });
}

/** Emits a key event. Shards emit none for operations on held keys. */
function emit({ server, connection }: CommandContext<Parts>, event: number, key: Uint8Array, database: number): void {
  server.keyNotes.emit({ event, database, connection: connection.id, key });
}

/** Emits a miss event for each key that does not exist. */
function emitMisses(context: CommandContext<Parts>, keys: readonly HeldKey[]): void {
  const { database } = optionsOf(context);
  for (const { key, type } of keys) if (type === 0) emit(context, NOTE_MISS, key, database);
}

/** An empty result deletes the destination key. */
function emitBitopEvents(
  context: CommandContext<Parts>,
  { key, type }: HeldKey,
  isEmpty: boolean,
  database: number,
): void {
  if (!isEmpty && type === 0) emit(context, NOTE_NEW, key, database);
  if (!isEmpty) emit(context, NOTE_SET, key, database);
  else if (type !== 0) emit(context, NOTE_DEL, key, database);
}

/** Sets `target` to the value and expiry of `source`. Returns an error reply, or undefined on success. */
async function put(
  context: CommandContext<Parts>,
  target: HeldKey,
  source: HeldKey,
  database: number,
): Promise<Answer | undefined> {
  const args = [target.key, text(source.expiry), source.value];
  const options = { ...optionsOf(context), database, force: true };
  const result = await context.server.internal.call(target.shard, PUT, args, options);
  return errorAmong([result]);
}

export function copy(context: CommandContext<Parts>): Promise<Answer> | Answer {
  const { server, args, words } = context;
  const { database } = optionsOf(context);
  let target = database;
  let replace = false;
  for (let i = 2; i < words.length; i++) {
    const word = words[i]?.toLowerCase();
    const next = words[i + 1];
    if (word === 'replace') {
      replace = true;
    } else if (word === 'db' && next !== undefined) {
      if (!/^-?(0|[1-9]\d{0,18})$/.test(next)) return new Failure('ERR value is not an integer or out of range');
      target = Number(next);
      if (target < 0 || target >= server.config.current.databases) return new Failure('ERR DB index is out of range');
      i++;
    } else {
      return new Failure('ERR syntax error');
    }
  }
  const keys = args.slice(0, 2).map((key) => toHold(server.internal, key));
  return withHeld(context, keys, true, async ([from, to]) => {
    if (from === undefined || to === undefined) return 0;
    emitMisses(context, [from]);
    if (from.type === 0) return 0;
    const isThere = await exists(context, to, target);
    if (!replace && isThere) return 0;
    const failed = await put(context, to, from, target);
    if (failed !== undefined) return failed;
    if (!isThere) emit(context, NOTE_NEW, to.key, target);
    emit(context, NOTE_COPY_TO, to.key, target);
    return 1;
  });
}

async function exists(context: CommandContext<Parts>, { shard, key }: HeldKey, database: number): Promise<boolean> {
  const options = { ...optionsOf(context), database, protocol: PROTOCOL_RESP2, force: true };
  const { payload } = await context.server.internal.call(shard, EXISTS, [key], options);
  return payload.toString('latin1') !== ':0\r\n';
}

export function msetnx(context: CommandContext<Parts>): Promise<Answer> | Answer {
  const { server, command, args } = context;
  const keys = keysOf(server.internal, command, args);
  const options = { ...optionsOf(context), force: true };
  return withHeld(context, keys, false, async (held) => {
    if (held.some(({ type }) => type !== 0)) return 0;
    const groups = groupByShard(command, args, keys);
    const results = await Promise.all(
      groups.map((group) => server.internal.call(group.shard, MSET, group.args, options)),
    );
    const error = errorAmong(results);
    if (error === undefined) {
      for (const { key } of held) {
        emit(context, NOTE_NEW, key, options.database);
        emit(context, NOTE_SET, key, options.database);
      }
      return 1;
    }
    // Roll back. Deleting is enough, because none of the keys existed before.
    await Promise.all(held.map(({ shard, key }) => server.internal.call(shard, DEL, [key], options)));
    return error;
  });
}

const BITOPS = new Set(['and', 'or', 'xor', 'not']);

export function bitop(context: CommandContext<Parts>): Promise<Answer> | Answer {
  const { server, args, words } = context;
  const operation = words[0]?.toLowerCase() ?? '';
  if (!BITOPS.has(operation)) return new Failure('ERR syntax error');
  if (operation === 'not' && args.length !== 3) {
    return new Failure('ERR BITOP NOT must be called with a single source key.');
  }
  const keys = args.slice(1).map((key) => toHold(server.internal, key));
  return withHeld(context, keys, true, async ([destination, ...sources]) => {
    if (destination === undefined) return new Failure('ERR syntax error');
    emitMisses(context, sources);
    if (sources.some(({ type }) => type > STRING)) return WRONG_TYPE;
    const values = sources.map(({ value }) => value);
    const request = [args[0] as Uint8Array, destination.key, ...values];
    const options = { ...optionsOf(context), force: true };
    const result = await server.internal.call(destination.shard, BITOP_VALUES, request, options);
    const isEmpty = values.every(({ byteLength }) => byteLength === 0);
    if (result.error === undefined) emitBitopEvents(context, destination, isEmpty, options.database);
    return piecesOf(result);
  });
}

export function lcs(context: CommandContext<Parts>): Promise<Answer> {
  const { server, args } = context;
  const keys = args.slice(0, 2).map((key) => toHold(server.internal, key));
  return withHeld(context, keys, true, async (strings) => {
    emitMisses(context, strings);
    if (strings.some(({ type }) => type > STRING)) {
      return new Failure('ERR The specified keys must contain string values');
    }
    const request = [...strings.map(({ value }) => value), ...args.slice(2)];
    const options = { ...optionsOf(context), force: true };
    return piecesOf(await server.internal.call(strings[0]?.shard ?? 0, LCS_VALUES, request, options));
  });
}
