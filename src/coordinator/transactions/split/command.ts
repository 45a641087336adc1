/**
 * A plain client's command on keys of several slots, outside of transactions and scripts, under `cluster-cross-slot split`.
 * It is a unit of one call.
 *
 * Next: unit.ts, or pipelined-batches.ts for an MSET, DEL or the like. An MGET first tries to do without locks
 * (quiet-read.ts), and a blocking command waits in blocking.ts.
 */
import { type Answer, type CommandContext, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { GROUP_LOST, MISSES } from '../../../acceptor/clients/misses.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { slotOf } from '../../../base/slots.js';
import { Failure, OK } from '../../../rings/messages/value.js';
import type { Channel } from '../../partition/locks/channel.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { answerOf, bytesOf, errorOf, type Received } from '../../partition/routing/call.js';
import { GROUP_DOWN } from '../../partition/routing/forwarded.js';
import { isShort, mayWrite } from '../../partition/routing/single-forwarder.js';
import { divide, type Share, splitOf } from '../../partition/routing/split.js';
import type { Batch } from './cohort.js';
import { asFailure, failedPartWay } from './errors.js';
import { runBatch } from './pipelined-batches.js';
import { dialectOf, joinReplies, keysOf, locksOfCall, type Sender, SplitUnit, type UnitParts } from './unit.js';

export type Context = Sender & Pick<CommandContext<UnitParts>, 'command' | 'args'>;

const KILLED = new Failure('ERR the client was killed');

/** Runs `steps` with the locks of all the command's keys. */
export async function underLocks(context: Context, steps: (unit: SplitUnit) => Promise<Answer>): Promise<Answer> {
  const { server, client, command, args } = context;
  const unit = new SplitUnit(server, client, !mayWrite(command));
  for (const lock of await locksOfCall(server, command, args, dialectOf(context).database)) unit.locks.wanted.add(lock);
  const fail = (error: Failure): Failure => (unit.locks.hasEffects ? failedPartWay('command', error.text) : error);
  return (server.routing.locks as NodeLocks).admit(async () =>
    client.isKilled ? NO_REPLY : unit.run(() => steps(unit), fail),
  );
}

/** Makes the command wait for the connection's earlier requests, and the later ones for its reply. */
export async function beginAlone({ server: { routing }, client, connection, command, args }: Context): Promise<void> {
  await routing.runAlone(connection);
  connection.command.setDiverted(true);
  routing.crossSlot.splitUnits++;
  routing.singles.forbidCaching(client, command, args);
}

export const onlyReply = (sent: readonly Received[] | Failure): Received =>
  sent instanceof Failure ? sent : (sent[0] as Received);

export async function splitCommand(context: Context): Promise<Answer> {
  const { server, client, connection, command, args } = context;
  const isDivided = splitOf(command) !== undefined;
  const mayMiss = isDivided && MISSES.has(command.name) && server.misses.replaces(connection, GROUP_LOST);
  const isBatch = isDivided && isShort(args) && dialectOf(context).database === 0;
  if (isBatch && !(mayMiss && args.some((key) => isLost(context, key)))) {
    server.routing.singles.forbidCaching(client, command, args);
    const answer = runBatch(context, batchOf(context));
    return mayMiss ? answer.then(withoutMiss) : answer;
  }
  await beginAlone(context);
  const reply = await callUnderLocks(context);
  return mayMiss && errorOf(reply) === GROUP_LOST ? lookUpSurvivors(context) : answerOf(reply);
}

/** Runs the command as a unit of its own. */
export async function callUnderLocks(context: Context): Promise<Received> {
  let reply: Received = [];
  const outcome = await underLocks(context, async (unit) => {
    reply = onlyReply(await unit.call(context.command, context.args, dialectOf(context)));
    return reply instanceof Failure ? reply : OK;
  });
  return outcome === OK ? reply : outcome instanceof Failure ? outcome : KILLED;
}

/** GROUP_LOST would make all keys of a lookup miss, also those of the other groups. */
export const withoutMiss = <T>(answer: T): T | Failure =>
  answer instanceof Failure && answer.text === GROUP_LOST ? new Failure(GROUP_DOWN) : answer;

function isLost(context: Context, key: Uint8Array): boolean {
  const { routing, groups } = context.server;
  return groups.links.isLost(routing.table.ownerOf(routing.table.routeOfKey(dialectOf(context).database, key)));
}

/** Reads the keys of the groups that are not lost. The others miss. */
async function lookUpSurvivors(context: Context): Promise<Answer> {
  const { server, client, connection, command, args } = context;
  const shares = await server.slices.run(divide(command, args, (key) => isLost(context, key)));
  const survivors = shares.find(({ group: isGone }) => !isGone);
  const reply =
    survivors === undefined ? [] : await callUnderLocks({ server, client, connection, command, args: survivors.args });
  if (errorOf(reply) === GROUP_LOST) return new Failure(GROUP_DOWN);
  const replies = shares.map((share) => (share === survivors ? reply : new Failure(GROUP_LOST)));
  return server.routing.singles.joinShares(client, command, args, shares, replies);
}

/** A flush, or KEYS and its like, whose reply comes from `read`. */
export function onAllKeys(context: Context, read: () => Promise<Answer>): Promise<Answer> {
  const { command, args } = context;
  const dialect = dialectOf(context);
  return underLocks(context, async (unit) => {
    if (mayWrite(command)) return answerOf(onlyReply(await unit.call(command, args, dialect)));
    return unit.readBeside(read, dialect).catch(asFailure);
  });
}

/** An MSET, DEL or the like, which is divided among the groups. */
function batchOf({ command, args }: Context): Batch {
  const slots = keysOf(command, args).map((key) => slotOf(key));
  let shares: readonly Share<Channel>[] = [];
  return {
    slots,
    bytes: bytesOf(args),
    writes: mayWrite(command),
    place: (channelOf) => {
      const channels = slots.map(channelOf).values();
      shares = atOnce(divide(command, args, () => channels.next().value as Channel));
      return shares.map(({ group: channel, args: words }) => ({ channel, requests: [[command.name, words]] }));
    },
    answer: (replies) => answerOf(atOnce(joinReplies(command, shares, replies))),
  };
}
