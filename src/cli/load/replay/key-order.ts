/**
 * Decides when a request may start, so that the requests of each key take effect in the order of the trace.
 *
 * Each key in use has a lane. Requests that run together in a lane share one connection, which keeps their order.
 * Anything may follow a write at once. A read may be followed by a fill, so what comes after it waits. Since that would
 * limit a hot key to one read per round trip, reads do run together once the key is likely to hit. If one misses even
 * so, those behind it go back into the lane, and are sent again after its fill.
 */
import { Fifo } from '../../../base/fifo.js';
import { isLookup, type TraceRequest } from '../trace/request.js';

export const NO_LINK = -1;

export interface Lane<J> {
  readonly key: string;
  readonly waiting: J[];
  running: number;
  /** The connection of those that run. */
  link: number;
  admits: 'all' | 'reads' | 'none';
  /** A read probably needs no fill. */
  isSettled: boolean;
  /** One of those that run has to send something more, which the others must not overtake. */
  isHeld: boolean;
}

export interface Ordered<J> {
  /** Ascending in the order of the trace. */
  readonly sequence: number;
  readonly request: Pick<TraceRequest, 'keys' | 'action'>;
  readonly lanes: Lane<J>[];
  /** Number of lanes in which it still waits. */
  blockers: number;
}

export class KeyOrder<J extends Ordered<J>> {
  /** The requests that may start, for the owner to take. */
  readonly ready = new Fifo<J>();
  readonly #lanes = new Map<string, Lane<J>>();

  add(job: J): void {
    job.blockers = job.request.keys.length;
    for (const key of job.request.keys) {
      let lane = this.#lanes.get(key);
      if (lane === undefined) {
        lane = { key, waiting: [], running: 0, link: NO_LINK, admits: 'all', isSettled: false, isHeld: false };
        this.#lanes.set(key, lane);
      }
      job.lanes.push(lane);
      if (lane.waiting.length === 0 && mayJoin(lane, job)) this.#admit(lane, job);
      else lane.waiting.push(job);
    }
  }

  /** A read has missed. It keeps its place, and is ready again for its fill. */
  fill(job: J): void {
    const lane = job.lanes[0] as Lane<J>;
    lane.isHeld = true;
    lane.isSettled = false;
    this.ready.push(job);
  }

  /** A request on one key has not taken effect. It starts again when those that ran with it have ended. */
  putBack(job: J): void {
    const lane = job.lanes[0] as Lane<J>;
    const behind = lane.waiting.findIndex(({ sequence }) => sequence > job.sequence);
    lane.waiting.splice(behind < 0 ? lane.waiting.length : behind, 0, job);
    lane.isHeld = true;
    job.blockers = 1;
    this.#leave(lane);
  }

  finish(job: J): void {
    for (const lane of job.lanes) {
      if (isLookup(job.request.action) && !lane.isHeld) lane.isSettled = true;
      this.#leave(lane);
    }
  }

  #leave(lane: Lane<J>): void {
    if (--lane.running > 0) return;
    lane.isHeld = false;
    lane.link = NO_LINK;
    const { waiting } = lane;
    if (waiting.length === 0) this.#lanes.delete(lane.key);
    while (waiting.length > 0 && mayJoin(lane, waiting[0] as J)) this.#admit(lane, waiting.shift() as J);
  }

  #admit(lane: Lane<J>, job: J): void {
    const { action, keys } = job.request;
    lane.running++;
    if (isLookup(action)) {
      lane.admits = lane.isSettled ? 'reads' : 'none';
    } else {
      lane.admits = keys.length === 1 ? 'all' : 'none';
      lane.isSettled = action === 'set';
    }
    if (--job.blockers === 0) this.ready.push(job);
  }
}

function mayJoin<J extends Ordered<J>>({ running, isHeld, admits }: Lane<J>, { request }: J): boolean {
  if (running === 0) return true;
  if (isHeld || request.keys.length > 1) return false;
  return admits === 'all' || (admits === 'reads' && isLookup(request.action));
}
