/** The leaderless database's Machine, with a manual clock. */
import { ValueMachine } from '../../src/consensus/leaderless/values/machine.js';
import type { Value } from '../../src/consensus/paxos/ports.js';
import { compileEngine } from './engine.js';

export class TestMachine {
  nowMs = 1_700_000_000_000;
  aheadMs = 0;
  /** What each reading of the monotonic clock adds. */
  stepMs = 0;
  isFull = false;
  readonly values: Map<string, Value> = new Map();
  readonly machine: ValueMachine;

  constructor() {
    let elapsed = 0;
    const clock = {
      now: () => this.nowMs,
      toWallClock: (at: number) => at - this.aheadMs,
      elapsed: () => (elapsed += this.stepMs),
    };
    this.machine = new ValueMachine({ module: compileEngine(), clock, isFull: () => this.isFull });
  }

  /** Runs commands together on a key, and keeps its value. */
  run(key: string, commands: readonly (readonly string[])[], protocol = 2): readonly string[] {
    const requests = commands.map((args) => ({ args, protocol }));
    const { value, replies } = this.machine.run(key, this.values.get(key), requests);
    this.values.set(key, value);
    return replies;
  }

  /** One command on the key `k`. */
  ask(...words: readonly (string | number)[]): string {
    return this.run('k', [words.map(String)])[0] as string;
  }
}
