/** The sequential specification of an object. */
export interface Model<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns the state after the operation, or undefined if this output is impossible in this state. An undefined
   * `output` is unknown and matches any state. Must not modify `state`.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;
  /** Two states are the same exactly if their texts are. */
  stateText(state: State): string;
  inputText(input: Input): string;
  outputText(output: Output): string;
}
