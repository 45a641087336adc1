/** Sequential models of a register, a counter and an append-only string. */
import type { Model } from './model.js';

/** `cas` sets `value` if the register holds `expected`. `swap` sets it unconditionally. null means no value. */
export type RegisterInput =
  | { readonly op: 'get' }
  | { readonly op: 'set'; readonly value: string }
  | { readonly op: 'delete' }
  | { readonly op: 'swap'; readonly value: string }
  | { readonly op: 'cas'; readonly expected: string | null; readonly value: string };

/** The value for `get`, the previous value for `swap`, success for `cas`. Ignored for other operations. */
export type RegisterOutput = string | null | boolean;

export const register: Model<string | null, RegisterInput, RegisterOutput> = {
  initial: null,
  step(state, input, output) {
    switch (input.op) {
      case 'get':
        return output === undefined || output === state ? state : undefined;
      case 'set':
        return input.value;
      case 'swap':
        return output === undefined || output === state ? input.value : undefined;
      case 'delete':
        return null;
      case 'cas': {
        const done = state === input.expected;
        if (output !== undefined && output !== done) return undefined;
        return done ? input.value : state;
      }
    }
  },
  stateText: (state) => JSON.stringify(state),
  inputText(input) {
    if (input.op === 'set' || input.op === 'swap') return `${input.op} ${JSON.stringify(input.value)}`;
    if (input.op === 'cas') return `cas ${JSON.stringify(input.expected)} -> ${JSON.stringify(input.value)}`;
    return input.op;
  },
  outputText: (output) => JSON.stringify(output),
};

export type CounterInput = { readonly op: 'get' } | { readonly op: 'add'; readonly amount: number };

/** Both operations return the resulting value. */
export const counter: Model<number, CounterInput, number> = {
  initial: 0,
  step(state, input, output) {
    const after = input.op === 'add' ? state + input.amount : state;
    return output === undefined || output === after ? after : undefined;
  },
  stateText: String,
  inputText: (input) => (input.op === 'add' ? `add ${input.amount}` : 'get'),
  outputText: String,
};

export type AppendInput = { readonly op: 'get' } | { readonly op: 'append'; readonly text: string };

/** `get` returns the text, `append` the new length. */
export const appendString: Model<string, AppendInput, string | number> = {
  initial: '',
  step(state, input, output) {
    if (input.op === 'get') return output === undefined || output === state ? state : undefined;
    const after = state + input.text;
    return output === undefined || output === after.length ? after : undefined;
  },
  stateText: (state) => JSON.stringify(state),
  inputText: (input) => (input.op === 'append' ? `append ${JSON.stringify(input.text)}` : 'get'),
  outputText: (output) => JSON.stringify(output),
};
