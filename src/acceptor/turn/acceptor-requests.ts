/**
 * Requests that the acceptor answers itself, such as INFO, PUBLISH, EVAL and BLPOP. Each takes effect after the earlier
 * requests of its connection, and later ones wait for it. `#waitOf` says what it must wait for.
 *
 * Next: handlers/router.ts. Its `runQuickly` passes PUBLISH to pubsub/quick-publish.ts and EVAL to
 * transactions/eval/quick.ts, its `startQuickly` passes BLPOP to handlers/blocking.ts, and `run` takes the rest.
 */

import { blocks, feeds } from '../../config/commands/blocking.js';
import { runsScript } from '../../config/commands/queueing.js';
import { type Command, commandById, runsAsFrame } from '../../config/commands/table.js';
import { FRAME_ARGC, FRAME_COMMAND, FRAME_SIZE } from '../../engine/layout/batch.js';
import {
  LOCAL_ARITY,
  LOCAL_COMMAND,
  LOCAL_LEADERLESS,
  LOCAL_QUEUED,
  LOCAL_SPREAD,
  LOCAL_UNROUTED,
} from '../../engine/layout/connection.js';
import { type Request, readFrame } from '../../rings/messages/frames.js';
import { copyAcross } from '../../shards/wasm/copy.js';
import type { Engine } from '../../shards/wasm/engine.js';
import { type Connection, RUNNING_COMMAND, type WaitReason } from '../connection/connection.js';
import type { Reference } from '../shards/reference.js';
import type { Dispatcher } from './dispatcher.js';
import type { ReplySlot, UnitReplies } from './unit-replies.js';

export interface AcceptorRequest extends Request {
  /** Why it was not staged: LOCAL_... */
  readonly reason: number;
  /** Address of its frame in the acceptor's memory, valid until it is answered. Undefined if only `args` is kept. */
  readonly frame?: number;
  /** The arguments as text, if they are already decoded. */
  readonly words?: readonly string[] | undefined;
}

/** A connection's input in the acceptor's memory. */
export interface ScriptInput {
  connection: Connection;
  at: number;
  end: number;
}

/** What takes the first input's next request: another burst, one in the next turn, or the framer. */
export type AfterBurst = 'burst' | 'next turn' | 'framer';

/** Runs acceptor requests. If `run` returns a promise, the connection waits until it settles. */
export interface AcceptorCommands {
  run(connection: Connection, request: AcceptorRequest): AcceptorReply | Promise<AcceptorReply>;
  /** Tries a fast path for the request at `frame`, and returns true if taken. The connection must be `isInOrder`. */
  runQuickly(connection: Connection, frame: number): boolean;
  /**
   * Whether `run` may start while earlier requests are in the log. It may then call `Connection.onProposed`, to let the
   * later ones start.
   */
  isOrderedByLog(connection: Connection, request: AcceptorRequest): boolean;
  /** Like `isOrderedByLog`, while earlier requests wait only for other groups. */
  overlapsForwarded(connection: Connection, request: AcceptorRequest): boolean;
  /**
   * Tries the fast path of blocking commands and writes to waited keys. The framer reports these as LOCAL_SPREAD, like
   * multi-shard commands, even if they have one key. If this returns true, the connection waits for the reply.
   */
  startQuickly(connection: Connection, frame: number, hasMore: boolean): boolean;
  /** Takes whole transactions from the start of the input. Returns where the rest begins. As for `runQuickly`. */
  takeBursts(connection: Connection, start: number, end: number): number;
  /**
   * Runs scripts from the first `count` inputs in their order, and advances those. Nothing of theirs may be in flight.
   * Without `mayYield`, a client that has used up its slice gets a new one.
   */
  takeScripts(inputs: readonly ScriptInput[], count: number, mayYield: boolean): AfterBurst;
  /** Id of the command whose requests the framer may gather into a run (engine/layout/publish.ts), or 0. */
  gathered(connection: Connection): number;
  /** Answers a gathered run. `isLast`: no further input of the client is waiting. */
  runGathered(connection: Connection, isLast: boolean): void;
}

/** The chunks to send, in order. Empty for a command without a reply. */
export type AcceptorReply = readonly (Buffer | Reference)[];

/** Joins the further replies to the connection's current read in one write. */
type Cork = (connection: Connection) => void;

