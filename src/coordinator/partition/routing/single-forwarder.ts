/**
 * Forwards the requests that the acceptor sees one by one. Most *overlap* with their client's other requests: they
 * follow those on the same relays, and the connection waits only until this node has done its own part. A request that
 * takes another relay first waits for the earlier replies, and the connection then waits for its reply.
 */

import { setTimeout as after } from 'node:timers/promises';
import type { User } from '../../../acceptor/acl/user.js';
import { type BlockEnd, UNBLOCKED } from '../../../acceptor/clients/blocked.js';
import type { Client } from '../../../acceptor/clients/client.js';
import { type Answer, Displaced, Pieces } from '../../../acceptor/clients/handler.js';
import type { ClientParts } from '../../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../../acceptor/clients/tracking/tracking.js';
import type { Connection } from '../../../acceptor/connection/connection.js';
import { encodeReply } from '../../../acceptor/connection/resp.js';
import type { RequestParts } from '../../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../../acceptor/scheduling/parts.js';
import { atOnce } from '../../../acceptor/scheduling/slices.js';
import { andThen } from '../../../acceptor/scheduling/work.js';
import { takeBytes } from '../../../acceptor/shards/reference.js';
import { ARGS_AT_ONCE } from '../../../acceptor/turn/acceptor-requests.js';
import { isAwaitable } from '../../../config/commands/blocking.js';
import { eachKey, isWord } from '../../../config/commands/find-keys.js';
import { runsScript } from '../../../config/commands/queueing.js';
import type { Command } from '../../../config/commands/table.js';
import { SCRIPT_KNOWN, SCRIPT_PUSHES, SCRIPT_WRITES } from '../../../engine/layout/routes.js';
import { Failure, type Value } from '../../../rings/messages/value.js';
import { RELAY_LIBRARY } from '../links/dial.js';
import type { GroupId } from '../protocol/map.js';
import {
  answerOf,
  begins,
  bytesOf,
  Call,
  type CallOptions,
  encodeRequests,
  errorOf,
  type GroupRequest,
  groupRequest,
  isNull,
  type Received,
  type Words,
} from './call.js';
import type { CrossSlot } from './cross-slot.js';
import type { Relay } from './relay.js';
import type { Relays } from './relays.js';
import type { RouteTable } from './route-table.js';
import { waitAtLimit, waitForReplies } from './send-window.js';
import { divide, join, type Share } from './split.js';

/** A longer request gets a relay of its own. */
export const SHARED_MAX = 512 * 1024;
/** A tracking client that has read more keys than this must drop all its keys. */
const INVALIDATED_MAX = 1024;
/** XREAD's and XREADGROUP's options are among their first arguments. */
const OPTIONS_MAX = 64;
export const SCRIPT_MAX = 1024 ** 2;
/** A relay remembers far fewer scripts than the other node's cache holds. */
const KNOWN_SCRIPTS_MAX = 128;
/** Returns a blocking command to the node of its client, with its arguments as they are now, in base64. */
const ROUTE_AGAIN = 'TRYAGAIN route this again: ';
/** That node may have yet to hear of the move. */
const ROUTE_AGAIN_MS = 10;

export type ForwardingParts = RequestParts & SchedulingParts & ClientParts & Pick<TrackingParts, 'tracking'>;

export type SingleParts = ForwardingParts & {
  /** Looks up a script by its digest, or else adds it to this node's cache. One byte per character. */
  readonly sourceOf: (text: string, isSha: boolean) => string | undefined;
  /** The commands that a script may call. Undefined unless it keeps to its declared keys for certain. */
  readonly callsOf: (command: Command, args: readonly Uint8Array[]) => readonly Command[] | undefined;
};

/** Whether a user who may run a script on its declared keys may also make these calls on them. */
function allowsAll({ selectors: [root, other] }: User, calls: readonly Command[] | undefined): boolean {
  const isAllowed = (call: Command): boolean => call.group !== 'pubsub' && root.allowsCommand(call, undefined);
  return other === undefined && calls?.every(isAllowed) === true;
}

