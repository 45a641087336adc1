/**
 * Runs a call's command once, while its shards are locked. It runs as a cross-shard command, even with one key.
 *
 * With a log, a write is proposed as an ordinary command, which replies null instead of waiting. So replicas know
 * nothing of waiters. A pop first gets a *probe*: a run on this node in an empty database, which only checks the
 * arguments and yields the timeout. key-choice.ts then tells whether a key has something to take, which spares the log
 * futile attempts. XREADGROUP is proposed first, and later probed in its own database.
 *
 * Next: `run` in acceptor/internal/locking/lock-scheduler.ts, or replication/log-lane.ts for a proposal.
 */

import { type Answer, Pieces } from '../../acceptor/clients/handler.js';
import { nameOf } from '../../acceptor/clients/tracking/tracking.js';
import type { Environment } from '../../acceptor/environment.js';
import { NO_MEMORY } from '../../acceptor/internal/internal-requests.js';
import { type CrossShardCommand, partsOf } from '../../acceptor/internal/locking/cross-shard-command.js';
import type { RequestParts } from '../../acceptor/internal/parts.js';
import { isShortFrame, readAtOnce } from '../../acceptor/replication/frame-copy.js';
import type { SchedulingParts } from '../../acceptor/scheduling/parts.js';
import { FRAME_SIZE } from '../../engine/layout/batch.js';
import { EMPTY_DATABASE, HASHES_PER_STEP } from '../../engine/layout/wait.js';
import { Failure } from '../../rings/messages/value.js';
import type { Engine } from '../../shards/wasm/engine.js';
import type { ClusterParts } from '../topology/parts.js';
import type { Call, Place } from './call.js';
import { countOf, placeOfNewcomer, withOneKey } from './key-choice.js';

/** The words that an inline argument takes. */
const wordsOf = (length: number): number => 1 + ((length + 3) >> 2);

/**
 * Applies the results of `fixArgument` (engine/wait/attempt.ts) to a frame in the acceptor's memory. Returns a copy to
 * free with `giveRoom`, or 0 if out of memory. It shares the original's external arguments.
 */
function fixedFrame({ exports, unsigned }: Engine, frame: number, fixes: Uint32Array): number {
  const size = unsigned[(frame + FRAME_SIZE) >>> 2] as number;
  const copy = exports.takeRoom(size + fixes.byteLength) >>> 0;
  if (copy === 0) return 0;
  let from = frame >>> 2;
  let to = copy >>> 2;
  const copyUntil = (offset: number): void => {
    for (const end = (frame + offset) >>> 2; from < end;) unsigned[to++] = unsigned[from++] as number;
  };
  for (let at = 0; at < fixes.length;) {
    copyUntil(fixes[at++] as number);
    from += wordsOf(unsigned[from] as number);
    for (const end = at + wordsOf(fixes[at] as number); at < end;) unsigned[to++] = fixes[at++] as number;
  }
  copyUntil(size);
  unsigned[(copy + FRAME_SIZE) >>> 2] = (to * 4 - copy + 7) & ~7;
  return copy;
}

export type AttemptParts = Environment & RequestParts & SchedulingParts & Pick<ClusterParts, 'replication'>;

/** The attempt has found nothing to take, so the call sleeps. */
export const WAIT = Symbol('wait');
/** The attempt has decided nothing, so another one follows at once. */
export const RETRY = Symbol('retry');
export type AttemptOutcome = Answer | typeof WAIT | typeof RETRY;

export class Attempts {
  readonly #server: AttemptParts;

  constructor(server: AttemptParts) {
    this.#server = server;
  }