/** A request that may have many keys. Arguments are decoded lazily: an object for each would dominate its cost. */
class FramedRequest implements AcceptorRequest {
  readonly command: number;
  readonly reason: number;
  readonly frame: number;
  readonly #bytes: Uint8Array;
  #args: readonly Uint8Array[] | undefined;

  constructor(bytes: Uint8Array, frame: number, command: number, reason: number) {
    this.#bytes = bytes;
    this.frame = frame;
    this.command = command;
    this.reason = reason;
  }

  get args(): readonly Uint8Array[] {
    this.#args ??= readFrame(this.#bytes, this.frame).args;
    return this.#args;
  }
}

/** Up to this many arguments are decoded in one step. */
export const ARGS_AT_ONCE = 1024;

/** Whether the router takes the request as a frame, and reads its arguments in slices or not at all. */
function isReadInSlices(id: number, argc: number, reason: number): boolean {
  const command = commandById(id);
  if (staysFrame(command)) return true;
  const isOwn = command === undefined || command.place === 'acceptor' || command.group === 'search';
  return argc > ARGS_AT_ONCE && (isOwn || reason === LOCAL_ARITY);
}

/**
 * What a request must wait for.
 *
 *   'dispatch'   the dispatch of staged requests, after which a fast path may take it
 *   'nothing'    all earlier requests of its connection have been answered
 *   'its slot'   it may start, since it will take effect after them. Only its reply waits (unit-replies.ts)
 *   'this node'  this node's part of them. It overlaps with what other groups do
 *   'replies'    all their replies
 */
type Wait = 'dispatch' | 'nothing' | 'its slot' | 'this node' | 'replies';