const mayBlock = (command: Command, args: readonly Uint8Array[]): boolean =>
  command.flags.has('blocking') &&
  (command.group !== 'stream' || args.slice(0, OPTIONS_MAX).some((word) => isWord(word, 'block')));

export const mayWrite = (command: Command): boolean =>
  command.flags.has('write') || (runsScript(command) && !command.flags.has('readonly'));

/** Whether a request is short enough to be encoded in one step, and to share a relay. */
export const isShort = (args: readonly Uint8Array[]): boolean =>
  args.length <= ARGS_AT_ONCE && bytesOf(args) <= SHARED_MAX;

/** Whether the client has sent nothing after its `count` oldest unanswered requests, which may then be sent again. */
export const isLone = (sender: Connection, count = 1): boolean =>
  sender.exchanges.length + sender.staged <= count && !sender.command.isRunning;

type Script = readonly [command: Command, args: readonly Uint8Array[]];

/** This node's group, and how to run its share of a request. */
export interface Here {
  readonly group: GroupId | undefined;
  readonly run: (args: readonly Uint8Array[]) => Answer | Promise<Answer>;
}

function displacedIn(reply: readonly Buffer[]): Displaced {
  const words = Buffer.concat(reply)
    .toString('latin1', 1 + ROUTE_AGAIN.length)
    .split(',');
  return new Displaced(words.map((word) => Buffer.from(word, 'base64')));
}

/** Runs this node's part of the client's current command. A move waits for that part, but not for the others. */
export async function runShare(sender: Connection, run: () => Answer | Promise<Answer>): Promise<Received> {
  const commands = sender.command.ended;
  sender.command.setDiverted(false);
  const answer = await run();
  if (sender.command.ended === commands) sender.command.setDiverted(true);
  if (answer instanceof Pieces) return answer.pieces.map(takeBytes);
  return answer instanceof Failure ? answer : [encodeReply(answer as Value, 2)];
}

export class SingleForwarder {
  readonly #server: SingleParts;
  readonly #table: RouteTable;
  readonly #crossSlot: CrossSlot;
  readonly relays: Relays;

  constructor(server: SingleParts, relays: Relays, table: RouteTable, crossSlot: CrossSlot) {
    this.#crossSlot = crossSlot;
    this.#server = server;
    this.#table = table;
    this.relays = relays;
  }

