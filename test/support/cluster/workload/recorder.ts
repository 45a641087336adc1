/** Records the history of operations on objects of one kind, for the linearizability check. */
import { NEVER, type Operation } from '../../linearizable/history.js';
import type { Outcome } from './outcome.js';
import type { Session } from './session.js';

export interface Asked<Input> {
  readonly session: Pick<Session, 'node' | 'last'>;
  readonly client: number;
  readonly key: string;
  readonly input: Input;
  /** A read with an unknown outcome carries no information and is not recorded. */
  readonly isRead: boolean;
}

/** An operation as a failure report shows it. Those that are not in the history are shown too. */
interface Attempt<Input> {
  readonly asked: Asked<Input>;
  readonly calledAt: number;
  readonly returnedAt: number;
  readonly request: string;
  readonly result: string;
}

export class Recorder<Input, Output> {
  readonly operations: Operation<Input, Output>[] = [];
  readonly counts = { known: 0, unknown: 0, refused: 0 };
  readonly #attempts: Attempt<Input>[] = [];

  /** Performs and records an operation. Returns whether its outcome is known. Omits outputs that say nothing. */
  async record(
    asked: Asked<Input>,
    perform: () => Promise<Outcome<Output>>,
    isInformative = (_: Output) => true,
  ): Promise<boolean> {
    const { session, client, key, input, isRead } = asked;
    const calledAt = performance.now();
    const outcome = await perform();
    const returnedAt = performance.now();
    this.counts[outcome.kind]++;
    if (outcome.kind === 'known' && isInformative(outcome.value))
      this.operations.push({ client, key, input, calledAt, returnedAt, output: outcome.value });
    else if (outcome.kind === 'unknown' && !isRead)
      this.operations.push({ client, key, input, calledAt, returnedAt: NEVER });
    const { request, error } = session.last;
    const result = outcome.kind === 'known' ? JSON.stringify(outcome.value) : `${outcome.kind} (${error})`;
    this.#attempts.push({ asked, calledAt, returnedAt, request, result });
    return outcome.kind === 'known';
  }

  /** All attempts on a key as lines, in the order of their calls, each with its time of day, node and protocol. */
  describe(key: string, inputText: (input: Input) => string): string[] {
    const timeOf = (at: number) => new Date(performance.timeOrigin + at).toISOString().slice(11, 23);
    return this.#attempts
      .filter(({ asked }) => asked.key === key)
      .sort((a, b) => a.calledAt - b.calledAt)
      .map(({ asked: { session, client, input }, calledAt, returnedAt, request, result }) => {
        const when = `${timeOf(calledAt)} to ${timeOf(returnedAt)}`;
        return `${when}, client ${client} at node ${session.node.id} by ${request}: ${inputText(input)}: ${result}`;
      });
  }
}
