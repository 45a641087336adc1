/**
 * Runs a call's command once, during a loan of its shards.
 *
 * With a log, a write is proposed as an ordinary command, which replies null instead of waiting. So replicas know
 * nothing of waiters. A *probe*, a read-only run on this node, tells the timeout and spares the log futile attempts.
 */
import { FRAME_SIZE } from '../../engine/layout/batch.js';
import { EMPTY_DATABASE, HASHES_PER_STEP } from '../../engine/layout/wait.js';
import { isWhole, readFrame } from '../../message/frames.js';
import { Failure } from '../../message/value.js';
import type { ClusterParts } from '../cluster/parts.js';
import { type Answer, Pieces } from '../handler.js';
import { NO_MEMORY } from '../internal/internal-requests.js';
import { type LentCommand, partsOf } from '../internal/lending/lent-command.js';
import type { RequestParts } from '../internal/parts.js';
import type { SchedulingParts } from '../scheduling/parts.js';
import type { Call, WaitedKey } from './call.js';
import { fixedFrame } from './fixed-frame.js';

export type AttemptParts = RequestParts & SchedulingParts & Pick<ClusterParts, 'replication'>;

/** There is nothing to take. */
export const WAIT = Symbol('wait');
/** Another attempt must follow. */
export const AGAIN = Symbol('again');
export type Outcome = Answer | typeof WAIT | typeof AGAIN;

/** A larger request is logged as a local change, which copies it in steps. */
const BATCHED_MAX = 8192;

export class Attempts {
  readonly #server: AttemptParts;

  constructor(server: AttemptParts) {
    this.#server = server;
  }

  run(call: Call): Outcome | Promise<Outcome> {
    const { lender, longChanges, replication } = this.#server;
    if (call.writes && replication() !== undefined) return this.#runLogged(call);
    const ended = call.writes ? longChanges.makeNow(() => lender.run(call)) : lender.run(call);
    return ended instanceof Promise ? ended.then((lent) => this.#outcomeOf(call, lent)) : this.#outcomeOf(call, ended);
  }

  #outcomeOf(call: Call, { error, reply, wait }: LentCommand): Outcome {
    if (error !== undefined) return new Failure(error);
    if (wait === undefined) return new Pieces(reply);
    call.deadline ??= wait.timeoutMs === 0 ? Number.POSITIVE_INFINITY : performance.now() + wait.timeoutMs;
    call.retryAt = wait.retryMs === 0 ? undefined : performance.now() + wait.retryMs;
    if (wait.fixes === undefined || call.frame !== call.request) return WAIT;
    const { engine } = this.#server.acceptor;
    const frame = fixedFrame(engine, call.request, wait.fixes);
    if (frame === 0) return new Failure(NO_MEMORY);
    call.frame = frame;
    call.frames = partsOf(engine, frame);
    return WAIT;
  }

  #runLogged(call: Call): Outcome | Promise<Outcome> {
    // Even a futile XREADGROUP creates its consumer, or notes that it was seen.
    const needsProbe = call.mayWait && (call.readsGroup ? call.wasLogged : call.deadline === undefined);
    if (!needsProbe) return this.#propose(call);
    const { sender, frames, flags, protocol, readsGroup } = call;
    const database = readsGroup ? call.database : EMPTY_DATABASE;
    const request = { sender, frames, flags, protocol, database, isDivided: false, writes: false, mayWait: true };
    const probe = this.#server.lender.run(request);
    if (probe instanceof Promise) return probe.then((lent) => this.#afterProbe(call, lent, false));
    return this.#afterProbe(call, probe, true);
  }

  #afterProbe(call: Call, probe: LentCommand, isInLoan: boolean): Outcome | Promise<Outcome> {
    const outcome = this.#outcomeOf(call, probe);
    const mayTake = call.readsGroup ? isNull(outcome) : outcome === WAIT && (!isInLoan || findsValue(call));
    return mayTake && !call.isWithdrawn ? this.#propose(call) : outcome;
  }

  async #propose(call: Call): Promise<Outcome> {
    const { acceptor, internal, replication } = this.#server;
    const { bytes, unsigned } = acceptor.engine;
    const { command, frame, frames } = call;
    const log = replication();
    if (log === undefined) return AGAIN;
    call.wasLogged = true;
    call.isOwedAttempt = false;
    const shard = frames.length === 1 ? frames[0]?.shard : undefined;
    let answer: Answer;
    if (
      shard !== undefined &&
      (unsigned[(frame + FRAME_SIZE) >> 2] as number) <= BATCHED_MAX &&
      isWhole(bytes, frame)
    ) {
      const propose = (batch: Uint8Array): void => log.lane.proposeOwn(shard, batch);
      const result = await internal.callThroughLog(shard, command.id, readFrame(bytes, frame).args, call, propose);
      answer = new Pieces(result.pieces);
    } else {
      answer = await log.run(command, frame, call);
    }
    if (!call.mayWait || !isNull(answer)) return answer;
    return call.readsGroup ? AGAIN : WAIT;
  }
}

/** Whether one of a new call's keys may have a value that is not owed to earlier waiters. */
function findsValue(call: Call): boolean {
  let seen = 0;
  for (let place = call.places; place !== undefined; place = place.sibling) {
    if (++seen > HASHES_PER_STEP) return true;
    const key: WaitedKey = place.key;
    const type = key.typeIn(call.database);
    if (type === 0) continue;
    if (type !== call.type || key.cursor === undefined) return true;
    call.isOwedAttempt = true;
    call.missed = (call.missed ?? new Set()).add(key);
  }
  return false;
}

function isNull(outcome: Outcome): boolean {
  const first = outcome instanceof Pieces ? outcome.pieces[0] : undefined;
  return Buffer.isBuffer(first) && /^(?:_|[$*]-)/.test(first.toString('latin1', 0, 2));
}
