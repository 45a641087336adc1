/** The general path of a unit: runs any engine command in steps, and leaves its reply in `call.reply`. */

import { type Command, commandById, commandId } from '../../../config/commands/table.js';
import { WRONG_ARITY } from '../../../config/commands/texts/templates.js';
import { UNDIVIDED_MAX } from '../../../engine/layout/cross-shard.js';
import { DIRECT_IN, DIRECT_OUT } from '../../../engine/layout/memory.js';
import { CALLS_FULL, CALLS_HELD, CONTEXT_DIVIDED, CONTEXT_UNCOUNTED } from '../../../engine/layout/unit.js';
import { payloadEnd } from '../../../rings/messages/reply-records.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { binOf } from '../../partition/protocol/map.js';
import { PAYLOAD } from './call-reply.js';
import type { Argument, Steps } from './contract.js';
import { KEYSPACE } from './keyspace.js';
import type { OpenCall } from './open-call.js';
import { dividePairs, PER_STEP, routeOf, shardOf, sharesOf, slotOfKey } from './routes.js';
import { COPY_STEP, lengthOf, writeShortFrame } from './write-frame.js';

/** With `needsRoom`, the command is refused if memory is full. */
export function runCommand(call: OpenCall, command: Command, args: readonly Argument[], needsRoom: boolean): Steps {
  if (command.spec.split !== undefined) return runSplit(call, command, args, needsRoom);
  return KEYSPACE.get(command.name)?.(call, command, args) ?? runWhole(call, command, args, needsRoom);
}

function* runWhole(call: OpenCall, command: Command, args: readonly Argument[], needsRoom: boolean): Steps {
  const { unit } = call;
  if (!hasWholePairs(call, command, args)) return;
  const shares = yield* sharesOf(command, args, unit.engines.length);
  const home = shares[0]?.shard ?? unit.anyShard();
  if (needsRoom && !unit.hasRoom(home)) {
    call.refuse(command, home);
  } else if (shares.length > 1 && command.keys[0]?.step === 2 && isLarge(args)) {
    yield* call.run(command, yield* dividePairs(command, args, unit.engines.length), CONTEXT_DIVIDED);
  } else {
    yield* call.run(command, shares.length === 0 ? [{ shard: home, args }] : shares, 0);
  }
}

function isLarge(args: readonly Argument[]): boolean {
  return args.length > PER_STEP || args.reduce<number>((sum, arg) => sum + lengthOf(arg), 0) > UNDIVIDED_MAX;
}

/**
 * Refuses a key without a value. The engine's handlers rely on this check, which the framer makes for the requests of
 * clients.
 */
function hasWholePairs({ reply }: OpenCall, command: Command, args: readonly Argument[]): boolean {
  if (routeOf(command).hasPairs && args.length % 2 !== 0) reply.fail(WRONG_ARITY(command.name));
  return !reply.hasFailed;
}

/** MGET, MSET, DEL and their like run key by key. */
function* runSplit(call: OpenCall, command: Command, args: readonly Argument[], needsRoom: boolean): Steps {
  const { unit, reply } = call;
  if (!hasWholePairs(call, command, args)) return;
  const { split } = command.spec;
  const part = commandById(commandId(command.spec.part as string)) as Command;
  const width = routeOf(command).hasPairs ? 2 : 1;
  let sum = 0;
  let work = 0;
  const first = shardOf(args[0] as Argument, unit.engines.length);
  if (needsRoom && !unit.hasRoom(first)) return call.refuse(command, first);
  if (yield* refusesKeys(call, command, args, width)) return;
  if (split === 'array') reply.set(`*${args.length}\r\n`);
  for (let at = 0; at < args.length; at += width) {
    const shard = shardOf(args[at] as Argument, unit.engines.length);
    if (split === 'ok') reply.clear();
    const flags = at === 0 ? 0 : CONTEXT_UNCOUNTED;
    const end = writeShortFrame(unit.use(shard), part.id, args, at, at + width);
    if (end === 0) yield* call.run(part, [{ shard, args: args.slice(at, at + width) }], flags);
    else work += runKey(call, shard, end, flags);
    if (reply.hasFailed) return;
    if (split === 'sum') sum += reply.takeCount();
    if (work < COPY_STEP) continue;
    work = 0;
    yield;
  }
  if (split === 'sum') reply.set(`:${sum}\r\n`);
}

/**
 * In a partitioned cluster: has the engine refuse the whole command if one of its keys is in a bin that is not owned, as
 * it does when all keys are on one shard.
 */
function* refusesKeys(call: OpenCall, command: Command, args: readonly Argument[], width: number): Steps<boolean> {
  const { engines, database } = call.unit;
  const { exports } = engines[0] as Engine;
  for (let at = 0; at < args.length && exports.isPartitioned() !== 0; at += width) {
    const key = args[at] as Argument;
    if (at % PER_STEP === PER_STEP - width) yield;
    if (exports.ownsBin(binOf(database, slotOfKey(key))) !== 0) continue;
    yield* call.run(command, [{ shard: shardOf(key, engines.length), args: args.slice(at, at + width) }], 0);
    return true;
  }
  return false;
}

/** Runs the frame for one key, which never becomes a job. Returns its cost in bytes. */
function runKey({ unit, reply }: OpenCall, shard: number, end: number, flags: number): number {
  const engine = unit.use(shard);
  const result = engine.exports.runCalls(DIRECT_IN, end, unit.context | flags, unit.sequence, 1);
  if (result === CALLS_HELD) unit.host.held(shard);
  reply.addRecord(shard);
  if (result === CALLS_FULL) unit.checkJournal(shard);
  return COPY_STEP / PER_STEP + (end - DIRECT_IN) + (payloadEnd(engine, DIRECT_OUT) - PAYLOAD);
}
