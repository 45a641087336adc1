/** Forwards the requests that the acceptor sees one by one. Only scripts and transactions have others in flight. */

import { setTimeout as after } from 'node:timers/promises';
import { type BlockEnd, UNBLOCKED } from '../../../acceptor/clients/blocked.js';
import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, Displaced, Pieces } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { eachKey, isWord } from '../../../config/commands/find-keys.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Command } from '../../../config/commands/table.js';
import { Failure } from '../../../rings/messages/value.js';
import { RELAY_LIBRARY } from '../links/dial.js';
import type { GroupId } from '../protocol/map.js';
import { Call, type CallOptions, encodeRequests, type Received, type Words } from './call.js';
import type { Relay } from './relay.js';
import type { Relays } from './relays.js';
import { divide, join } from './split.js';

/** A longer share of a request gets a relay of its own. */
const SHARED_MAX = 16 * 1024;
/** A tracking client that has read more keys than this must drop all its keys. */
const INVALIDATED_MAX = 1024;
/** XREAD's and XREADGROUP's options are among their first arguments. */
const OPTIONS_MAX = 64;
const SCRIPT_MAX = 1024 ** 2;
/** A relay remembers far fewer scripts than the other node's cache holds. */
const KNOWN_SCRIPTS_MAX = 64;
/** Returns a blocking command to the node of its client, with its arguments as they are now, in base64. */
const ROUTE_AGAIN = 'TRYAGAIN route this again: ';
/** That node may have yet to hear of the move. */
const ROUTE_AGAIN_MS = 10;

export type ForwardingParts = RequestParts &
  SchedulingParts &
  ClientParts &
  Pick<TrackingParts, 'tracking'> & {
    /** Looks up a script by its digest, or else adds it to this node's cache. One byte per character. */
    readonly sourceOf: (text: string, isSha: boolean) => string | undefined;
  };

export const begins = (reply: Received, text: string): boolean =>
  !(reply instanceof Failure) && Buffer.concat(reply, text.length).toString('latin1') === text;

const mayBlock = (command: Command, args: readonly Uint8Array[]): boolean =>
  command.flags.has('blocking') &&
  (command.group !== 'stream' || args.slice(0, OPTIONS_MAX).some((word) => isWord(word, 'block')));

export const mayWrite = (command: Command): boolean =>
  command.flags.has('write') || (runsScript(command) && !command.flags.has('readonly'));

export const answerOf = (reply: Received): Answer => (reply instanceof Failure ? reply : new Pieces(reply));

function displacedIn(reply: readonly Buffer[]): Displaced {
  const words = Buffer.concat(reply)
    .toString('latin1', 1 + ROUTE_AGAIN.length)
    .split(',');
  return new Displaced(words.map((word) => Buffer.from(word, 'base64')));
}

export class SingleForwarder {
  readonly #server: ForwardingParts;
  readonly relays: Relays;

  constructor(server: ForwardingParts, relays: Relays) {
    this.#server = server;
    this.relays = relays;
  }

  /** Resolves to the last reply. */
  async ask(
    relay: Relay,
    sender: Connection,
    requests: Iterable<Words>,
    how: CallOptions,
    onSent?: () => void,
  ): Promise<Received> {
    const call = new Call(sender, await this.#server.slices.run(encodeRequests(requests)), how);
    relay.send(call);
    onSent?.();
    return call.reply;
  }

  /** Whether the client's current request may use `pipelined`. */
  mayPipeline(sender: Connection): boolean {
    return sender.onProposed !== undefined && this.relays.mayOwn(sender);
  }

  /** Has `send` use the client's own relay. Once that calls `pass`, the client's later requests go on. */
  async pipelined(
    group: GroupId,
    sender: Connection,
    send: (relay: Relay, pass: () => void) => Promise<Received>,
  ): Promise<Answer> {
    sender.forwarded++;
    try {
      return answerOf(await send(this.relays.own(group, sender), () => sender.onProposed?.(true)));
    } finally {
      if (--sender.forwarded === 0) this.relays.releaseSender(sender);
    }
  }

  /** A script cannot be sent again behind later requests, so each relay gets its source the first time. */
  #forwardScript(group: GroupId, sender: Connection, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const how = { writes: mayWrite(command) };
    const whole = this.withSource(command, args);
    return this.pipelined(group, sender, async (relay, pass) => {
      const { scripts } = relay;
      const sha = whole[0] === command.name ? undefined : nameOf(args[0] as Uint8Array);
      if (sha === undefined || !scripts.has(sha)) {
        if (scripts.size === KNOWN_SCRIPTS_MAX) scripts.clear();
        if (sha !== undefined) scripts.add(sha);
        return this.ask(relay, sender, [whole], how, pass);
      }
      const reply = await this.ask(relay, sender, [[command.name, args]], how, pass);
      if (!begins(reply, '-NOSCRIPT')) return reply;
      scripts.clear();
      if (sender.exchanges.length + sender.staged > 1 || sender.isInCommand) return reply;
      sender.hold();
      return this.ask(relay, sender, [whole], how, () => sender.release());
    });
  }