export class AcceptorRequests {
  readonly #engine: Engine;
  readonly #dispatcher: Dispatcher;
  readonly #commands: AcceptorCommands;
  readonly #units: UnitReplies;
  readonly #cork: Cork;
  #arePaused = false;
  /** Requests that became runnable during the pause. */
  #afterPause: (() => void)[] = [];
  readonly #earlierRequests: WaitReason = {
    name: 'earlier-requests',
    willEnd: ({ exchanges }) => exchanges.length !== 0 || this.#arePaused,
  };

  /** `engine` is the acceptor's. */
  constructor(engine: Engine, dispatcher: Dispatcher, commands: AcceptorCommands, units: UnitReplies, cork: Cork) {
    this.#cork = cork;
    this.#units = units;
    this.#engine = engine;
    this.#dispatcher = dispatcher;
    this.#commands = commands;
  }

  /** Keeps queued requests from starting, until called with false. */
  pause(on: boolean): void {
    this.#arePaused = on;
    if (on) return;
    const waiting = this.#afterPause;
    this.#afterPause = [];
    for (const go of waiting) go();
  }

  /**
   * Takes the request at which the framer has stopped. `hasMore`: further input follows it.
   *
   * A fast path may answer it at once. Otherwise the connection waits for its reply, so the framer reads nothing behind
   * it. The request is then copied or has a frame of its own, because the framer reuses its buffer.
   */
  take(connection: Connection, hasMore: boolean, reason = this.#engine.exports.stoppedReason()): void {
    const { exports } = this.#engine;
    const stopped = exports.stoppedFrame() >>> 0;
    const isLarge = exports.stoppedInHeap() !== 0;
    let frame = stopped;
    let wait = this.#waitOf(connection, reason, frame);
    const kept = wait !== 'dispatch' ? 0 : isLarge ? frame : copyToHeap(this.#engine, frame);
    if (kept !== 0) {
      frame = kept;
      connection.command.keepFrame(frame);
      if (connection.staged !== 0) this.#cork(connection);
      this.#dispatcher.flushStaged();
      if (connection.closed) return;
      connection.command.keepFrame(0);
      wait = this.#waitOf(connection, reason, frame);
    }
    const isInHeap = isLarge || frame !== stopped;
    const isTaken =
      reason === LOCAL_SPREAD
        ? wait === 'nothing' && !isLarge && this.#startCall(connection, frame, hasMore)
        : (wait === 'nothing' || wait === 'its slot') && this.#runQuickly(connection, frame, reason);
    const request = isTaken ? undefined : this.#read(frame, isInHeap, reason);
    if (isInHeap && request?.frame === undefined) exports.releaseRequest(frame);
    if (request === undefined) return;
    connection.command.keepFrame(ownFrame(request));
    if (hasMore || connection.staged !== 0) this.#cork(connection);
    this.#dispatcher.turn();
    if (!connection.closed) this.#start(connection, request);
  }

  /** `request` is the address of its frame while a fast path may take it. */
  #waitOf(connection: Connection, reason: number, request: number | AcceptorRequest): Wait {
    const isFrame = typeof request === 'number';
    if (isFrame && this.#followsStaged(connection, reason, request)) return 'dispatch';
    if (connection.staged === 0 && connection.exchanges.length === 0) return 'nothing';
    if (connection.isInOrder && this.#keepsOrder(connection, reason, request)) return 'its slot';
    if (connection.forwarded.count === 0 || this.#arePaused) return 'replies';
    if (isFrame) return this.#passesForwarded(connection, reason, request) ? 'its slot' : 'replies';
    if (!this.#commands.overlapsForwarded(connection, request)) return 'replies';
    return connection.isDoneHere ? 'its slot' : 'this node';
  }

  /** A unit also follows what other clients have staged before it. */
  #followsStaged(connection: Connection, reason: number, frame: number): boolean {
    if (reason === LOCAL_COMMAND && this.#dispatcher.hasStaged && this.#startsUnit(frame)) return true;
    if (connection.staged === 0) return false;
    return (reason === LOCAL_SPREAD && this.#concernsWaiters(frame)) || this.#isPipelined(connection, reason);
  }

  /** A fast path takes only a request that it can keep in order, so a frame needs no check of its command. */
  #keepsOrder(connection: Connection, reason: number, request: number | AcceptorRequest): boolean {
    if (typeof request !== 'number') return this.#isOrderedByLog(connection, request);
    return followsOnlyUnits(connection) || this.#isPipelined(connection, reason);
  }

  /** The framer has checked that a script with this reason need not follow the writes in other groups (wire/owners.ts). */
  #passesForwarded(connection: Connection, reason: number, frame: number): boolean {
    if (reason !== LOCAL_COMMAND || connection.hops !== 0 || connection.staged !== 0) return false;
    return connection.isDoneHere && runsScript(this.#commandAt(frame) as Command);
  }

  #startCall(connection: Connection, frame: number, hasMore: boolean): boolean {
    return this.#concernsWaiters(frame) && this.#commands.startQuickly(connection, frame, hasMore);
  }

  #runQuickly(connection: Connection, frame: number, reason: number): boolean {
    return (reason === LOCAL_COMMAND || reason === LOCAL_LEADERLESS) && this.#commands.runQuickly(connection, frame);
  }

  #start(connection: Connection, request: AcceptorRequest): void {
    const wait = this.#waitOf(connection, request.reason, request);
    if (wait === 'replies') this.#runAfterReplies(connection, request);
    else if (wait !== 'this node') this.#run(connection, request);
    else
      connection.whenDoneHere(() => {
        if (this.#arePaused) this.#runAfterReplies(connection, request);
        else this.#start(connection, request);
      });
  }

  #runAfterReplies(connection: Connection, request: AcceptorRequest): void {
    connection.wait(this.#earlierRequests);
    const run = () => {
      this.#run(connection, request);
      connection.endWait(this.#earlierRequests);
    };
    const onIdle = (): void => {
      if (this.#arePaused) this.#afterPause.push(() => !connection.closed && run());
      else run();
    };
    // A shard's key notes follow its replies in the same delivery, and the request may change who gets their pushes.
    const afterNotes = (): void => {
      if (this.#dispatcher.awaited.expectsNotes) queueMicrotask(() => !connection.closed && onIdle());
      else onIdle();
    };
    if (connection.exchanges.length === 0) onIdle();
    else connection.onceIdle(afterNotes);
  }

  #commandAt(frame: number): Command | undefined {
    return commandById(this.#engine.wordAt(frame + FRAME_COMMAND) & 0xffff);
  }

  #startsUnit(frame: number): boolean {
    const command = this.#commandAt(frame);
    return command !== undefined && (command.name === 'exec' || runsScript(command));
  }

  #concernsWaiters(frame: number): boolean {
    const command = this.#commandAt(frame);
    return command !== undefined && (blocks(command) || feeds(command));
  }

  #isPipelined({ isMemcached, isLeaderless }: Connection, reason: number): boolean {
    const isAccepted = reason === LOCAL_COMMAND || reason === LOCAL_SPREAD || reason === LOCAL_UNROUTED;
    return this.#dispatcher.log?.isPipelined === true && isAccepted && !isMemcached && !isLeaderless;
  }

  #isOrderedByLog(connection: Connection, request: AcceptorRequest): boolean {
    if (!this.#isPipelined(connection, request.reason) || connection.log.unproposed !== 0) return false;
    return this.#commands.isOrderedByLog(connection, request);
  }

  #read(frame: number, isInHeap: boolean, reason: number): AcceptorRequest {
    const { bytes } = this.#engine;
    const command = this.#engine.wordAt(frame + FRAME_COMMAND) & 0xffff;
    if (reason === LOCAL_QUEUED) return new FramedRequest(bytes, frame, command, reason);
    const copy =
      !isInHeap && reason === LOCAL_SPREAD && commandById(command)?.isCrossShard ? copyToHeap(this.#engine, frame) : 0;
    if (copy !== 0) return new FramedRequest(bytes, copy, command, reason);
    const staysThere = isInHeap && isReadInSlices(command, this.#engine.wordAt(frame + FRAME_ARGC), reason);
    if (staysThere) return new FramedRequest(bytes, frame, command, reason);
    const { args, spelling } = readFrame(this.#engine.bytesOfFrame(frame), frame);
    return { command, args, spelling, reason };
  }

  #run(connection: Connection, request: AcceptorRequest): void {
    const wasMuted = connection.replyMode.muted;
    connection.command.begin();
    if (this.#isOrderedByLog(connection, request) || this.#commands.overlapsForwarded(connection, request)) {
      this.#runPipelined(connection, request);
      return;
    }
    const reply = this.#commands.run(connection, request);
    const muted = wasMuted && connection.replyMode.muted;
    if (!(reply instanceof Promise)) {
      this.#release(request);
      connection.reply(reply, muted);
      connection.endCommand();
      return;
    }
    connection.wait(RUNNING_COMMAND);
    void reply.then((pieces) => {
      this.#release(request);
      connection.reply(pieces, muted);
      connection.endCommand();
      connection.endWait(RUNNING_COMMAND);
    });
  }

  /** The connection waits only until the command has been proposed or forwarded. Its reply then has a slot. */
  #runPipelined(connection: Connection, request: AcceptorRequest): void {
    let slot: ReplySlot | undefined;
    let isWaiting = false;
    const pass = (isForwarded = false): void => {
      if (slot !== undefined) {
        leaveLog(connection, slot);
        return;
      }
      connection.onProposed = undefined;
      slot = this.#units.open(connection);
      slot.isForwarded = isForwarded;
      if (!isForwarded) connection.log.count(0, 1);
      connection.endCommand();
      if (isWaiting) connection.endWait(RUNNING_COMMAND);
    };
    const answer = (reply: AcceptorReply): void => {
      this.#release(request);
      if (slot === undefined) pass();
      if (slot?.isForwarded === false) connection.log.count(0, -1);
      this.#units.answer(connection, slot as ReplySlot, reply);
    };
    connection.onProposed = pass;
    const reply = this.#commands.run(connection, request);
    if (reply instanceof Promise) void reply.then(answer);
    else answer(reply);
    isWaiting = slot === undefined;
    if (isWaiting) connection.wait(RUNNING_COMMAND);
  }

  #release(request: AcceptorRequest): void {
    const frame = ownFrame(request);
    if (frame !== 0) this.#engine.exports.releaseRequest(frame);
  }
}

/** Whether it has units in flight, and nothing in the log or at other groups. */
function followsOnlyUnits({ units, logged, forwarded }: Connection): boolean {
  return units.count !== 0 && logged === 0 && forwarded.count === 0;
}

/** This node's part of a proposed command is done, and those of other groups are not. */
function leaveLog(connection: Connection, slot: ReplySlot): void {
  if (slot.isDoneHere) return;
  slot.isForwarded = true;
  connection.log.count(0, -1);
  connection.checkDoneHere();
}

/** The frame to free after the request, or 0. */
function ownFrame({ frame = 0, reason }: AcceptorRequest): number {
  return reason === LOCAL_QUEUED ? 0 : frame;
}

/** Whether the command's handler works on its frame, however large. */
export function staysFrame(command: Command | undefined): boolean {
  return command !== undefined && (runsAsFrame(command) || feeds(command));
}

/** Copies a frame, because the framer will reuse its buffer. Returns 0 if out of memory. */
export function copyToHeap(engine: Engine, frame: number): number {
  const size = engine.unsigned[(frame + FRAME_SIZE) >> 2] as number;
  const copy = engine.exports.takeRoom(size) >>> 0;
  if (copy !== 0) copyAcross(engine, copy, engine, frame, size);
  return copy;
}
