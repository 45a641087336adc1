/** Calls between two attempts: their timers, their entries among the blocked clients, and the checks on waking. */

import { type BlockEnd, UNBLOCKED } from '../../acceptor/clients/blocked.js';
import { type Answer, Displaced, NO_REPLY, Pieces } from '../../acceptor/clients/handler.js';
import type { ClientParts } from '../../acceptor/clients/parts.js';
import type { TrackingParts } from '../../acceptor/clients/tracking/parts.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import type { Environment } from '../../acceptor/environment.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { debugAssert } from '../../base/assert.js';
import { TIMER_MAX_MS } from '../../base/timer.js';
import { eachKey, isWord } from '../../config/commands/find-keys.js';
import { FRAME_ARGC, PROTOCOL_RESP2 } from '../../engine/layout/batch.js';
import { PLACE_AWAY } from '../../engine/layout/routes.js';
import { readFrame } from '../../rings/messages/frames.js';
import { Failure } from '../../rings/messages/value.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { Call } from './call.js';

export type SleeperParts = Environment & RequestParts & SchedulingParts & ClientParts & TrackingParts;

interface Events {
  /** The call needs an attempt. */
  readonly retry: (call: Call) => void;
  readonly end: (call: Call, answer: Answer) => void;
}

const NULL_ARRAY = new Pieces([Buffer.from('*-1\r\n')]);
const NULL = new Pieces([Buffer.from('_\r\n')]);
/** The keys of a longer request are screened only on arrival, where that can be done in slices. */
const SCREENED_ARGUMENTS_MAX = 256;

export class Sleepers {
  readonly #server: SleeperParts;
  readonly #events: Events;

  constructor(server: SleeperParts, events: Events) {
    this.#server = server;
    this.#events = events;
  }

  /** Puts a call to sleep whose attempt has found nothing, unless its wait was ended meanwhile. */
  sleep(call: Call): void {
    const { client, sender } = call;
    // As in Redis, a client that has closed its sending side counts as gone.
    const hasLeft = client.isGone || (sender.hasHungUp && sender.hops === 0);
    if (hasLeft && !client.isGone) sender.endAfterReply();
    if (!client.mayBlock) this.#interrupt(call, 'timeout');
    this.#checkOwner(call);
    if (hasLeft || call.lastAnswer !== undefined) {
      this.#events.end(call, call.lastAnswer ?? NO_REPLY);
      return;
    }
    call.state = 'asleep';
    sender.setAsleep(true);
    sender.onAnswered?.();
    if (!call.isBlocked) {
      const end = (how: BlockEnd): void => this.#interrupt(call, how);
      const review = (): void => this.#checkOwner(call);
      const checkTimeout = (): void => this.#checkTimeout(call);
      const isEndless = call.deadline === Number.POSITIVE_INFINITY;
      this.#server.blocked.add(client, { reason: 'keys', end, review, checkTimeout, isEndless });
    }
    call.isBlocked = true;
    if (call.timer === undefined || call.retryAt !== undefined) this.#arm(call);
  }

  /** Ends the wait if the keys are leaving this node's group, or if this node is down. */
  #checkOwner(call: Call): void {
    const { engine } = this.#server.acceptor;
    const { downError } = this.#server.gate;
    if (call.lastAnswer !== undefined) return;
    if ((engine.exports.locateFrame(call.frame, call.database) & PLACE_AWAY) !== 0)
      call.lastAnswer = displace(engine, call, this.#server.waitTime());
    else if (downError !== undefined) call.lastAnswer = new Failure(downError);
    else return;
    if (call.state === 'asleep') this.#events.end(call, call.lastAnswer);
  }

  wake(call: Call): void {
    debugAssert(call.state === 'asleep', 'only a sleeping call is woken');
    call.state = 'queued';
    call.sender.setAsleep(false);
  }

