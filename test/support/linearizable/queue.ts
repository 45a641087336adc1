/** Checks the history of one queue. Every element is pushed once, and the history ends with the queue drained. */
import { type CheckResult, checkLinearizable } from './check.js';
import { NEVER, type Operation } from './history.js';
import type { Model } from './model.js';

export type QueueInput = { readonly op: 'push'; readonly element: string } | { readonly op: 'pop' };
/** What a pop has returned. Null for an empty queue, and for a push. */
export type QueueOutput = string | null;
export type QueueOperation = Operation<QueueInput, QueueOutput>;

export interface QueueFacts {
  /** A pop takes the smallest element rather than the oldest. */
  readonly isSorted?: boolean | undefined;
  /** The server's own record of popped elements. Without one, each pop of unknown outcome excuses a missing element. */
  readonly taken?: readonly string[] | undefined;
}

function queueModel(isSorted: boolean): Model<readonly string[], QueueInput, QueueOutput> {
  return {
    initial: [],
    step(state, input, output) {
      if (input.op === 'push') return isSorted ? [...state, input.element].sort() : [...state, input.element];
      return output === undefined || output === (state[0] ?? null) ? state.slice(1) : undefined;
    },
    stateText: (state) => JSON.stringify(state),
    inputText: queueInputText,
    outputText: (output) => JSON.stringify(output),
  };
}

export function queueInputText(input: QueueInput): string {
  return input.op === 'push' ? `push ${input.element}` : 'pop';
}

export function checkQueue(history: readonly QueueOperation[], { isSorted = false, taken }: QueueFacts): CheckResult {
  const explanation = findMiscount(history, taken);
  if (explanation !== undefined) return { outcome: 'violation', explanation, configurations: 0 };
  // An unanswered push of an element that nobody saw explains nothing, and each would double the search.
  const seen = new Set(history.map(({ output }) => output));
  const relevant = history.filter(
    ({ input, returnedAt }) => input.op === 'pop' || returnedAt !== NEVER || seen.has(input.element),
  );
  return checkLinearizable(queueModel(isSorted), relevant);
}

/** Unlike the search, counting always reaches a verdict. */
function findMiscount(history: readonly QueueOperation[], taken: QueueFacts['taken']): string | undefined {
  const pushed = new Set(pushedBy(history));
  const delivered = history.flatMap(({ output }) => output ?? []);
  for (const elements of [delivered, taken ?? []]) {
    const left = new Set(pushed);
    const extra = elements.find((element) => !left.delete(element));
    if (extra !== undefined) return `${pushed.has(extra) ? 'delivered twice' : 'never pushed'}: ${extra}`;
  }
  const certain = new Set([...pushedBy(history.filter(({ returnedAt }) => returnedAt !== NEVER)), ...delivered]);
  for (const element of taken ?? delivered) certain.delete(element);
  const unknownPops = history.filter(({ input, returnedAt }) => input.op === 'pop' && returnedAt === NEVER);
  return certain.size > (taken === undefined ? unknownPops.length : 0) ? `lost: ${[...certain].join(' ')}` : undefined;
}

function pushedBy(history: readonly QueueOperation[]): string[] {
  return history.flatMap(({ input }) => (input.op === 'push' ? input.element : []));
}