  /** Resolves to the last reply. */
  async ask(relay: Relay, sender: Connection, requests: Iterable<Words>, how: CallOptions): Promise<Received> {
    const call = new Call(sender, await this.#server.slices.run(encodeRequests(requests)), how);
    relay.send(call);
    return call.reply;
  }

  /** Resolves when the requests before the client's current command have been answered. Undefined if they have. */
  afterEarlier(sender: Connection): Promise<void> | undefined {
    return sender.exchanges.length === 0 ? undefined : this.#server.acceptor.units.afterReplies(sender);
  }

  /**
   * Sends requests behind the client's earlier requests, calls `runHere` for this node's part, and resolves to all replies.
   * With `isLast`, the client's next request starts when this node is done. No wait may come between choosing the groups
   * and this call, because the routes could change.
   */
  async scatter<Own = undefined>(
    sender: Connection,
    outgoing: readonly GroupRequest[],
    runHere?: () => Own | Promise<Own>,
    isLast = true,
  ): Promise<[Received[], Own]> {
    const { onProposed } = sender;
    const replies = outgoing.map((request) => {
      const call = new Call(sender, request.chunks, request);
      this.relays.shared(request.group, sender).send(call);
      return call.reply;
    });
    sender.forwarded.add(1, outgoing[0]?.isUnit);
    if (outgoing.length !== 0) waitAtLimit(sender);
    try {
      const own = runHere && (await runHere());
      if (isLast) onProposed?.(true);
      const received = await Promise.all(replies);
      sender.forwarded.noteReplies(1, bytesOf(received.flatMap((reply) => (reply instanceof Failure ? [] : reply))));
      return [received, own as Own];
    } finally {
      sender.forwarded.add(-1);
      this.relays.releaseSender(sender);
    }
  }

  /**
   * A script cannot be sent again behind later requests, so each relay gets its source the first time. `whole` is from
   * `withSource`.
   */
  async #forwardScript(group: GroupId, client: Client, [command, args]: Script, whole: Words): Promise<Answer> {
    const sender = client.connection;
    const runsAlone = sender.onProposed === undefined;
    const send = async (words: Words): Promise<Received> =>
      (
        await this.scatter(sender, [{ ...groupRequest(group, [words], mayWrite(command)), isUnit: true }])
      )[0][0] as Received;
    const relay = this.relays.shared(group, sender);
    const { scripts } = relay;
    const dialect = this.#server.acceptor.records.dialect(sender);
    const sha = whole[0] === command.name ? undefined : nameOf(args[0] as Uint8Array);
    const isKnown = sha !== undefined && scripts.has(sha);
    if (!isKnown && scripts.size === KNOWN_SCRIPTS_MAX) relay.forgetScripts();
    if (sha !== undefined) scripts.add(sha);
    let reply = await send(isKnown ? [command.name, args] : whole);
    if (isKnown && begins(reply, '-NOSCRIPT')) {
      relay.forgetScripts();
      if (!runsAlone && !isLone(sender)) return answerOf(reply);
      const repeated = send(whole);
      // The keys may have moved meanwhile, so a later request could overtake it.
      waitForReplies(sender);
      reply = await repeated;
    }
    const isRepeatable = errorOf(reply) === undefined && (sha === undefined || scripts.has(sha));
    if (isRepeatable && this.#crossSlot.splits(client)) this.#enterScript(group, dialect, [command, args]);
    this.forbidCaching(client, command, args);
    return answerOf(reply);
  }

  /** Lets the framer forward the script's next runs on the same relay. */
  #enterScript(group: GroupId, dialect: number, [command, args]: Script): void {
    const calls = this.#server.callsOf(command, args);
    if (calls === undefined) return;
    const traits =
      SCRIPT_KNOWN | (mayWrite(command) ? SCRIPT_WRITES : 0) | (calls.some(isAwaitable) ? SCRIPT_PUSHES : 0);
    this.#table.enterScript(command, args[0] as Uint8Array, group, dialect, traits);
  }

  /** The other node does not check what a script on a shared relay does against the user's rules. */
  #needsRules({ user }: Connection, script: Script): boolean {
    return user?.isUnrestricted === false && !allowsAll(user, this.#server.callsOf(...script));
  }

  /** Sends one request, which the other node does not check against the user's rules. It overlaps unless it is long. */
  async send(sender: Connection, request: GroupRequest): Promise<Received> {
    if (bytesOf(request.chunks) <= SHARED_MAX) return (await this.scatter(sender, [request]))[0][0] as Received;
    await this.afterEarlier(sender);
    return this.#sendAlone(sender, request);
  }

