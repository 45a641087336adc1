/**
 * Atomic read-modify-write of one key, for HTTP PATCH and conditional requests. Without a log, the key is held
 * (engine/command/hold.ts) and other commands on it wait. With a log, the change is optimistic and retried on conflict.
 */

import { createHash } from 'node:crypto';
import type { Word } from '../../../commands/find-keys.js';
import { type Command, commandById, commandByName, commandId } from '../../../commands/table.js';
import { Failure } from '../../../message/value.js';
import type { ClientParts } from '../../clients/parts.js';
import type { ClusterParts } from '../../cluster/parts.js';
import type { Environment } from '../../environment.js';
import type { Answer, CommandContext } from '../../handler.js';
import type { InProcessClient } from '../../in-process/client.js';
import { ReplyError } from '../../in-process/reply-parser.js';
import type { InternalResult } from '../../internal/internal-result.js';
import type { RequestParts } from '../../internal/parts.js';
import type { Replication } from '../../replicated/replication.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { optionsOf } from '../replies.js';
import { type HeldKey, newToken, readHeld, toHold, withHeld } from './hold-keys.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts & TrackingParts & ClusterParts;

const HOLD = commandId('_hold');
const RELEASE = commandId('_release');
const PUT = commandId('_put');
const DEL = commandId('del');
const CHANGE = commandById(commandId('_compare-and-set')) as Command;
/** A change that stores a value must pass the gate as SET does. */
const SET = commandById(commandId('set')) as Command;
/** Attempts before the client gets TRYAGAIN. */
const ATTEMPTS = 32;
/** The commands for which the client's user needs ACL permission. */
const READ_PERMISSION = commandByName('get') as Command;
const SET_PERMISSION = commandByName('set') as Command;
const DELETE_PERMISSION = commandByName('del') as Command;

/** The change to apply to the key. */
export type Change =
  | { readonly kind: 'none' }
  | { readonly kind: 'delete' }
  /** `expiry` is in Unix milliseconds; 0 means none. */
  | { readonly kind: 'set'; readonly value: Uint8Array; readonly expiry: number | bigint };

export type Held = Omit<HeldKey, 'shard' | 'key'>;

/**
 * Passes the key's current state to `decide`, which may be slow, and applies the change that it returns. Rejects with a
 * `ReplyError` on failure.
 */
export async function compareAndSet(
  server: Parts,
  client: InProcessClient,
  database: number,
  key: Uint8Array,
  decide: (held: Held) => Change | Promise<Change>,
): Promise<void> {
  const { pause, replication } = server;
  const assertAllowed = (command: Command, ...args: readonly Word[]) => {
    const refusal = server.access.refusal(client.identity.connection, command, args);
    if (refusal !== undefined) throw new ReplyError(refusal.text);
  };
  assertAllowed(READ_PERMISSION, key);
  const decideAllowed = async (held: Held): Promise<Change> => {
    const change = await decide(held);
    if (change.kind === 'delete') assertAllowed(DELETE_PERMISSION, key);
    else if (change.kind === 'set') assertAllowed(SET_PERMISSION, key, change.value);
    return change;
  };
  if (pause.mode !== undefined && !(await pause.waitForEnd(client.identity))) throw new Error('the client is gone');
  // Keeps the change atomic with respect to snapshots, and to switching the log on or off.
  return server.longChanges.make(async () => {
    const log = replication();
    if (log !== undefined) return changeThroughLog(server, log, client, database, key, decideAllowed);
    const refused = server.gate.refusal(DELETE_PERMISSION);
    if (refused !== undefined) throw new ReplyError(refused);
    return changeWhileHeld(server, database, key, decideAllowed);
  });
}

async function changeWhileHeld(
  { internal }: RequestParts,
  database: number,
  key: Uint8Array,
  decide: (held: Held) => Change | Promise<Change>,
): Promise<void> {
  const shard = internal.shardOf(key);
  const token = newToken();
  const result = await internal.call(shard, HOLD, [token, Buffer.from('1'), key], { database });
  try {
    throwIfError(result);
    const [held] = readHeld(result);
    const change = await decide(held as Held);
    if (change.kind === 'none') return;
    const options = { database, force: true };
    if (change.kind === 'delete') throwIfError(await internal.call(shard, DEL, [key], options));
    else
      throwIfError(await internal.call(shard, PUT, [key, Buffer.from(String(change.expiry)), change.value], options));
  } finally {
    void internal.call(shard, RELEASE, [token], { force: true });
  }
}

/**
 * With a log, a key cannot be held while `decide` runs. Instead the log entry carries a digest of the state that was
 * read and takes effect only if the key still matches. Otherwise the key is read again and `decide` runs again.
 */
async function changeThroughLog(
  server: Parts,
  log: Replication,
  client: InProcessClient,
  database: number,
  key: Uint8Array,
  decide: (held: Held) => Change | Promise<Change>,
): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    await log.confirmed().catch((error: Error) => {
      throw new ReplyError(error.message);
    });
    const held = await readKey(server, database, key);
    const change = await decide(held);
    if (change.kind === 'none') return;
    const args = [key, digestOf(held)];
    const refused = change.kind === 'set' ? server.gate.refusal(SET) : undefined;
    if (refused !== undefined) throw new ReplyError(refused);
    if (change.kind === 'set') args.push(Buffer.from(String(change.expiry)), Buffer.from(change.value));
    const { connection } = client.identity;
    const answer = await log.change({ server, client: client.identity, connection, command: CHANGE, args, words: [] });
    if (answer instanceof Failure) throw new ReplyError(answer.text);
    if (answer === 1) return;
  }
  throw new ReplyError('TRYAGAIN the key is changed by others all the time');
}

async function readKey({ internal }: RequestParts, database: number, key: Uint8Array): Promise<Held> {
  const shard = internal.shardOf(key);
  const token = newToken();
  const result = await internal.call(shard, HOLD, [token, Buffer.from('1'), key], { database });
  void internal.call(shard, RELEASE, [token], { force: true });
  throwIfError(result);
  return readHeld(result)[0] as Held;
}

function digestOf({ type, expiry, value }: Held): Buffer {
  return createHash('sha256').update(`${type} ${expiry} `).update(value).digest();
}

/** `_compare-and-set key digest [expiry value]`: sets or deletes the key if it matches `digest`. Returns 1 or 0. */
export function compareAndSetChange(context: CommandContext<Parts>): Promise<Answer> | Answer {
  const { server, args } = context;
  const [key, digest, expiry, value] = args as [Uint8Array, Uint8Array, Uint8Array?, Uint8Array?];
  return withHeld(context, [toHold(server.internal, key)], true, async ([held]) => {
    if (held === undefined || !digestOf(held).equals(digest)) return 0;
    const options = { ...optionsOf(context), force: true };
    const isSet = expiry !== undefined && value !== undefined;
    const result = await (isSet
      ? server.internal.call(held.shard, PUT, [key, expiry, value], options)
      : server.internal.call(held.shard, DEL, [key], options));
    return result.error === undefined ? 1 : new Failure(result.error);
  });
}

function throwIfError({ error }: InternalResult): void {
  if (error !== undefined) throw new ReplyError(error);
}