  /** Repeats the checks that a call passed on arrival. Returns the error if it may no longer run. */
  screen({ client, sender, command, frame, writes }: Call): Failure | undefined {
    const { gate, access, tracking, acceptor } = this.#server;
    const refusal = gate.refusal(command, acceptor.records.database(sender));
    if (refusal !== undefined) return new Failure(refusal);
    const isTracked = !writes && client.tracking?.broadcast === false;
    if (!isTracked && sender.user?.isUnrestricted !== false) return undefined;
    const { bytes, unsigned } = acceptor.engine;
    if ((unsigned[(frame + FRAME_ARGC) >>> 2] as number) > SCREENED_ARGUMENTS_MAX) return undefined;
    const { args } = readFrame(bytes, frame);
    if (isTracked) for (const { key } of eachKey(command, args)) tracking.remember(client, nameOf(key));
    return access.refusal(sender, command, args);
  }

  /** Call when a call has ended. */
  forget(call: Call): void {
    if (!call.isBlocked) return;
    call.sender.setAsleep(false);
    // The rest of its pipeline follows the waits that have begun meanwhile.
    call.sender.renumberRead(++this.#server.acceptor.reads);
    clearTimeout(call.timer);
    call.timer = undefined;
    this.#server.blocked.remove(call.client);
  }

  #arm(call: Call): void {
    const at = Math.min(call.deadline as number, call.retryAt ?? Number.POSITIVE_INFINITY);
    if (at === Number.POSITIVE_INFINITY) return;
    clearTimeout(call.timer);
    const ms = Math.min(Math.max(Math.ceil(at - this.#server.waitTime()), 1), TIMER_MAX_MS);
    call.timer = setTimeout(this.#onTimer, ms, call).unref();
  }

  #checkTimeout(call: Call): void {
    if (call.timer === undefined) return;
    clearTimeout(call.timer);
    this.#onTimer(call);
  }

  /** A timer may fire a little early, or long before its time if the clock is frozen. */
  readonly #onTimer = (call: Call): void => {
    const now = this.#server.waitTime();
    call.timer = undefined;
    if (now >= (call.deadline as number)) this.#interrupt(call, 'timeout');
    else if (call.retryAt === undefined || now < call.retryAt) this.#arm(call);
    else if (call.state === 'asleep') this.#retry(call);
  };

  #retry(call: Call): void {
    call.retryAt = undefined;
    this.wake(call);
    this.#events.retry(call);
  }

  /**
   * Ends a wait for a timeout, CLIENT UNBLOCK or a disconnect. An attempt in progress may already have taken an
   * element, so its outcome comes first.
   */
  #interrupt(call: Call, how: BlockEnd): void {
    const nothing = call.protocol === PROTOCOL_RESP2 ? NULL_ARRAY : NULL;
    call.lastAnswer ??= how === 'error' ? UNBLOCKED : how === 'closed' ? NO_REPLY : nothing;
    if (call.state !== 'asleep') return;
    if (how === 'timeout' && call.isOwedAttempt) this.#retry(call);
    else this.#events.end(call, call.lastAnswer);
  }
}

/**
 * Turns a sleeping call whose keys are leaving this node's group into a request that can be routed again. The request
 * keeps what its first attempt has fixed, such as the ID that `$` stood for, and the rest of its timeout.
 */
function displace({ bytes }: Engine, { command, frame, deadline }: Call, now: number): Displaced {
  const args = [...readFrame(bytes, frame).args];
  if (deadline === undefined || deadline === Number.POSITIVE_INFINITY) return new Displaced(args);
  const ms = Math.max(Math.ceil(deadline - now), 1);
  if (command.group !== 'stream') {
    const at = command.name.endsWith('mpop') ? 0 : command.name === 'blmovem' ? 4 : args.length - 1;
    args[at] = Buffer.from(((ms + 0.5) / 1000).toFixed(4));
    return new Displaced(args);
  }
  for (let at = 0; at < args.length && !isWord(args[at], 'streams'); at++) {
    if (isWord(args[at], 'group')) at += 2;
    else if (isWord(args[at], 'block')) args[++at] = Buffer.from(`${ms}`);
  }
  return new Displaced(args);
}
