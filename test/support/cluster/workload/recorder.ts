/** Records the history of operations on objects of one kind, for the linearizability check. */
import { NEVER, type Operation } from '../../linearizable/history.js';
import type { Outcome } from './outcome.js';

export interface Asked<Input> {
  /** Which node was asked. */
  readonly node: string;
  readonly client: number;
  readonly key: string;
  readonly input: Input;
  /** A read with an unknown outcome carries no information and is not recorded. */
  readonly isRead: boolean;
}

export class Recorder<Input, Output> {
  readonly operations: Operation<Input, Output>[] = [];
  /** The node of each operation, in the same order. */
  readonly nodes: string[] = [];
  readonly counts = { known: 0, unknown: 0, refused: 0 };

  /** Performs and records an operation. Returns whether its outcome is known. Omits outputs that say nothing. */
  async record(
    asked: Asked<Input>,
    perform: () => Promise<Outcome<Output>>,
    isInformative = (_: Output) => true,
  ): Promise<boolean> {
    const { node, client, key, input, isRead } = asked;
    const calledAt = performance.now();
    const outcome = await perform();
    const returnedAt = performance.now();
    this.counts[outcome.kind]++;
    if (outcome.kind === 'known' && isInformative(outcome.value)) {
      this.operations.push({ client, key, input, calledAt, returnedAt, output: outcome.value });
      this.nodes.push(node);
    } else if (outcome.kind === 'unknown' && !isRead) {
      this.operations.push({ client, key, input, calledAt, returnedAt: NEVER });
      this.nodes.push(node);
    }
    return outcome.kind === 'known';
  }

  /** The operations on a key as lines, in the order of their calls, with the node of each and the time of day. */
  describe(key: string, inputText: (input: Input) => string): string[] {
    const timeOf = (at: number) =>
      at === NEVER ? '?' : new Date(performance.timeOrigin + at).toISOString().slice(11, 23);
    return this.operations
      .map((operation, i) => ({ ...operation, node: this.nodes[i] }))
      .filter((operation) => operation.key === key)
      .sort((a, b) => a.calledAt - b.calledAt)
      .map(({ calledAt, returnedAt, node, client, input, output }) => {
        const when = `${timeOf(calledAt)} to ${timeOf(returnedAt)}`;
        return `${when}, client ${client} at node ${node}: ${inputText(input)}: ${JSON.stringify(output)}`;
      });
  }
}
