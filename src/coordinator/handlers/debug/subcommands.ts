/** The table of DEBUG subcommands. It covers those that Redis's test suite uses, where they apply here. */

import type { Answer, CommandContext } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import type { Environment } from '../../../acceptor/environment.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { PersistenceParts } from '../../../acceptor/persistence.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { ownValue } from '../../../base/own.js';
import { sleepThread } from '../../../base/system/sleep.js';
import { commandId } from '../../../config/commands/table.js';
import { ORDER_THROW, ORDER_TRAP } from '../../../engine/layout/control.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import type { LeaderlessParts } from '../../leaderless/leaderless.js';
import { integerOf, SYNTAX_ERROR } from '../../request/arguments.js';
import { errorAmong, optionsOf } from '../../request/replies.js';
import type { ClusterParts } from '../../topology/parts.js';
import type { ScriptParts } from '../../transactions/scripts/scripts.js';
import { rewriteConfig } from '../server/config.js';
import { digest, digestValue } from './digest.js';
import { hashTableStats, object, otherEncoding, sdslen } from './object.js';
import { protocolReply } from './protocol.js';

const ORDERS: Readonly<Record<string, number>> = { throw: ORDER_THROW, trap: ORDER_TRAP };

/**
 * DEBUG SHARD (not in Redis): injects a shard failure to test recovery. `number THROW|TRAP [DIRECT]`. THROW fails
 * between commands; TRAP fails as if in the middle of a write. The failure happens on the shard's thread or, with
 * DIRECT, the next time the acceptor runs requests on the locked shard.
 */
function failShard({ server }: CommandContext<RequestParts>, words: readonly string[]): Answer {
  const [shard, how = '', where] = words;
  const port = server.ports[integerOf(shard)];
  const order = ownValue(ORDERS, how.toLowerCase());
  if (port === undefined) return new Failure(`ERR there is no shard ${shard}`);
  if (order === undefined || (where !== undefined && where.toLowerCase() !== 'direct')) return SYNTAX_ERROR;
  port.order(order, where === undefined ? 'ring' : 'direct');
  return OK;
}

const SETNX = commandId('setnx');
/** Maximum requests in flight. */
const MAX_IN_FLIGHT = 1024;
const NEGATIVE = new Failure('ERR value is out of range, must be positive');

/**
 * DEBUG POPULATE: creates test keys in bulk. `count [prefix [size]]`: creates `key:0`, `key:1`... with values of `size`
 * bytes. Existing keys are kept.
 */
async function populate(context: CommandContext<RequestParts>, words: readonly string[]): Promise<Answer> {
  const { internal } = context.server;
  const { database } = optionsOf(context);
  const [countWord, prefix = 'key', sizeWord = '0'] = words;
  const count = integerOf(countWord, NEGATIVE, 0);
  const size = integerOf(sizeWord, NEGATIVE, 0);
  for (let from = 0; from < count; from += MAX_IN_FLIGHT) {
    const to = Math.min(count, from + MAX_IN_FLIGHT);
    const replies = Array.from({ length: to - from }, (_, i) => {
      const key = Buffer.from(`${prefix}:${from + i}`);
      return internal.call(internal.shardOf(key), SETNX, [key, valueAt(from + i, size)], { database });
    });
    const error = errorAmong(await Promise.all(replies));
    if (error !== undefined) return error;
  }
  return OK;
}

/** Returns `value:<i>`, truncated or zero-padded to `size` bytes unless `size` is 0. */
function valueAt(i: number, size: number): Buffer {
  const text = Buffer.from(`value:${i}`);
  return size === 0 ? text : Buffer.concat([text, Buffer.alloc(size)], size);
}

export type Parts = Environment &
  RequestParts &
  SchedulingParts &
  ClientParts &
  TrackingParts &
  PersistenceParts &
  ScriptParts &
  ClusterParts &
  LeaderlessParts;

/** Runs a subcommand. Returning undefined replies OK. */
type Run = (
  context: CommandContext<Parts>,
  words: readonly string[],
  args: readonly Uint8Array[],
) => Answer | Promise<Answer> | undefined;

/** How a subcommand uses the keys in the shards. */
interface KeyUse {
  /** Like any read, it sees all acknowledged writes. */
  readonly reads?: boolean;
  /** It concerns the connection's database, which therefore must not be the leaderless one. */
  readonly isInDatabase?: boolean;
}

const READS_ANY: KeyUse = { reads: true };
const READS_SELECTED: KeyUse = { reads: true, isInDatabase: true };
const WRITES_SELECTED: KeyUse = { isInDatabase: true };

interface Subcommand extends KeyUse {
  /** Minimum and maximum argument count. */
  readonly minArgs: number;
  readonly maxArgs: number;
  readonly usage: string;
  readonly about: string;
  readonly run: Run;
}

const ACTIVE_EXPIRE = commandId('_active-expire');

function entry(
  name: string,
  [minArgs, maxArgs]: readonly [number, number],
  usage: string,
  about: string,
  run: Run,
  use?: KeyUse,
) {
  return [name, { minArgs, maxArgs, usage, about, run, ...use }] as const;
}

/** A no-op, for subcommands that Redis's tests call but that have no meaning here. */
const accept: Run = () => undefined;

const NO_LOADAOF = new Failure('ERR DEBUG LOADAOF is not supported: restart the server to load its stored data');