  /**
   * Makes one attempt. `served` is the call's place in the line of the key that has woken it; undefined for a new call.
   * The result is a promise if the command outlasts the lock round or goes through the log.
   */
  run(call: Call, served: Place | undefined): AttemptOutcome | Promise<AttemptOutcome> {
    const { locks, longChanges, replication } = this.#server;
    if (call.writes && replication() !== undefined) return this.#runLogged(call, served);
    const ended = call.writes ? longChanges.makeNow(() => locks.run(call)) : locks.run(call);
    return ended instanceof Promise
      ? ended.then((command) => this.#outcomeOf(call, command))
      : this.#outcomeOf(call, ended);
  }

  /** Whether `runAhead` can take this sleeping call: its pop is proposed at once, and needs no locked shard. */
  canRunAhead({ command, frame, frames, writes, readsGroup, isMove }: Call): boolean {
    const { acceptor } = this.#server;
    const isSimple = writes && !readsGroup && (!isMove || frames.length === 1);
    return (
      isSimple &&
      isShortFrame(acceptor.engine, frame) &&
      this.#server.replication()?.admission.mustAdmit(command) === false
    );
  }

  /** Proposes a pop for a write that has not been applied yet. An error is left to the attempt after the signal. */
  async runAhead(call: Call, place: Place): Promise<AttemptOutcome> {
    const outcome = await this.#propose(call, place);
    return /^-(?!UNKNOWNOUTCOME)/.test(startOf(outcome)) ? WAIT : outcome;
  }

  #outcomeOf(call: Call, { error, reply, wait }: CrossShardCommand): AttemptOutcome {
    if (error !== undefined) return new Failure(error);
    if (wait === undefined) return new Pieces(reply);
    const now = this.#server.waitTime();
    call.deadline ??= wait.timeoutMs === 0 ? Number.POSITIVE_INFINITY : now + wait.timeoutMs;
    call.retryAt = wait.retryMs === 0 ? undefined : now + wait.retryMs;
    if (wait.fixes === undefined || call.frame !== call.request) return WAIT;
    const { engine } = this.#server.acceptor;
    const frame = fixedFrame(engine, call.request, wait.fixes);
    if (frame === 0) return new Failure(NO_MEMORY);
    call.frame = frame;
    call.frames = partsOf(engine, frame);
    return WAIT;
  }

  #runLogged(call: Call, served: Place | undefined): AttemptOutcome | Promise<AttemptOutcome> {
    // Even a futile XREADGROUP creates its consumer, or notes that it was seen.
    const needsProbe = call.mayWait && (call.readsGroup ? call.wasLogged : call.deadline === undefined);
    if (!needsProbe) return this.#propose(call, served);
    const { sender, frames, flags, protocol, readsGroup } = call;
    const database = readsGroup ? call.database : EMPTY_DATABASE;
    const request = { sender, frames, flags, protocol, database, isDivided: false, writes: false, mayWait: true };
    const probe = this.#server.locks.run(request);
    if (probe instanceof Promise) return probe.then((command) => this.#afterProbe(call, command, false));
    return this.#afterProbe(call, probe, true);
  }

  #afterProbe(call: Call, probe: CrossShardCommand, isInRound: boolean): AttemptOutcome | Promise<AttemptOutcome> {
    const outcome = this.#outcomeOf(call, probe);
    if (call.isWithdrawn || !(call.readsGroup ? isNull(outcome) : outcome === WAIT)) return outcome;
    if (call.readsGroup || call.popsBlindly || !isInRound || call.keyCount > HASHES_PER_STEP)
      return this.#propose(call);
    const place = placeOfNewcomer(call);
    return place === undefined ? WAIT : this.#propose(call, place);
  }

  /**
   * Sends the command through the log. A pop from several shards is narrowed to the key of `place`, because the whole
   * log would wait for it.
   */
  async #propose(call: Call, place?: Place): Promise<AttemptOutcome> {
    const { acceptor, internal, replication } = this.#server;
    const { command, frame, frames } = call;
    const log = replication();
    if (log === undefined) return RETRY;
    call.wasLogged = true;
    let shard = frames.length === 1 ? frames[0]?.shard : undefined;
    let args = readAtOnce(acceptor.engine, frame);
    if (call.readsGroup) call.group ??= groupIn(args ?? []);
    else if (args !== undefined) call.count = countOf(call, args);
    if (shard === undefined && args !== undefined && place !== undefined && call.keyCount > 1) {
      shard = place.key.port.shard;
      args = withOneKey(args, place);
    } else {
      call.isOwedAttempt = false;
    }
    let answer: Answer;
    if (shard !== undefined && args !== undefined && !log.admission.mustAdmit(command)) {
      const propose = (batch: Uint8Array): void => {
        log.lane.proposeOwn([{ shard, bytes: batch }]);
        call.onProposed?.(true);
      };
      answer = new Pieces((await internal.callThroughLog(shard, command.id, args, call, propose)).pieces);
    } else {
      answer = await log.run(command, args ?? frame, call);
    }
    if (!call.mayWait || !isNull(answer)) return answer;
    return call.readsGroup ? RETRY : WAIT;
  }
}

function groupIn(args: readonly Uint8Array[]): string {
  const name = args[args.findIndex((arg) => nameOf(arg).toLowerCase() === 'group') + 1];
  return name === undefined ? '' : nameOf(name);
}

function startOf(outcome: AttemptOutcome): string {
  const first = outcome instanceof Pieces ? outcome.pieces[0] : undefined;
  return Buffer.isBuffer(first) ? first.toString('latin1', 0, 16) : '';
}

function isNull(outcome: AttemptOutcome): boolean {
  return /^(?:_|[$*]-)/.test(startOf(outcome));
}