  /** Sends one encoded request, unchecked by the other node: on the shared relay, unless it is long. */
  send(group: GroupId, sender: Connection, request: readonly Uint8Array[], writes: boolean): Promise<Received> {
    const call = new Call(sender, request, { writes });
    const isLong = request.reduce((sum, { length }) => sum + length, 0) > SHARED_MAX;
    const exclusive = isLong ? this.relays.exclusive(group, sender) : undefined;
    (exclusive?.relay ?? this.relays.shared(group, sender)).send(call);
    return exclusive === undefined ? call.reply : call.reply.finally(exclusive.end);
  }

  /** For a command that never waits, and uses no keys besides those that this node has checked. */
  async forwardShared(group: GroupId, client: Client, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const request = await this.#server.slices.run(encodeRequests([[command.name, args]]));
    const reply = await this.send(group, client.connection, request, mayWrite(command));
    this.forbidCaching(client, command, args);
    return answerOf(reply);
  }

  async forward(group: GroupId, client: Client, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const { connection } = client;
    if (runsScript(command) && this.mayPipeline(connection))
      return this.#forwardScript(group, connection, command, args);
    const how = { writes: mayWrite(command), isPatient: mayBlock(command, args) };
    // A wait that went through this node would fail when this node stops.
    if (how.isPatient && connection.hops !== 0 && client.libraryName === RELAY_LIBRARY)
      return new Failure(ROUTE_AGAIN + args.map((arg) => Buffer.from(arg).toString('base64')).join());
    const { relay, end } = this.relays.exclusive(group, connection, connection.user);
    const sent = this.ask(relay, connection, [[command.name, args]], how);
    const whole = this.withSource(command, args);
    let reply = how.isPatient ? await this.#whileBlocked(client, relay, sent) : await sent;
    if (whole[0] !== command.name && begins(reply, '-NOSCRIPT'))
      reply = await this.ask(relay, connection, [whole], how);
    end();
    if (how.isPatient && begins(reply, `-${ROUTE_AGAIN}`)) return after(ROUTE_AGAIN_MS, displacedIn(reply as Buffer[]));
    this.forbidCaching(client, command, args);
    return answerOf(reply);
  }

  /**
   * Turns an EVALSHA into an EVAL if this node knows the script, and remembers that of an EVAL. A client expects a script
   * that it has once sent to be known for all keys.
   */
  withSource({ name }: Command, args: readonly Uint8Array[]): Words {
    if (!name.startsWith('eval') || (args[0] as Uint8Array).length > SCRIPT_MAX) return [name, args];
    const source = this.#server.sourceOf(nameOf(args[0] as Uint8Array), name.startsWith('evalsha'));
    if (source === undefined || !name.startsWith('evalsha')) return [name, args];
    return [name.replace('evalsha', 'eval'), [Buffer.from(source, 'latin1'), ...args.slice(1)]];
  }

  /** The client counts as blocked here too, so that a disconnect or CLIENT UNBLOCK ends the wait at the owner. */
  async #whileBlocked(client: Client, relay: Relay, sent: Promise<Received>): Promise<Received> {
    const { blocked } = this.#server;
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
    const reply = await sent;
    connection.isAsleep = false;
    connection.watch(false);
    blocked.remove(client);
    return ended === 'error' && (begins(reply, '*-1') || begins(reply, '_')) ? UNBLOCKED : reply;
  }

  /**
   * Sends each group its keys of an MGET, DEL or the like, and joins the replies. This node's own share takes a relay
   * too, and so is served like any request.
   */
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