async function reload({ server }: CommandContext<Parts>, options: readonly string[]): Promise<Answer> {
  if (options.some((word) => word.toLowerCase() !== 'nosave'))
    return new Failure('ERR DEBUG RELOAD only supports the NOSAVE option');
  const saves = options.length === 0;
  try {
    await server.logControl().reload(saves);
  } catch (error) {
    return new Failure(`ERR DEBUG RELOAD failed: ${(error as Error).message}`);
  }
  if (!saves) server.tracking.invalidateAll();
  return OK;
}

/** Deliberately blocks the acceptor's thread, so that no client is served. */
function sleep(_: CommandContext<Parts>, [seconds = '']: readonly string[]): undefined {
  const ms = Number.parseFloat(seconds) * 1000;
  if (ms > 0) sleepThread(ms);
}

async function setActiveExpire({ server }: CommandContext<Parts>, [word]: readonly string[]): Promise<Answer> {
  const on = Buffer.from(integerOf(word) === 0 ? '0' : '1');
  await Promise.all(server.ports.map(({ shard }) => server.internal.call(shard, ACTIVE_EXPIRE, [on])));
  return OK;
}

const keyOf = (args: readonly Uint8Array[]) => args[0] as Uint8Array;

// biome-ignore format: a table
export const SUBCOMMANDS: ReadonlyMap<string, Subcommand> = new Map<string, Subcommand>([
  entry('change-repl-id', [0, 0], '', 'Has no effect.', accept),
  entry('config-rewrite-force-all', [0, 0], '', 'Like CONFIG REWRITE, with all options.',
    ({ server }) => rewriteConfig(server, { force: true })),
  entry('digest', [0, 0], '', 'Return a signature of all keys and values.', (context) => digest(context), READS_ANY),
  entry('digest-value', [0, Number.POSITIVE_INFINITY], '<key> [<key> ...]', 'Return signatures of values.',
    (context, _, keys) => digestValue(context, keys), READS_SELECTED),
  entry('error', [1, 1], '<string>', 'Return an error with this text.', (_, [text = '']) => new Failure(text)),
  entry('htstats', [1, 1], '<dbid>', 'Return how the keys of a database spread over the shards.',
    (context, [word]) => hashTableStats(context, integerOf(word)), READS_ANY),
  entry('htstats-key', [1, 1], '<key>', 'Always fails: no value is encoded as a hash table.',
    (context, _, args) => otherEncoding(context, keyOf(args),
      'ERR The value stored at the specified key is not represented using an hash table'), READS_SELECTED),
  entry('listpack', [1, 1], '<key>', 'Always fails: no value is encoded as a listpack.',
    (context, _, args) => otherEncoding(context, keyOf(args), 'ERR Not a listpack encoded object.'), READS_SELECTED),
  entry('loadaof', [0, 0], '', 'Not supported.', () => NO_LOADAOF),
  entry('log', [1, 1], '<message>', "Write a message to the server's log.",
    ({ server }, [message = '']) => { server.log.warning(`DEBUG LOG: ${message}`); return undefined; }),
  entry('object', [1, 2], '<key>', 'Show how the value at a key is stored.',
    (context, _, args) => object(context, keyOf(args)), READS_SELECTED),
  entry('pause-cron', [1, 1], '<0|1>', 'Has no effect.', accept),
  entry('populate', [1, 3], '<count> [<prefix>] [<size>]', 'Create key:0, key:1 and so on. Existing keys are kept.',
    (context, words) => populate(context, words), WRITES_SELECTED),
  entry('protocol', [1, 1], '<type>', 'Return a reply of a type: string, integer, double, bignum, null, array, set, ' +
    'map, attrib, push, verbatim, true, false.',
    ({ server, connection }, [type = '']) => protocolReply(type, server.acceptor.records.protocol(connection))),
  entry('quicklist', [1, 2], '<key> [<0|1>]', 'Always fails: no value is stored as a quicklist.',
    (context, _, args) => otherEncoding(context, keyOf(args), 'ERR Not a quicklist encoded object.'), READS_SELECTED),
  entry('quicklist-packed-threshold', [1, 1], '<size>', 'Has no effect.', accept),
  entry('reload', [0, 3], '[NOSAVE]', 'Save the RDB file, unless NOSAVE, and load it. Not with a log.', reload),
  entry('replybuffer', [2, 2], '<PEAK-RESET-TIME|RESIZING> <value>', 'Has no effect.', accept),
  entry('sdslen', [1, 1], '<key>', 'Show the lengths of a key and its value.',
    (context, _, args) => sdslen(context, keyOf(args)), READS_SELECTED),
  entry('set-active-expire', [1, 1], '<0|1>', 'Turn background expiry of keys off or on.', setActiveExpire),
  entry('set-disable-deny-scripts', [1, 1], '<0|1>', 'Forbid or allow DEBUG PROTOCOL and SLEEP in scripts.',
    ({ server }, [word]) => { server.scripts.allowsDebug = integerOf(word) !== 0; return undefined; }),
  entry('set-skip-checksum-validation', [1, 1], '<0|1>', 'Has no effect.', accept),
  entry('shard', [2, 3], '<number> <THROW|TRAP> [DIRECT]',
    "Make a shard fail between commands (THROW) or within one (TRAP). DIRECT: on the acceptor's thread.", failShard),
  entry('sleep', [1, 1], '<seconds>', 'Block the server for this long. Decimals allowed.', sleep),
]);
