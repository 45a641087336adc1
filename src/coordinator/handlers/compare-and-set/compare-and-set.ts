/**
 * Atomic read-modify-write of one key, for HTTP PATCH and conditional requests. Without a log, the key is held
 * (engine/command/hold.ts) and other commands on it wait. With a log, the change is optimistic and retried on conflict.
 */

import { createHash } from 'node:crypto';
import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { InProcessClient } from '../../../acceptor/clients/in-process/client.js';
import { ReplyError } from '../../../acceptor/clients/in-process/reply-parser.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import { parseReply } from '../../../acceptor/internal/parse-reply.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { type Command, commandById, commandByName, commandId } from '../../../config/commands/table.js';
import { EDIT_CREATING, EDIT_EXISTING, EDIT_REPLACING } from '../../../engine/layout/edits.js';
import { Failure } from '../../../rings/messages/value.js';
import { optionsOf } from '../../request/replies.js';
import type { ClusterParts } from '../../topology/parts.js';
import { changeKey, inspectKey } from './at-owner.js';
import { type CollectionType, collectionTypeOf } from './collection-types.js';
import { type CallOnKey, elementsDigest, type Held, withHeld } from './hold-key.js';

type Parts = Environment & RequestParts & SchedulingParts & ClientParts & TrackingParts & ClusterParts;

const PUT = commandId('_put');
const EDIT = commandId('_edit');
export const COMPARE_AND_SET = commandById(commandId('_compare-and-set')) as Command;
const GET = commandByName('get') as Command;
const SET = commandByName('set') as Command;
const DEL = commandByName('del') as Command;
const PEXPIRE = commandByName('pexpire') as Command;
/** Attempts before the client gets TRYAGAIN. */
const ATTEMPTS = 32;

export const KEEP_EXPIRY = -1;

/** Edits to a collection. `list` has the format of engine/layout/edits.ts. */
export interface Edits {
  readonly type: CollectionType;
  readonly list: Uint8Array;
  /** The commands that the edits stand for. */
  readonly commands: readonly Command[];
}

/** `upsert` is for an ordered type, and holds whether or not the key exists by then. */
const MODES = { edit: EDIT_EXISTING, replace: EDIT_REPLACING, upsert: EDIT_CREATING } as const;

/** The new digest, after edits that depend on the old one, and the ID of the last stream entry added. */
export type Outcome = [digest: Uint8Array | null, entryId: string | null];

/** The change to apply to the key. `expiry` is in Unix milliseconds; 0 means none. Edits also take KEEP_EXPIRY. */
export type Change =
  | { readonly kind: 'delete' }
  | {
      readonly kind: 'set';
      readonly value: Uint8Array;
      readonly expiry: number | bigint;
      /** The string keeps its tags, staleness and memcached flags. */
      readonly amends?: boolean;
    }
  | { readonly kind: keyof typeof MODES; readonly edits: Edits; readonly expiry: number };

/** A key, and the client that acts on it. */
export interface KeyAccess {
  readonly client: InProcessClient;
  readonly database: number;
  readonly key: Uint8Array;
}

/** What a decision depends on: only the key's type, also a string's value, or also the digest of a collection. */
export type Reads = 'type' | 'string' | 'digest';

type Decide = (held: Held) => Promise<Change>;

/** Throws a `ReplyError` unless the client's user may run `command` on the key. */
export function assertAllowed(server: Parts, { client, key }: KeyAccess, command: Command): void {
  const refusal = server.access.refusal(client.identity.connection, command, [key]);
  if (refusal !== undefined) throw new ReplyError(refusal.text);
}

/** Throws a `ReplyError` if the key is in the leaderless database. `what` needs to hold a key in its shard. */
export function assertInShards({ client }: KeyAccess, what: string): void {
  if (client.identity.connection.isLeaderless)
    throw new ReplyError(`ERR the leaderless database has no ${what}: send commands or a script instead`);
}

function assertGateOpen({ gate }: Parts, command: Command, database: number): void {
  const refusal = gate.refusal(command, database);
  if (refusal !== undefined) throw new ReplyError(refusal);
}

/**
 * Passes the key's current state to `decide`, which may be slow, and applies the change that it returns. Rejects
 * with a `ReplyError` on failure.
 */
export async function compareAndSet(server: Parts, access: KeyAccess, reads: Reads, decide: Decide): Promise<Outcome> {
  const { pause, replication } = server;
  const { client, database, key } = access;
  assertInShards(access, 'PATCH, ETag conditions, conditional DELETE or PUT of collections');
  if (reads !== 'type') assertAllowed(server, access, GET);
  const decideAllowed: Decide = async (held) => {
    const type = collectionTypeOf(held.type);
    if (type !== undefined && reads === 'digest') assertAllowed(server, access, type.read);
    const change = await decide(held);
    for (const command of equivalentCommands(change, held)) {
      assertAllowed(server, access, command);
      assertGateOpen(server, command, database);
      server.monitors.showCommand(client.identity.connection, command, [command.name, key]);
    }
    return change;
  };
  if (pause.mode !== undefined && !(await pause.waitForEnd(client.identity))) throw new Error('the client is gone');
  // Keeps the change atomic with respect to snapshots, and to switching the log on or off.
  return server.longChanges.make(async () => {
    const log = replication();
    if (log !== undefined) return changeThroughLog(server, log, access, reads, decideAllowed);
    assertGateOpen(server, DEL, database);
    return withHeld(server, key, { database }, async (held, call) => {
      const change = await decideAllowed(await stateOf(held, call, reads));
      return apply(call, argumentsOf(change), reads);
    });
  });
}

