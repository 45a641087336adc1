/** Runs a shard's duty cycle on the main thread's event loop, for as long as the shard has no thread (pool.ts). */

import type { Doorbell } from '../rings/doorbell.js';
import { type Clock, DutyCycle } from './duty-cycle.js';
import type { Engine } from './wasm/engine.js';

/** A shorter pause only yields to the event loop. */
const TIMER_MIN_MS = 1;

type Cycle = Pick<DutyCycle, 'step' | 'leave' | 'isLockedOut'>;

/**
 * A duty cycle on the acceptor's engine of a shard, because a further instance is costly. During its rounds the engine
 * has only the listener that it would have on a thread, so that all notes go through the reply ring.
 */
export function cycleOn(engine: Engine, memories: readonly (WebAssembly.Memory | undefined)[], clock: Clock): Cycle {
  const toAcceptor = engine.onNote;
  const cycle = new DutyCycle(engine, memories, clock);
  const toRing = engine.onNote;
  engine.onNote = toAcceptor;
  const step = (): number => {
    const { onNote, onSignal, onLostWrite } = engine;
    engine.onNote = toRing;
    engine.onSignal = engine.onLostWrite = undefined;
    try {
      return cycle.step();
    } finally {
      engine.onNote = onNote;
      engine.onSignal = onSignal;
      engine.onLostWrite = onLostWrite;
    }
  };
  return { step, leave: () => cycle.leave(), isLockedOut: () => cycle.isLockedOut() };
}

export interface InlineCycleOptions {
  readonly cycle: Cycle;
  readonly bell: Doorbell;
  /** Monotonic milliseconds. */
  readonly elapsed: () => number;
  /** Called with the times at which a round has begun and ended. */
  readonly onRound: (start: number, end: number) => void;
  /** Whether to end as soon as the cycle can. Ring the bell when that changes. */
  readonly shouldLeave: () => boolean;
  /** Whether to end at once. */
  readonly isAbandoned: () => boolean;
}

/** Rejects if the engine fails, like the task of a thread. While it sleeps, it does not keep the process alive. */
export async function runInline(options: InlineCycleOptions): Promise<void> {
  const { cycle, bell, elapsed, onRound, shouldLeave, isAbandoned } = options;
  for (let pauseMs = 0; ;) {
    // This comes first, because the caller may still have the shard's lock.
    await pause(bell, pauseMs);
    if (isAbandoned()) return;
    if (cycle.isLockedOut()) {
      bell.announce();
      pauseMs = TIMER_MIN_MS;
      continue;
    }
    const start = elapsed();
    pauseMs = cycle.step();
    // The next round usually finds nothing and unlocks the shard, so that the acceptor can use the direct lane.
    if (pauseMs === 0) pauseMs = cycle.step();
    onRound(start, elapsed());
    if (shouldLeave() && cycle.leave()) return;
  }
}

async function pause(bell: Doorbell, ms: number): Promise<void> {
  if (ms < TIMER_MIN_MS) {
    bell.cancel();
  } else {
    const timer = setTimeout(() => bell.ring(), ms).unref();
    await new Promise<void>((resolve) => bell.waitAsync(resolve));
    clearTimeout(timer);
  }
  // Also after a ring: the acceptor and the shard could otherwise wake each other without end, and starve all I/O.
  await new Promise((resolve) => setImmediate(resolve));
}
