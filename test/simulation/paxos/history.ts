/** What the clients' history must satisfy. */
import { checkLinearizable } from '../../support/linearizable/check.js';
import { byKey, type Operation } from '../../support/linearizable/history.js';
import { must } from '../failure.js';
import { type Command, model, type Reply } from './machine.js';

const CHECK_MAX = 100_000;

/** Throws on a violation. Returns for how many keys the search for a linearization has hit its limit. */
export function checkHistory(history: readonly Operation<Command, Reply>[]): number {
  checkTokens(history);
  let undecided = 0;
  for (const operations of byKey(history).values()) {
    const { outcome, explanation } = checkLinearizable(model, withoutUnseen(operations), CHECK_MAX);
    must(outcome !== 'violation', () => explanation);
    if (outcome === 'undecided') undecided++;
  }
  return undecided;
}

/** Fencing tokens never repeat or fall. Unlike the search for a linearization, this always comes to an end. */
function checkTokens(history: readonly Operation<Command, Reply>[]): void {
  const drawn = history
    .filter(({ input, output }) => input.op === 'count' && output !== undefined)
    .sort((a, b) => Number(a.output) - Number(b.output));
  let latestCall = 0;
  drawn.forEach(({ output, calledAt, returnedAt }, i) => {
    must(output !== drawn[i - 1]?.output, () => `token '${output}' was drawn twice`);
    must(returnedAt >= latestCall, () => `a lower token was drawn after token '${output}'`);
    latestCall = Math.max(latestCall, calledAt);
  });
}

/**
 * Every reply is a whole value. So a plain append of unknown outcome whose word is in no reply changes nothing that was
 * seen, and the search can do without it.
 */
function withoutUnseen(operations: readonly Operation<Command, Reply>[]): Operation<Command, Reply>[] {
  const seen = new Set(operations.flatMap(({ output }) => output?.split(/[~ ]/) ?? []));
  return operations.filter(
    ({ input, output }) =>
      output !== undefined || input.op !== 'append' || input.lifeMs !== undefined || seen.has(input.word),
  );
}
