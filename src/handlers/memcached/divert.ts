/** In a cluster of several groups: the memcached requests that the framer could neither stage nor forward. */
import type { Command } from '../../commands/table.js';
import { MEMCACHED_TEXTS } from '../../commands/texts/memcached.js';
import { PROTOCOL_MEMCACHED_BINARY } from '../../engine/layout/batch.js';
import { MC_BITS, MC_MODE, MC_QUIET, MODE_SET } from '../../engine/layout/memcached.js';
import { Failure } from '../../message/value.js';
import type { GroupId } from '../../partition/protocol/map.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import { continues, encodeMemcached, isRefusal, trimReply } from '../../partition/routing/memcached.js';
import type { Diversion } from '../../partition/routing/routing.js';
import { type Answer, Pieces } from '../../clients/handler.js';
import { readRequest, tooLarge } from './binary.js';
import type { MemcachedParts } from './parts.js';

export function divertMemcached(
  { routing, acceptor }: MemcachedParts['server'],
  connection: Connection,
  command: Command,
  args: readonly Uint8Array[],
): Diversion {
  const protocol = acceptor.records.protocol(connection);
  const forward = async (group: GroupId): Promise<Answer> => {
    const send = () =>
      routing.singles.send(group, connection, encodeMemcached(command, args), command.flags.has('write'));
    if (isRefusal(command)) {
      const options = Buffer.from(args[1] as Uint8Array);
      if (options.readUInt32LE(MC_MODE) === MODE_SET) await send();
      if (protocol === PROTOCOL_MEMCACHED_BINARY) return new Pieces([tooLarge(readRequest(args))]);
      const isQuiet = (options.readUInt32LE(MC_BITS) & MC_QUIET) !== 0;
      return new Pieces(isQuiet ? [] : [Buffer.from(MEMCACHED_TEXTS.MC_TOO_LARGE)]);
    }
    const reply = await send();
    return reply instanceof Failure
      ? reply
      : new Pieces([trimReply(Buffer.concat(reply), protocol, continues(command, args))]);
  };
  return routing.carryOut(connection, () =>
    routing.planFor(connection, routing.table.locate(command, { args }, 0), forward),
  );
}
