/** Random linearizable histories, and variants with one output or time corrupted. */
import { NEVER, type Operation } from '../../../../support/linearizable/history.js';
import type { Model } from '../../../../support/linearizable/model.js';
import type { Random } from '../../../../support/random.js';

/** A kind of object: its model, an input generator and the correct outputs. */
export interface Kind<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  draw(random: Random): Input;
  answer(state: State, input: Input): Output;
}

/**
 * Operations take effect at times 10, 20, ..., between their call and return. `unknown` is the probability of an
 * unknown outcome.
 */
export function goodHistory<State, Input, Output>(
  kind: Kind<State, Input, Output>,
  random: Random,
  count: number,
  { overlap, unknown }: { readonly overlap: number; readonly unknown: number },
): Operation<Input, Output>[] {
  const after = (state: State, input: Input) => kind.model.step(state, input, undefined) as State;
  let state = kind.model.initial;
  const history: Operation<Input, Output>[] = [];
  for (let i = 0; i < count; i++) {
    const at = 10 * i + 10;
    const input = kind.draw(random);
    const common = { client: i, key: 'k', input, calledAt: at - random.between(1, overlap) };
    if (random.chance(unknown)) {
      // An operation with an unknown outcome may or may not take effect.
      if (random.chance(0.5)) state = after(state, input);
      history.push({ ...common, returnedAt: NEVER });
      continue;
    }
    history.push({ ...common, output: kind.answer(state, input), returnedAt: at + random.between(1, overlap) });
    state = after(state, input);
  }
  return shuffled(random, history);
}

/** Changes one operation's output or times. The result may still be linearizable. */
export function spoilt<Input, Output>(
  random: Random,
  history: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] {
  const answered = history.filter(({ output }) => output !== undefined);
  if (answered.length === 0) return [...history];
  const victim = random.pick(answered);
  const { output } = random.pick(answered) as Operation<Input, Output> & { output: Output };
  const by = random.between(-30, 30);
  const wrong = random.chance(0.5)
    ? { ...victim, output }
    : { ...victim, calledAt: victim.calledAt + by, returnedAt: victim.returnedAt + by };
  return history.map((operation) => (operation === victim ? wrong : operation));
}

function shuffled<T>(random: Random, list: T[]): T[] {
  for (let i = list.length - 1; i > 0; i--) {
    const j = random.below(i + 1);
    [list[i], list[j]] = [list[j] as T, list[i] as T];
  }
  return list;
}
