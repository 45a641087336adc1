/**
 * GROUP INSPECT and CHANGE: the steps of HTTP's conditional writes and of its collections (at-owner.ts).
 * They have a key, so they are routed like any command.
 */

import type { Answer, CommandContext, Handlers } from '../../../acceptor/clients/handler.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { Replication } from '../../../acceptor/replication/replication.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { type Command, commandByName } from '../../../config/commands/table.js';
import { EDIT_CREATING } from '../../../engine/layout/edits.js';
import { Failure, type Value } from '../../../rings/messages/value.js';
import type { ClusterParts } from '../../topology/parts.js';
import { areEdits } from './check-edits.js';
import { collectionTypeOf } from './collection-types.js';
import { COMPARE_AND_SET } from './compare-and-set.js';
import { type CallOnKey, elementsDigest, type Held, lengthOf, withHeld } from './hold-key.js';

type Parts = RequestParts & SchedulingParts & ClusterParts;
type Context = CommandContext<Parts>;

const SYNTAX = new Failure('ERR syntax error');
const NOTHING = Buffer.alloc(0);
const GUARD_LENGTHS: readonly number[] = [1, 2, 32];
const SET = commandByName('set') as Command;
const DEL = commandByName('del') as Command;

function logOf({ server, isQueued }: Context): Replication {
  const log = server.replication();
  if (log === undefined || !server.groups.isPartitioned) throw new Error('this cluster is not partitioned');
  if (isQueued) throw new Error('not allowed in a transaction');
  return log;
}

/**
 * `key reads [command argument...]` replies with the type, expiry, value or digest, and length, and with the encoded
 * reply of a command that reads the collection. All are of one version.
 */
async function inspect(context: Context): Promise<Answer> {
  const { server, connection, args } = context;
  const [key, reads, name, ...rest] = args as [Uint8Array, Uint8Array, ...Uint8Array[]];
  const read = name && commandByName(nameOf(name));
  const words = rest.length + 2;
  if (name !== undefined && !(read && (read.arity < 0 ? words >= -read.arity : words === read.arity))) return SYNTAX;
  const describe = async ({ type: id, expiry, value }: Held, call: CallOnKey): Promise<Value> => {
    const type = collectionTypeOf(id);
    if (type === undefined) return [id, expiry, nameOf(reads) === 'type' ? NOTHING : value, 0, NOTHING];
    const length = await lengthOf(type, call);
    const digest = nameOf(reads) === 'digest' ? await elementsDigest(call) : NOTHING;
    const isOwnRead = read === type.read || (type.name === 'stream' && read?.name === 'xrevrange');
    const elements = read && isOwnRead ? (await call(read.id, ...rest)).pieces.map(takeBytes) : [];
    return [id, expiry, digest, length, Buffer.concat(elements)];
  };
  const log = logOf(context);
  try {
    await log.confirmed();
    return await withHeld(server, key, { database: server.acceptor.records.database(connection) }, describe);
  } catch (error) {
    return new Failure((error as Error).message);
  }
}

/** Takes the arguments of `_compare-and-set`. */
async function change(context: Context): Promise<Answer> {
  const { server, client, connection, args } = context;
  const log = logOf(context);
  if (!GUARD_LENGTHS.includes(args[1]?.length ?? 0) || !(await isChange(server, args.slice(2)))) return SYNTAX;
  const refusal = server.gate.refusal(args.length === 2 ? DEL : SET, server.acceptor.records.database(connection));
  if (refusal !== undefined) return new Failure(refusal);
  return log.change({ server, client, connection, command: COMPARE_AND_SET, args, words: [] });
}

/** Whether these are the arguments of DEL, `_put` or `_edit` after the key. */
async function isChange({ slices }: Parts, args: readonly Uint8Array[]): Promise<boolean> {
  const text = (i: number): string => nameOf(args[i] as Uint8Array);
  if (args.length !== 4) return args.length === 0 || ([2, 3].includes(args.length) && /^\d{1,19}$/.test(text(0)));
  const type = /^\d$/.test(text(1)) ? collectionTypeOf(Number(text(1))) : undefined;
  if (type === undefined || !/^[0-2]$/.test(text(2)) || !/^(-1|\d{1,19})$/.test(text(3))) return false;
  return (type.isOrdered || Number(text(2)) !== EDIT_CREATING) && slices.run(areEdits(args[0] as Uint8Array, type));
}

export const KEY_HANDLERS: Handlers<Parts> = { 'group|change': change, 'group|inspect': inspect };