  #sendAlone(sender: Connection, request: GroupRequest): Promise<Received> {
    const call = new Call(sender, request.chunks, request);
    const { relay, end } = this.relays.exclusive(request.group, sender);
    relay.send(call);
    return call.reply.finally(end);
  }

  async #sendLong(
    group: GroupId,
    sender: Connection,
    command: Command,
    args: readonly Uint8Array[],
  ): Promise<Received> {
    const chunks = await this.#server.slices.run(encodeRequests([[command.name, args]]));
    await this.afterEarlier(sender);
    return this.#sendAlone(sender, { group, chunks, writes: mayWrite(command) });
  }

  /** For a command that never waits, and uses no keys besides those that this node has checked. */
  async forwardShared(group: GroupId, client: Client, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const { connection } = client;
    const reply = await (isShort(args)
      ? this.send(connection, groupRequest(group, [[command.name, args]], mayWrite(command)))
      : this.#sendLong(group, connection, command, args));
    this.forbidCaching(client, command, args);
    return answerOf(this.#orMiss(connection, command, args, reply));
  }

  #orMiss(sender: Connection, command: Command, args: readonly Uint8Array[], reply: Received): Received {
    const error = errorOf(reply);
    const miss = error === undefined ? undefined : this.#server.misses.replyTo(sender, error, command, args);
    return miss === undefined ? reply : [miss];
  }

  async forward(group: GroupId, client: Client, command: Command, args: readonly Uint8Array[]): Promise<Answer> {
    const { connection } = client;
    const whole = this.withSource(command, args);
    if (runsScript(command) && isShort(whole[1] as Uint8Array[]) && !this.#needsRules(connection, [command, args]))
      return this.#forwardScript(group, client, [command, args], whole);
    const how = { writes: mayWrite(command), isPatient: mayBlock(command, args) };
    // A wait that went through this node would fail when this node stops.
    if (how.isPatient && connection.hops !== 0 && client.libraryName === RELAY_LIBRARY)
      return new Failure(ROUTE_AGAIN + args.map((arg) => Buffer.from(arg).toString('base64')).join());
    if (connection.exchanges.length !== 0) await this.afterEarlier(connection);
    const { relay, end } = this.relays.exclusive(group, connection, connection.user);
    const sent = this.ask(relay, connection, [[command.name, args]], how);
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
    blocked.add(client, { reason: 'keys', end, isRemote: true });
    if (!client.mayBlock || client.isGone || connection.hasHungUp) blocked.end(client, 'timeout');
    connection.watch(true);
    connection.setAsleep(true);
    connection.onAnswered?.();
    const reply = await sent;
    if (ended === 'recalled' && isNull(reply) && !client.isGone) ended = await blocked.wait(client, 'keys');
    connection.setAsleep(false);
    connection.watch(false);
    blocked.remove(client);
    return ended === 'error' && (begins(reply, '*-1') || begins(reply, '_')) ? UNBLOCKED : reply;
  }

  /** Sends each group its keys of an MGET, DEL or the like, and joins the replies. */
  async split(
    ownerOf: (key: Uint8Array) => GroupId,
    client: Client,
    command: Command,
    args: readonly Uint8Array[],
    here: Here,
  ): Promise<Answer> {
    const { slices } = this.#server;
    const { connection } = client;
    const dividing = divide(command, args, ownerOf);
    const isAtOnce = isShort(args);
    // The routes may change while a long request is divided, so this node's share of it takes a relay too.
    const shares = isAtOnce ? atOnce(dividing) : await slices.run(dividing);
    const replies = await (isAtOnce
      ? this.#scatterShares(connection, command, shares, here)
      : Promise.all(shares.map((share) => this.#sendLong(share.group, connection, command, share.args))));
    return this.joinShares(client, command, args, shares, replies);
  }

  joinShares(
    client: Client,
    command: Command,
    args: readonly Uint8Array[],
    shares: readonly Share<unknown>[],
    replies: readonly Received[],
  ): Answer | Promise<Answer> {
    this.forbidCaching(client, command, args);
    const found = shares.map((share, i) =>
      this.#orMiss(client.connection, command, share.args, replies[i] as Received),
    );
    return andThen(this.#server.slices.run(join(command, shares, found)), answerOf);
  }

  async #scatterShares(sender: Connection, command: Command, shares: Share[], here: Here): Promise<Received[]> {
    const own = shares.find(({ group }) => group === here.group);
    const outgoing = shares
      .filter((share) => share !== own)
      .map(({ group, args }) => groupRequest(group, [[command.name, args]], mayWrite(command)));
    if (own === undefined) return (await this.scatter(sender, outgoing))[0];
    const [replies, reply] = await this.scatter(sender, outgoing, () => runShare(sender, () => here.run(own.args)));
    return replies.toSpliced(shares.indexOf(own), 0, reply);
  }

  /** This node does not hear of changes in other groups, so a tracking client must not keep what it has read there. */
  forbidCaching(client: Client, command: Command, args: readonly Uint8Array[]): void {
    if (client.tracking === undefined || command.flags.has('write')) return;
    const keys = args.length > INVALIDATED_MAX ? null : [...eachKey(command, args)].map(({ key }) => nameOf(key));
    if (keys?.length !== 0) this.#server.tracking.notify(client, keys);
  }
}
