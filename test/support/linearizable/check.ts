/** Checks a history key by key and explains the first violation. */
import { explain } from './draw.js';
import { byKey, type Operation } from './history.js';
import type { Model } from './model.js';
import { search } from './search.js';

/** Search limit per key. Each configuration costs about 200 bytes and a few microseconds. */
const CONFIGURATIONS_MAX = 1_000_000;

export interface CheckResult {
  readonly outcome: 'linearizable' | 'violation' | 'undecided';
  /** Describes the violation or lists the undecided keys. Empty if the history is linearizable. */
  readonly explanation: string;
  /** Configurations visited, over all keys. */
  readonly configurations: number;
}

/** A violation takes precedence over an undecided key. */
export function checkLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  configurationsMax = CONFIGURATIONS_MAX,
): CheckResult {
  const undecided: string[] = [];
  let configurations = 0;
  for (const [key, ofKey] of byKey(operations)) {
    const verdict = search(model, ofKey, configurationsMax);
    configurations += verdict.configurations;
    if (verdict.outcome === 'violation')
      return {
        outcome: 'violation',
        explanation: explain(model, ofKey, verdict.placed, verdict.stuck),
        configurations,
      };
    if (verdict.outcome === 'undecided')
      undecided.push(
        `undecided: key ${key}: ${ofKey.length} operations, gave up after ${verdict.configurations} configurations`,
      );
  }
  return {
    outcome: undecided.length === 0 ? 'linearizable' : 'undecided',
    explanation: undecided.join('\n'),
    configurations,
  };
}
