/**
 * The ways to run a command. The framer (engine/wire/route.ts) chooses among the first four by itself. It stops at any
 * other request, and this file checks it, records its statistics and chooses its way.
 *
 *   request                                  way                                  start reading at
 *   keys on one shard, or split by key       batch, on the shard or this thread   acceptor/turn/dispatcher.ts
 *     with a log, if it writes               batch in a log entry                 replication/log-lane.ts
 *     if it outlasts a slice                 job, continued by the shard          engine/job/job.ts
 *   short, with keys in another group        forwarded in a bundle                partition/routing/forwarder.ts
 *   any other with keys in another group     forwarded alone, or MOVED            partition/routing/routing.ts
 *     of several slots, if they are split    its steps, under slot locks          transactions/split/command.ts
 *   very many keys, or whole databases       a part for each shard                multi-shard/spread.ts
 *   FT.SEARCH, FT.INFO                       a job on each shard of all groups    search/search.ts
 *   RENAME, SINTER, ... over several shards  cross-shard command in a lock round  multi-shard/cross-shard.ts
 *     with a log, if either writes           local change, on every node          replication/local-changes.ts
 *   BLPOP, ...; a write to a waited key      call in a lock round                 blocking/blocking.ts
 *   EXEC, EVAL, FCALL                        unit on locked shards                transactions/scheduler/units.ts
 *     with a log, if it writes               dry run or entry of units            transactions/logged/requests.ts
 *     over several slots, if they are split  its commands, each at its group      eval/split.ts, multi/split.ts
 *   any in the leaderless database           call on a Paxos register             coordinator/leaderless/leaderless.ts
 *   INFO, CLIENT, PUBLISH, ...               handler on this thread               index.ts
 *   HTTP's PATCH and conditional requests    steps on a held key                  compare-and-set/compare-and-set.ts
 *
 * A fast path (`runQuickly`, `startQuickly`) only skips promises and decoding. It ends in one of these ways, and leaves
 * any unusual request to `run`. acceptor/connection/special-states.ts decides which clients may take it.
 */