/** The commands that a Redis client would need for the change. */
function equivalentCommands(change: Change, held: Held): readonly Command[] {
  if (change.kind === 'delete') return [DEL];
  if (change.kind === 'set') return [SET];
  const commands = [...change.edits.commands];
  if (commands.length === 0) commands.push(change.edits.type.add);
  if (change.kind === 'replace' && held.type !== 0) commands.push(DEL);
  if (change.expiry > 0) commands.push(PEXPIRE);
  return commands;
}

async function stateOf(held: Held, call: CallOnKey, reads: Reads): Promise<Held> {
  if (reads !== 'digest' || collectionTypeOf(held.type) === undefined) return held;
  return { ...held, value: await elementsDigest(call) };
}

/** The arguments of DEL, `_put` or `_edit` after the key. Their number tells which. */
function argumentsOf(change: Change): readonly Uint8Array[] {
  if (change.kind === 'delete') return [];
  const text = (number: number | bigint) => Buffer.from(String(number));
  if (change.kind === 'set') return [text(change.expiry), change.value, ...(change.amends ? [text(1)] : [])];
  return [change.edits.list, ...[change.edits.type.id, MODES[change.kind], change.expiry].map(text)];
}

async function apply(call: CallOnKey, args: readonly Uint8Array[], reads: Reads): Promise<Outcome> {
  const command = args.length === 0 ? DEL.id : args.length <= 3 ? PUT : EDIT;
  const { payload, references } = await call(command, ...args);
  if (command !== EDIT) return [null, null];
  const reply = parseReply(payload, references);
  return [reads === 'digest' ? await elementsDigest(call) : null, Buffer.isBuffer(reply) ? reply.toString() : null];
}

/**
 * With a log, a key cannot be held while `decide` runs. Instead the log entry carries a guard for the state that was
 * read and takes effect only if the key still matches. Otherwise the key is read again and `decide` runs again.
 */
async function changeThroughLog(
  server: Parts,
  log: Replication,
  { client, database, key }: KeyAccess,
  reads: Reads,
  decide: Decide,
): Promise<Outcome> {
  const read = async (): Promise<Held> => {
    if (server.routing.isDivided) return inspectKey(server, { database, key }, reads);
    await log.confirmed().catch((error: Error) => {
      throw new ReplyError(error.message);
    });
    return withHeld(server, key, { database }, (found, call) => stateOf(found, call, reads));
  };
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const held = await read();
    const change = await decide(held);
    // Concurrent edits without a condition must not conflict.
    const guarded = reads === 'string' && collectionTypeOf(held.type) !== undefined ? 'type' : reads;
    const guard = change.kind === 'upsert' ? Buffer.of(0, change.edits.type.id) : guardOf(held, guarded);
    const args = [key, guard, ...argumentsOf(change)];
    const { connection } = client.identity;
    const answer = server.routing.checksKeys
      ? await changeKey(server, database, args)
      : await log.change({
          server,
          client: client.identity,
          connection,
          command: COMPARE_AND_SET,
          args,
          words: [],
        });
    if (answer instanceof Failure) throw new ReplyError(answer.text);
    if (answer !== 0) return answer as Outcome;
  }
  throw new ReplyError('TRYAGAIN the key is changed by others all the time');
}

/** The type as one byte (feature level 2), or a hash of the whole state. */
function guardOf({ type, expiry, value }: Held, reads: Reads): Buffer {
  return reads === 'type' ? Buffer.of(type) : createHash('sha256').update(`${type} ${expiry} `).update(value).digest();
}

/**
 * `_compare-and-set key guard argument...`. A short guard lists the allowed types; two need feature level 3. Returns 0
 * if the key does not match, else an Outcome.
 */
export async function compareAndSetChange(context: CommandContext<Parts>): Promise<Answer> {
  const [key, guard, ...args] = context.args as [Uint8Array, Uint8Array, ...Uint8Array[]];
  const { database, logged } = optionsOf(context);
  const reads = guard.byteLength <= 2 ? 'type' : 'digest';
  try {
    return await withHeld(context.server, key, { database, logged }, async (held, call) => {
      const state = await stateOf(held, call, reads);
      const matches = reads === 'type' ? guard.includes(state.type) : guardOf(state, reads).equals(guard);
      return matches ? apply(call, args, reads) : 0;
    });
  } catch (error) {
    if (error instanceof ReplyError) return new Failure(error.message);
    throw error;
  }
}
