/**
 * Whether the operations on one object can be put in an order that respects time and the model: the search of Wing and
 * Gong with Lowe's improvements ("Testing for linearizability", 2017).
 *
 * - Just-in-time linearization: events are processed in order. Operations are linearized only when one that is not yet
 *   linearized returns, and only up to that one.
 * - Each configuration (next return, set of open operations already linearized, state) is visited once. The set holds
 *   only open operations, so it stays small however long the history is.
 * - The search is depth-first and tries the returning operation first, so a valid history usually needs no
 *   backtracking.
 *
 * An operation with an unknown outcome stays open forever and need not be linearized. It is linearized only where it
 * changes the state. Several such operations with the same input are taken in call order, because any other order is
 * equivalent.
 */
import { type Moment, momentsOf, NEVER, type Operation } from './history.js';
import type { Model } from './model.js';

/** A partial linearization as a linked list, newest operation first. */
export interface Placed<State> {
  /** Undefined at the start. */
  readonly before: Placed<State> | undefined;
  readonly operation: number;
  readonly state: State;
  readonly length: number;
}

export type Verdict<State> =
  | { readonly outcome: 'linearizable'; readonly placed: Placed<State>; readonly configurations: number }
  /** No order explains the return of operation `stuck`. `placed` is the longest order before it. */
  | {
      readonly outcome: 'violation';
      readonly placed: Placed<State>;
      readonly stuck: number;
      readonly configurations: number;
    }
  /** The limit of configurations was reached first. */
  | { readonly outcome: 'undecided'; readonly configurations: number };

interface Configuration<State> {
  /** Index of the first unexplained event: always the return of an operation that is not yet linearized. */
  readonly moment: number;
  /** One bit per slot, set if that open operation is already linearized. */
  readonly done: bigint;
  readonly placed: Placed<State>;
}

/** An operation that has been called and has not returned. `bit` identifies its slot. */
interface Open {
  readonly operation: number;
  readonly bit: bigint;
  /** For an unknown outcome: the bit of the previous such operation with the same input, which must go first. */
  readonly twin: bigint;
}

export function search<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  configurationsMax: number,
): Verdict<State> {
  const moments = momentsOf(operations);
  const { openAt, bitOf } = openOperations(moments, operations, (input) => model.inputText(input));
  const seen = new Set<string>();
  const stack: Configuration<State>[] = [];
  const start: Placed<State> = { before: undefined, operation: -1, state: model.initial, length: 0 };
  let farthest: Configuration<State> | undefined;

  /** Skips explained events and pushes the resulting configuration. Returns true at the end of the history. */
  function enter(from: number, done: bigint, placed: Placed<State>): boolean {
    let moment = from;
    let left = done;
    for (; moment < moments.length; moment++) {
      const { kind, operation } = moments[moment] as Moment;
      if (kind === 'call') continue;
      const bit = bitOf[operation] as bigint;
      if ((left & bit) === 0n) break;
      left ^= bit;
    }
    if (moment === moments.length) return true;
    const text = `${moment} ${left.toString(36)} ${model.stateText(placed.state)}`;
    if (seen.has(text)) return false;
    seen.add(text);
    const configuration = { moment, done: left, placed };
    stack.push(configuration);
    if (farthest === undefined || isFarther(configuration, farthest)) farthest = configuration;
    return false;
  }

  const found = (placed: Placed<State>): Verdict<State> => ({
    outcome: 'linearizable',
    placed,
    configurations: seen.size,
  });
  if (enter(0, 0n, start)) return found(start);
  while (stack.length > 0) {
    if (seen.size > configurationsMax) return { outcome: 'undecided', configurations: seen.size };
    const { moment, done, placed } = stack.pop() as Configuration<State>;
    for (const { operation, bit, twin } of openAt.get(moment) as Open[]) {
      if ((done & bit) !== 0n || (done & twin) !== twin) continue;
      const { input, output, returnedAt } = operations[operation] as Operation<Input, Output>;
      const state = model.step(placed.state, input, output);
      if (state === undefined) continue;
      if (returnedAt === NEVER && model.stateText(state) === model.stateText(placed.state)) continue;
      const next = { before: placed, operation, state, length: placed.length + 1 };
      if (enter(moment, done | bit, next)) return found(next);
    }
  }
  const { moment, placed } = farthest as unknown as Configuration<State>;
  return { outcome: 'violation', placed, stuck: (moments[moment] as Moment).operation, configurations: seen.size };
}

function isFarther(a: Configuration<unknown>, b: Configuration<unknown>): boolean {
  return a.moment > b.moment || (a.moment === b.moment && a.placed.length > b.placed.length);
}

/** Lists the open operations at each return. The returning one is last, so that it is popped and tried first. */
function openOperations<Input>(
  moments: readonly Moment[],
  operations: readonly Operation<Input, unknown>[],
  text: (input: Input) => string,
): { openAt: Map<number, Open[]>; bitOf: bigint[] } {
  const openAt = new Map<number, Open[]>();
  const bitOf: bigint[] = [];
  const slots: (Open | undefined)[] = [];
  const unknown = new Map<string, bigint>();
  for (const [index, { kind, operation }] of moments.entries()) {
    if (kind === 'call') {
      const free = slots.indexOf(undefined);
      const slot = free === -1 ? slots.length : free;
      const bit = 1n << BigInt(slot);
      const { input, returnedAt } = operations[operation] as Operation<Input, unknown>;
      let twin = 0n;
      if (returnedAt === NEVER) {
        const asked = text(input);
        twin = unknown.get(asked) ?? 0n;
        unknown.set(asked, bit);
      }
      slots[slot] = { operation, bit, twin };
      bitOf[operation] = bit;
      continue;
    }
    const open = slots.filter((one) => one !== undefined);
    const returnOf = (one: Open) => (operations[one.operation] as Operation<Input, unknown>).returnedAt;
    openAt.set(
      index,
      open.sort((a, b) => {
        if (a.operation === operation) return 1;
        if (b.operation === operation) return -1;
        return returnOf(b) === returnOf(a) ? b.operation - a.operation : returnOf(a) < returnOf(b) ? 1 : -1;
      }),
    );
    slots[slots.findIndex((one) => one?.operation === operation)] = undefined;
  }
  return { openAt, bitOf };
}
