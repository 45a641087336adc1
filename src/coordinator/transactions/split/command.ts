/**
 * A plain client's command on keys of several slots, outside of transactions and scripts, under `cluster-cross-slot split`.
 * It is a unit of one call.
 *
 * Next: unit.ts. An MGET first tries to do without locks (quiet-read.ts), and a blocking command waits in blocking.ts.
 */
import { type Answer, type CommandContext, NO_REPLY } from '../../../acceptor/clients/handler.js';
import { Failure } from '../../../rings/messages/value.js';
import type { Dialect } from '../../partition/locks/channel.js';
import type { NodeLocks } from '../../partition/locks/node-locks.js';
import { answerOf, type Received } from '../../partition/routing/call.js';
import { mayWrite } from '../../partition/routing/single-forwarder.js';
import { failedPartWay } from './errors.js';
import { locksOfCall, SplitUnit, type UnitParts } from './unit.js';

export type Context = Pick<CommandContext<UnitParts>, 'server' | 'client' | 'connection' | 'command' | 'args'>;

export function dialectOf({ server, connection }: Pick<Context, 'server' | 'connection'>): Dialect {
  const { records } = server.acceptor;
  return { database: records.database(connection), protocol: records.protocol(connection) };
}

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
  const { command, args } = context;
  await beginAlone(context);
  return underLocks(context, async (unit) => answerOf(onlyReply(await unit.call(command, args, dialectOf(context)))));
}
