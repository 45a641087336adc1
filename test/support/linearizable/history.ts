/** The checker's input: operations with their results and their call and return times. */

/** One operation on the object `key`. Objects are checked separately, because linearizability is local. */
export interface Operation<Input, Output> {
  readonly client: number;
  readonly key: string;
  readonly input: Input;
  /** When it was sent. All times come from one clock; events of the same time count as concurrent. */
  readonly calledAt: number;
  /** When the reply arrived. NEVER if there was none or it left the outcome unknown. */
  readonly returnedAt: number;
  /** Undefined if the outcome is unknown. Operations that definitely failed must be left out of the history. */
  readonly output?: Output;
}

/** The operation may take effect at any time after its call, or not at all. */
export const NEVER = Number.POSITIVE_INFINITY;

/** A call or return event. `operation` is an index into the history. */
export interface Moment {
  readonly kind: 'call' | 'return';
  readonly operation: number;
  readonly time: number;
}

/** Sorted by time. On a tie calls come first, so that the operations overlap. */
export function momentsOf(operations: readonly Operation<unknown, unknown>[]): Moment[] {
  const moments: Moment[] = [];
  for (const [operation, { calledAt, returnedAt }] of operations.entries()) {
    if (!(calledAt <= returnedAt)) throw new Error(`operation ${operation} returns before it is called`);
    moments.push({ kind: 'call', operation, time: calledAt });
    if (returnedAt !== NEVER) moments.push({ kind: 'return', operation, time: returnedAt });
  }
  const rank = { call: 0, return: 1 };
  return moments.sort((a, b) => a.time - b.time || rank[a.kind] - rank[b.kind] || a.operation - b.operation);
}

/** The operations of each key, in their order in the list. */
export function byKey<I, O>(operations: readonly Operation<I, O>[]): Map<string, Operation<I, O>[]> {
  const keys = new Map<string, Operation<I, O>[]>();
  for (const operation of operations) {
    const list = keys.get(operation.key);
    if (list === undefined) keys.set(operation.key, [operation]);
    else list.push(operation);
  }
  return keys;
}
