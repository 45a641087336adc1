/** Forwards the requests that the acceptor sees one by one. Their client has nothing else in flight. */
import { blocks } from '../../../commands/blocking.js';
import { eachKey } from '../../../commands/find-keys.js';
import { runsScript } from '../../../commands/queueing.js';
import type { Command } from '../../../commands/table.js';
import { PROTOCOL_RESP2 } from '../../../engine/layout/batch.js';
import { Failure, Raw } from '../../../message/value.js';
import type { GroupId } from '../../../partition/map.js';
import { type BlockEnd, UNBLOCKED } from '../../clients/blocked.js';
import type { Client } from '../../clients/client.js';
import type { ClientParts } from '../../clients/parts.js';
import type { Connection } from '../../connection/connection.js';
import { type Answer, Pieces } from '../../handler.js';
import type { RequestParts } from '../../internal/parts.js';
import type { SchedulingParts } from '../../scheduling/parts.js';
import type { TrackingParts } from '../../tracking/parts.js';
import { nameOf } from '../../tracking/tracking.js';
import { Call, type CallOptions, encodeRequests, type Words } from './call.js';
import type { Relay } from './relay.js';
import type { Relays } from './relays.js';
import { divide, join } from './split.js';

/** A longer share of a request gets a relay of its own. */
const SHARED_MAX = 16 * 1024;
/** A tracking client that has read more keys than this must drop all its keys. */
const INVALIDATED_MAX = 1024;

export type ErrandParts = RequestParts & SchedulingParts & ClientParts & Pick<TrackingParts, 'tracking'>;

export const mayWrite = (command: Command): boolean =>
  command.flags.has('write') || (runsScript(command) && !command.flags.has('readonly'));

export const answerOf = (reply: Buffer[] | Failure): Answer => (reply instanceof Failure ? reply : new Pieces(reply));

export class Errands {
  readonly #server: ErrandParts;
  readonly relays: Relays;

  constructor(server: ErrandParts, relays: Relays) {
    this.#server = server;
    this.relays = relays;
  }

  /** Resolves to the last reply. */
  async ask(
    relay: Relay,
    sender: Connection,
    requests: Iterable<Words>,
    how: CallOptions,
  ): Promise<Buffer[] | Failure> {
    const call = new Call(sender, await this.#server.slices.run(encodeRequests(requests)), how);
    relay.send(call);
    return call.reply;
  }

  /** Sends one encoded request, unchecked by the other node: on the shared relay, unless it is long. */
  send(
    group: GroupId,
    sender: Connection,
    request: readonly Uint8Array[],
    writes: boolean,
  ): Promise<Buffer[] | Failure> {
    const call = new Call(sender, request, { writes });
    const isLong = request.reduce((sum, { length }) => sum + length, 0) > SHARED_MAX;
    const loan = isLong ? this.relays.borrow(group, sender) : undefined;
    (loan?.relay ?? this.relays.shared(group, sender)).send(call);
    return loan === undefined ? call.reply : call.reply.finally(loan.end);
  }

  async forward(group: GroupId, client: Client, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const { connection } = client;
    const { relay, end } = this.relays.borrow(group, connection, connection.user);
    const isPatient = blocks(command);
    const reply = this.ask(relay, connection, [[command.name, args]], { writes: mayWrite(command), isPatient });
    const answer = isPatient ? await this.#whileBlocked(client, relay, reply) : answerOf(await reply);
    end();
    this.forbidCaching(client, command, args);
    return answer;
  }

  /** The client counts as blocked here too, so that a disconnect or CLIENT UNBLOCK ends the wait at the owner. */
  async #whileBlocked(client: Client, relay: Relay, reply: Promise<Buffer[] | Failure>): Promise<Answer> {
    const { blocked, acceptor } = this.#server;
    const { connection } = client;
    let ended: BlockEnd | undefined;
    const end = (how: BlockEnd): void => {
      ended = how;
      relay.hangUp();
    };
    blocked.add(client, { reason: 'keys', end });
    if (!client.mayBlock || client.isGone || (connection.ended && connection.socket.inProcess !== true))
      blocked.end(client, 'timeout');
    connection.watch(true);
    connection.isAsleep = true;
    connection.onAnswered?.();
    const answer = answerOf(await reply);
    connection.isAsleep = false;
    connection.watch(false);
    blocked.remove(client);
    if (ended === undefined || !(answer instanceof Failure)) return answer;
    const nothing = acceptor.records.protocol(connection) === PROTOCOL_RESP2 ? '*-1\r\n' : '_\r\n';
    return ended === 'error' ? UNBLOCKED : new Raw(Buffer.from(nothing));
  }

  /** This node's own share takes a relay too, and so is served like any request. */
  async split(
    ownerOf: (key: Uint8Array) => GroupId,
    client: Client,
    command: Command,
    args: readonly Uint8Array[],
  ): Promise<Answer> {
    const { slices } = this.#server;
    const shares = await slices.run(divide(command, args, ownerOf));
    const replies = await Promise.all(
      [...shares].map(async ([group, share]) => {
        const request = await slices.run(encodeRequests([[command.name, share.args]]));
        return this.send(group, client.connection, request, mayWrite(command));
      }),
    );
    this.forbidCaching(client, command, args);
    return slices.run(join(command, [...shares.values()], replies));
  }

  /** This node does not hear of changes in other groups, so a tracking client must not keep what it has read there. */
  forbidCaching(client: Client, command: Command, args: readonly Uint8Array[]): void {
    if (client.tracking === undefined || command.flags.has('write')) return;
    const keys = args.length > INVALIDATED_MAX ? null : [...eachKey(command, args)].map(({ key }) => nameOf(key));
    if (keys?.length !== 0) this.#server.tracking.notify(client, keys);
  }
}
