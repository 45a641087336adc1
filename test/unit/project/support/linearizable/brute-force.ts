/** Checks linearizability by trying every order of every subset of operations. For short histories only. */
import { NEVER, type Operation } from '../../../../support/linearizable/history.js';
import type { Model } from '../../../../support/linearizable/model.js';

export function isLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): boolean {
  const place = (state: State, left: readonly Operation<Input, Output>[]): boolean => {
    if (left.every(({ returnedAt }) => returnedAt === NEVER)) return true;
    return left.some((next) => {
      const others = left.filter((one) => one !== next);
      if (others.some(({ returnedAt }) => returnedAt < next.calledAt)) return false;
      const after = model.step(state, next.input, next.output);
      return after !== undefined && place(after, others);
    });
  };
  return place(model.initial, operations);
}