import { refusalOf } from '../../acceptor/acl/check.js';
import {
  type Answer,
  type CommandContext,
  Displaced,
  type Handler,
  type Handlers,
  NO_REPLY,
  type QuickHandler,
} from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import type { Connection } from '../../acceptor/connection/connection.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { PubSubParts } from '../../acceptor/pubsub/parts.js';
import { QuickPublish } from '../../acceptor/pubsub/quick-publish.js';
import { OOM } from '../../acceptor/scheduling/gate.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { andThen } from '../../acceptor/scheduling/work.js';
import { isRefusal } from '../../acceptor/stats/command-stats.js';
import type { StatsParts } from '../../acceptor/stats/parts.js';
import type { AcceptorCommands, AcceptorReply, AcceptorRequest } from '../../acceptor/turn/acceptor-requests.js';
import { staysFrame } from '../../acceptor/turn/acceptor-requests.js';
import { blocks } from '../../config/commands/blocking.js';
import { isPausable } from '../../config/commands/pausable.js';
import { runsScript } from '../../config/commands/queueing.js';
import { requestText, SHOWN_MAX } from '../../config/commands/replies/command-docs.js';
import { spelledNames } from '../../config/commands/spelling.js';
import { COMMANDS, type Command, commandById, commandId, subcommandByName } from '../../config/commands/table.js';
import { textOfBytes } from '../../config/index.js';
import { FRAME_COMMAND } from '../../engine/layout/batch.js';
import {
  LOCAL_ARITY,
  LOCAL_BUSY,
  LOCAL_NO_AUTH,
  LOCAL_PAUSED,
  LOCAL_QUEUED,
  LOCAL_REDIRECTED,
  LOCAL_SPREAD,
  LOCAL_SUBSCRIBED,
  LOCAL_UNKNOWN,
  LOCAL_UNROUTED,
} from '../../engine/layout/connection.js';
import { Failure } from '../../rings/messages/value.js';
import type { BlockingParts } from '../blocking/blocking.js';
import type { Call } from '../blocking/call.js';
import type { LeaderlessParts } from '../leaderless/leaderless.js';
import { QuickLeaderless } from '../leaderless/quick.js';
import { hasKeys, isInvalidation } from '../partition/routing/route-table.js';
import type { Ways } from '../partition/routing/routing.js';
import { awaitLease } from '../request/await-lease.js';
import { catchUp, seemsFull } from '../request/catch-up.js';
import { decodeArguments } from '../request/decode-arguments.js';
import { encodeAnswer, failureOf, measure, wordsOfFrame } from '../request/measure.js';
import { refusalToMonitor } from '../request/monitor.js';
import { rememberKeys } from '../request/remember-keys.js';
import { RequestContext, type ResolvedRequest } from '../request/request-context.js';
import { noteSizes } from '../request/sizes.js';
import { noteTime, reachesSlowThreshold } from '../request/timing.js';
import type { SearchParts } from '../search/indexes.js';
import { readsIndex } from '../search/reads.js';
import { noteGreeting } from '../topology/announced-role.js';
import type { ClusterParts } from '../topology/parts.js';
import type { LoggedUnitParts } from '../transactions/logged/logged-units.js';
import { confirmQueued, reject } from '../transactions/multi/queueing.js';
import { splitting } from '../transactions/multi/splitting.js';
import { divertWatch } from '../transactions/multi/watched.js';
import type { UnitParts } from '../transactions/parts.js';
import type { ScriptParts } from '../transactions/scripts/scripts.js';
import type { WatchParts } from '../transactions/watches.js';
import { afterAdmission } from './admitted.js';
import { QuickCalls, runAsCall } from './blocking.js';
import { flushLeaderlessToo, isLeaderless, leaderlessRefusal, runLeaderless } from './leaderless.js';
import { screenKeys } from './multi-shard/screen-keys.js';
import { invalidate } from './partition/everywhere/invalidate.js';
import { runOnGroups, scopeOf } from './partition/everywhere/keyspace.js';
import { isPublish } from './pipelined.js';
import { isRefusedToSubscriber, pongToSubscriber } from './pubsub.js';
import { readIndex } from './search/search.js';
import { UnknownCommands } from './unknown.js';

/** The command or subcommand to run, and its arguments without the names. */
interface Resolved {
  readonly command: Command;
  readonly request: ResolvedRequest;
}

type RouterParts = Environment &
  RequestParts &
  SchedulingParts &
  ClientParts &
  PubSubParts &
  TrackingParts &
  StatsParts &
  WatchParts &
  BlockingParts &
  ScriptParts &
  UnitParts &
  SearchParts &
  LeaderlessParts &
  LoggedUnitParts &
  ClusterParts;

/** `Parts` must also include the parts that the handlers use. */
export class CommandRouter<Parts extends RouterParts>
  implements Omit<AcceptorCommands, 'takeBursts' | 'takeScripts' | 'isOrderedByLog' | 'overlapsForwarded'>
{
  readonly #server: Parts;
  readonly #handlers: Handlers<Parts>;
  readonly #spread: Handler<Parts>;
  readonly #unknown: UnknownCommands;
  readonly #calls: QuickCalls;
  readonly #leaderless: QuickLeaderless;
  /** By command id. */
  readonly #quickHandlers = new Array<QuickHandler | undefined>(COMMANDS.length + 1).fill(undefined);
  #quick: QuickPublish | undefined;

  /** `spread` handles engine commands that need more than one shard. */
  constructor(server: Parts, handlers: Handlers<Parts>, spread: Handler<Parts>) {
    this.#server = server;
    this.#handlers = handlers;
    this.#spread = spread;
    this.#unknown = new UnknownCommands(server.log);
    this.#calls = new QuickCalls(server, (call) => this.#conclude(call));
    this.#leaderless = new QuickLeaderless(server);
  }

  run(connection: Connection, request: AcceptorRequest): AcceptorReply | Promise<AcceptorReply> {
    // The server may have closed the client while this request waited for earlier ones.
    if (this.#server.clients.find(connection) === undefined) return [];
    let answer: Answer | Promise<Answer>;
    try {
      answer = this.#decodeAndAnswer(connection, request);
    } catch (error) {
      return encodeAnswer(this.#server, connection, failureOf(this.#server, error));
    }
    if (!(answer instanceof Promise)) return this.#encode(connection, request, answer);
    return answer.then(
      (settled) => this.#encode(connection, request, settled),
      (error: unknown) => encodeAnswer(this.#server, connection, failureOf(this.#server, error)),
    );
  }

  #encode(connection: Connection, request: AcceptorRequest, answer: Answer): AcceptorReply {
    const { misses } = this.#server;
    const mayMiss =
      answer instanceof Failure && request.reason !== LOCAL_QUEUED && misses.replaces(connection, answer.text);
    const miss =
      mayMiss && misses.replyTo(connection, answer.text, commandById(request.command) as Command, request.args);
    return miss ? [miss] : encodeAnswer(this.#server, connection, answer);
  }

  /** Gives an acceptor command a fast path, which is tried before its handler. lifecycle/wiring/index.ts sets them. */
  setQuick(name: string, take: QuickHandler): void {
    this.#quickHandlers[commandId(name)] = take;
  }

  runQuickly(connection: Connection, frame: number): boolean {
    if (connection.isLeaderless) return this.#leaderless.take(connection, frame);
    const take = this.#quickHandlers[this.#server.acceptor.engine.wordAt(frame + FRAME_COMMAND) & 0xffff];
    if (take !== undefined) return take(connection, frame);
    if (connection.exchanges.length !== 0) return false;
    this.#quick ??= this.#quickPublish();
    return this.#quick.take(connection, frame);
  }

  startQuickly(connection: Connection, frame: number, hasMore: boolean): boolean {
    return this.#calls.take(connection, frame, hasMore);
  }

  #conclude({ command, client, answer, micros, request }: Call): AcceptorReply | Promise<AcceptorReply> {
    if (answer instanceof Displaced)
      return this.run(client.connection, { command: command.id, args: answer.args, reason: LOCAL_UNROUTED });
    const failed = answer instanceof Failure;
    const words = () => wordsOfFrame(this.#server, request);
    if (failed && isRefusal(answer.text)) this.#server.stats.noteRejected(command);
    else noteTime(this.#server, command, client, micros, failed, words);
    noteSizes({ server: this.#server, command, client, frame: request, args: [] }, answer, micros, words);
    return encodeAnswer(this.#server, client.connection, answer);
  }

  gathered(connection: Connection): number {
    return this.#quick?.gathered(connection) ?? 0;
  }

  runGathered(connection: Connection, isLast: boolean): void {
    this.#quick?.takeGathered(connection, isLast);
  }

  #quickPublish(): QuickPublish {
    const { acceptor, clients, publisher, posts, config } = this.#server;
    return new QuickPublish({
      engine: acceptor.engine,
      publisher,
      posts,
      states: acceptor.states,
      mayPublish: ({ user }, command, channel) =>
        user === undefined || user.isUnrestricted || refusalOf(user, command, [channel]) === undefined,
      note: (command, connection, micros, args) =>
        noteTime(this.#server, command, clients.of(connection), micros, false, () => ({
          words: [...spelledNames(command, { spelling: acceptor.records.lastSpelling(connection) }), ...args()],
        })),
      noteMany: (command, count, micros) => this.#server.stats.note(command, micros, false, count),
      mayBeSlow: (micros) => reachesSlowThreshold(config.current, micros),
    });
  }

  /** Multi-key commands work on their frame. Any other request that comes as a frame is first decoded in slices. */
  #decodeAndAnswer(connection: Connection, request: AcceptorRequest): Answer | Promise<Answer> {
    const { command, reason, frame } = request;
    if (frame === undefined || reason === LOCAL_ARITY || staysFrame(commandById(command)))
      return this.#answer(connection, request);
    const { slices, acceptor, clients } = this.#server;
    return Promise.resolve(slices.run(decodeArguments(acceptor.engine.bytes, frame))).then((decoded) =>
      clients.find(connection) === undefined ? NO_REPLY : this.#answer(connection, { command, reason, ...decoded }),
    );
  }

  #answer(connection: Connection, request: AcceptorRequest): Answer | Promise<Answer> {
    const { reason } = request;
    const command = commandById(request.command);
    const server = this.#server;
    const refuse = (error: Failure): Failure => reject(server, connection, command, error);
    if (reason === LOCAL_UNKNOWN || command === undefined)
      return refuse(this.#unknown.command(connection, request.args));
    if (reason === LOCAL_ARITY) return refuse(wrongArity(command));
    if (reason === LOCAL_NO_AUTH) return refuse(new Failure('NOAUTH Authentication required.'));
    if (reason === LOCAL_BUSY) return refuse(new Failure(server.dispatcher.longLocks.busyError));
    const isAllowed = reason === LOCAL_SPREAD;
    const screening = screenKeys({ server, connection, command, request }, isAllowed);
    if (screening === undefined) return this.#route(connection, command, request, isAllowed);
    return Promise.resolve(server.slices.run(screening)).then((refusal) => {
      if (connection.closed) return NO_REPLY;
      if (refusal === undefined) return this.#route(connection, command, request, true);
      return refuse(refusal);
    });
  }

  /** Runs a known command's handler unless it is refused. `isAllowed` means that it has passed the ACL check. */
  #route(
    connection: Connection,
    command: Command,
    request: AcceptorRequest,
    isAllowed: boolean,
  ): Answer | Promise<Answer> {
    const { reason } = request;
    const resolved = this.#resolve(command, request);
    if (resolved instanceof Failure) return reject(this.#server, connection, undefined, resolved);
    const isComplete = resolved.command === command || matchesArity(resolved.command, request.args.length + 1);
    const refused = isComplete ? this.#refusal(connection, resolved, isAllowed) : wrongArity(resolved.command);
    if (refused !== undefined) return reject(this.#server, connection, resolved.command, refused);
    const ofLeaderless = this.#serveLeaderless(connection, resolved, reason);
    if (ofLeaderless !== undefined) return ofLeaderless;
    const needsMemory = resolved.command.isRefusedWhenFull || runsScript(resolved.command);
    if (!needsMemory || !seemsFull(this.#server, connection))
      return this.#place(connection, command, resolved, request);
    return catchUp(this.#server, connection).then(() =>
      this.#server.clients.find(connection) === undefined
        ? NO_REPLY
        : this.#place(connection, command, resolved, request),
    );
  }

  /** Runs the request here, or in the group that has its keys. */
  #place(
    connection: Connection,
    command: Command,
    resolved: Resolved,
    request: AcceptorRequest,
  ): Answer | Promise<Answer> {
    const { reason } = request;
    if (!this.#server.groups.isPartitioned || !hasKeys(resolved.command))
      return this.#serve(connection, command, resolved, reason);
    const { routing, acceptor, slices } = this.#server;
    if (!routing.table.isLongAndAway(resolved.request, acceptor.records.database(connection)))
      return this.#serveInCluster(connection, command, resolved, reason);
    const frame = request.frame as number;
    return Promise.resolve(slices.run(decodeArguments(acceptor.engine.bytes, frame))).then((decoded) =>
      this.#serveInCluster(connection, command, { command, request: { ...decoded, frame } }, reason),
    );
  }

  /** Refuses what the leaderless database rules out, and runs its commands past the gate. Undefined for all others. */
  #serveLeaderless(connection: Connection, resolved: Resolved, reason: number): Answer | Promise<Answer> | undefined {
    const { database, hasRegisters } = this.#server.leaderless;
    if (database === undefined) return undefined;
    const context = this.#context(connection, resolved);
    const refusal = leaderlessRefusal(context, database);
    if (refusal !== undefined) return reject(this.#server, connection, resolved.command, refusal);
    const isOwn = hasRegisters && connection.isLeaderless && reason !== LOCAL_SUBSCRIBED;
    return isOwn && isLeaderless(resolved.command) ? measure(runLeaderless, context) : undefined;
  }

  /** In a partitioned cluster. */
  #serveInCluster(
    connection: Connection,
    named: Command,
    resolved: Resolved,
    reason: number,
  ): Answer | Promise<Answer> {
    const { routing, clients, gate } = this.#server;
    const attempt = (): Answer | Promise<Answer> => this.#serveAtOwner(connection, named, resolved, reason);
    const client = clients.find(connection);
    const maySplit = runsScript(resolved.command) && reason !== LOCAL_QUEUED && !gate.isLoading;
    if (client === undefined || !maySplit || !routing.crossSlot.splits(client)) return attempt();
    return splitting().splitIfNeeded(this.#context(connection, resolved), attempt) ?? attempt();
  }

  /** After any wait, the request is routed again. A script may have to be split by then. */
  #serveAtOwner(connection: Connection, named: Command, resolved: Resolved, reason: number): Answer | Promise<Answer> {
    const { routing, clients, gate, pause } = this.#server;
    const { command, request } = resolved;
    const client = clients.find(connection);
    if (client === undefined) return NO_REPLY;
    const refuse = (error: Failure): Failure => reject(this.#server, connection, command, error);
    const serve = () => this.#serve(connection, named, resolved, reason);
    const again = () => this.#serveInCluster(connection, named, resolved, reason);
    // The routes are old ones while the log is replayed.
    if (gate.isLoading) {
      const waited = reason === LOCAL_QUEUED ? undefined : awaitLease(this.#server, connection, command);
      return waited?.then((error) => (error === undefined ? again() : refuse(new Failure(error)))) ?? serve();
    }
    if (reason === LOCAL_QUEUED) {
      const refusal = routing.queueRefusal(client, command, request);
      return refusal === undefined ? serve() : refuse(refusal);
    }
    if (pause.mode !== undefined && isPausable(command))
      return pause.waitForEnd(client).then((isOver) => (isOver ? again() : NO_REPLY));
    const here: Ways['here'] = (args) => this.#serve(connection, named, { command, request: { args } }, LOCAL_UNROUTED);
    const context = (): CommandContext<Parts> => this.#context(connection, resolved);
    const diverted =
      command.name === 'watch'
        ? divertWatch(this.#server, client, command, request, here)
        : routing.divert(client, command, request, {
            here,
            underLocks: () => splitting()[blocks(command) ? 'splitBlocking' : 'splitCommand'](context()),
            quietly: (ownerOf, own) => splitting().readQuietly(context(), ownerOf, own),
          });
    if (diverted instanceof Failure) return refuse(diverted);
    if (diverted !== undefined)
      return diverted.then((answer) => (answer === undefined ? again() : this.#follow(connection, command, answer)));
    return serve();
  }

  /**
   * Runs a command on this node. The request has passed the checks of arity and ACL, and its keys belong to this group.
   * It may still be redirected to the leader, refused by the gate, queued in a transaction, or delayed by CLIENT PAUSE;
   * after a delay the gate is asked again. A refusal counts as a rejected call, anything else as a call.
   */
  #serve(connection: Connection, command: Command, resolved: Resolved, reason: number): Answer | Promise<Answer> {
    const { clients, gate, redirects } = this.#server;
    const { request } = resolved;
    const moved = redirects.moved(clients.of(connection), resolved.command, request);
    const database = this.#server.acceptor.records.database(connection);
    const closed =
      moved === undefined ? gate.refusal(resolved.command, database, request, reason === LOCAL_QUEUED) : undefined;
    const isUndecided = reason === LOCAL_QUEUED && this.#isLeftToExec(connection, closed);
    const refused = closed === undefined || isUndecided ? moved : new Failure(closed);
    if (refused !== undefined) return reject(this.#server, connection, resolved.command, refused);
    const context = this.#context(connection, resolved);
    // A pause delays EXEC instead.
    if (reason === LOCAL_QUEUED) return confirmQueued(context);
    if (reason === LOCAL_SUBSCRIBED && resolved.command.name === 'ping') return measure(pongToSubscriber, context);
    const handler = this.#handlerOf(context, reason);
    if (handler === undefined) return new Failure(`ERR ${requestText(command.name, command)} is not supported`);
    const { pause } = this.#server;
    if (pause.mode === undefined || !isPausable(resolved.command)) return this.#measure(handler, context);
    return pause.waitForEnd(context.client).then((over) => {
      if (!over) return NO_REPLY;
      const refusal = this.#server.gate.refusal(resolved.command, database, request);
      if (refusal === undefined) return this.#measure(handler, context);
      this.#server.stats.noteRejected(resolved.command);
      return new Failure(refusal);
    });
  }

  /** EXEC may find that the transaction is for another group, which is up and has room. */
  #isLeftToExec(connection: Connection, refusal: string | undefined): boolean {
    const { gate, groups, routing, clients } = this.#server;
    return refusal === OOM
      ? routing.crossSlot.splits(clients.of(connection))
      : refusal === gate.downError && groups.isPartitioned;
  }

  /**
   * Engine commands come here if they need several shards, or if the framer did not stage them: they were paused or
   * to be redirected, or are subcommands that it has not resolved (engine/wire/subcommands.ts).
   */
  #handlerOf(context: CommandContext<Parts>, reason: number): Handler<Parts> | undefined {
    const wasHeldBack = reason === LOCAL_PAUSED || reason === LOCAL_REDIRECTED;
    if (context.command.place === 'acceptor' && reason !== LOCAL_SPREAD && !wasHeldBack)
      return this.#handlers[context.command.name];
    if (context.frame === undefined) rememberKeys(context);
    // With a log, the framer has counted only a LOCAL_SPREAD request against the free memory.
    return reason === LOCAL_SPREAD ? this.#runMultiShard : this.#admitAndRun;
  }

  /** A command that waits may find afterwards that its keys have moved. */
  #measure(handler: Handler<Parts>, context: CommandContext<Parts>): Answer | Promise<Answer> {
    const { connection, command } = context;
    if (connection.exchanges.length !== 0 && isPublish(command)) return this.#measureInPlace(handler, context);
    const answer = measure(handler, context);
    if (!(answer instanceof Promise) || !this.#server.cluster.isEnabled) return answer;
    return answer.then((settled) => this.#follow(connection, command, settled));
  }

  #follow(connection: Connection, command: Command, answer: Answer): Answer | Promise<Answer> {
    if (!(answer instanceof Displaced)) return answer;
    return this.#serveInCluster(connection, command, { command, request: { args: answer.args } }, LOCAL_UNROUTED);
  }

  #measureInPlace(handler: Handler<Parts>, context: CommandContext<Parts>): Promise<Answer> {
    return new Promise((resolve) => {
      const run = async (): Promise<Answer> => measure(handler, context);
      this.#server.loggedUnits.requests.runInPlace(context.client, () => resolve(run()));
    });
  }

  /** Resolves the subcommand, if the command has any, and removes its name from the arguments. */
  #resolve(command: Command, request: AcceptorRequest): Failure | Resolved {
    if (command.subcommands.size === 0 || request.args.length === 0) return { command, request };
    const { args, words, spelling } = request;
    const subcommandWord = (args[0] as Uint8Array).subarray(0, SHOWN_MAX);
    const word = textOfBytes(subcommandWord);
    const subcommand = subcommandByName(command, word);
    return subcommand === undefined
      ? this.#unknown.subcommand(command, word)
      : { command: subcommand, request: { args: args.slice(1), words: words?.slice(1), spelling, subcommandWord } };
  }

  /**
   * Returns an error if ACL rules, subscriber mode, MONITOR or a test's faults prevent the command from running.
   * `isAllowed` means that it has already passed the ACL check.
   */
  #refusal(connection: Connection, { command, request }: Resolved, isAllowed: boolean): Failure | undefined {
    const { access, clients } = this.#server;
    const isRestricted = connection.user?.isUnrestricted === false;
    const forbidden = isAllowed || !isRestricted ? undefined : access.refusal(connection, command, request.args);
    if (forbidden !== undefined) return forbidden;
    const client = clients.of(connection);
    if (isRefusedToSubscriber(this.#server, client, command.name)) return refusedToSubscriber(command);
    if (client.isMonitor) return refusalToMonitor(command);
    return client.isLink ? undefined : connection.screen?.refusal(connection, command, request.args);
  }

  /** Runs a multi-shard command. With a log, writes go through it and reads wait until this node is up to date. */
  readonly #runMultiShard: Handler<Parts> = (context) => {
    if (readsIndex(context.command)) return readIndex(context);
    const scope = scopeOf(context);
    if (scope !== undefined) return (isInvalidation(context.command) ? invalidate : runOnGroups)(context, scope);
    if (this.#server.blocking.concerns(context.command)) return runAsCall(context);
    const replication = this.#server.replication();
    const writes = context.command.flags.has('write');
    if (replication === undefined) return writes ? this.#afterServing(this.#spread(context)) : this.#spread(context);
    const { connection, command } = context;
    if (writes && !hasKeys(command) && this.#server.routing.mayMeetLock(connection))
      return this.#server.routing.afterLocks(connection, async () => this.#runMultiShard(context));
    if (command.name === 'flushall' && this.#server.leaderless.hasRegisters)
      return flushLeaderlessToo(context, replication.change(context));
    const goOn = (): void => {
      const mayWake = this.#server.blocking.hasWaiters && writes && !command.isCrossShard;
      if (replication.lane.mayGoOn(connection, writes) && !mayWake) connection.onProposed?.();
    };
    if (writes) return this.#afterServing(replication.change(context, goOn));
    // A read keeps its place behind the connection's writes by going along with them.
    if (connection.isInLog && !connection.isDoneHere) return replication.change(context, goOn);
    const read = (): Answer | Promise<Answer> => replication.lane.begun.note(this.#spread(context));
    if (replication.isCurrentFor(connection)) return read();
    // A READONLY client's MGET comes this way while the node is down.
    if (this.#server.gate.downError !== undefined && replication.lane.mayRead(connection)) return read();
    const reader = hasKeys(command) ? connection : undefined;
    return replication.readable(reader).then(read, (error: Error) => new Failure(error.message));
  };

  /** SWAPDB, FLUSHALL and XGROUP can end waits too. */
  #afterServing(answer: Answer | Promise<Answer>): Answer | Promise<Answer> {
    return andThen(answer, this.#server.blocking.afterServing);
  }

  readonly #admitAndRun = afterAdmission(this.#runMultiShard);

  #context(connection: Connection, { command, request }: Resolved): CommandContext<Parts> {
    const client = this.#server.clients.of(connection);
    client.lastLocal = command;
    noteGreeting(client, command);
    return new RequestContext(this.#server, client, command, request);
  }
}

/** Whether a request of this many words, including the name, matches the command's arity. */
function matchesArity({ arity }: Command, words: number): boolean {
  return arity >= 0 ? words === arity : words >= -arity;
}

function wrongArity(command: Command): Failure {
  return new Failure(`ERR wrong number of arguments for '${command.name}' command`);
}

function refusedToSubscriber({ name }: Command): Failure {
  return new Failure(
    `ERR Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
  );
}
