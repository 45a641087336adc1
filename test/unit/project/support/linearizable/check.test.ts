/** The checker on histories that are known to be good or bad, and against the definition on random short ones. */
import { describe, expect, it } from 'vitest';
import { checkLinearizable } from '../../../../support/linearizable/check.js';
import { NEVER, type Operation } from '../../../../support/linearizable/history.js';
import {
  type AppendInput,
  appendString,
  type CounterInput,
  counter,
  type RegisterInput,
  type RegisterOutput,
  register,
} from '../../../../support/linearizable/models.js';
import { Random } from '../../../../support/random.js';
import { isLinearizable } from './brute-force.js';
import { goodHistory, type Kind, spoilt } from './random-history.js';

type RegisterOperation = Operation<RegisterInput, RegisterOutput>;

const set = (value: string): RegisterInput => ({ op: 'set', value });
const get: RegisterInput = { op: 'get' };
const cas = (expected: string | null, value: string): RegisterInput => ({ op: 'cas', expected, value });

function op(input: RegisterInput, calledAt: number, returnedAt: number, output?: RegisterOutput): RegisterOperation {
  const common = { client: calledAt, key: 'k', input, calledAt, returnedAt };
  return output === undefined ? common : { ...common, output };
}

/** The output of a completed write. Without an output its outcome would count as unknown. */
const done = true;

describe('known histories of a register', () => {
  it.each<[string, 'linearizable' | 'violation', RegisterOperation[]]>([
    ['nothing', 'linearizable', []],
    ['one after the other', 'linearizable', [op(set('a'), 1, 2, done), op(get, 3, 4, 'a')]],
    ['a stale read', 'violation', [op(set('a'), 1, 2, done), op(get, 3, 4, null)]],
    ['a read during the write sees it', 'linearizable', [op(set('a'), 1, 9, done), op(get, 2, 3, 'a')]],
    ['a read during the write does not see it', 'linearizable', [op(set('a'), 1, 9, done), op(get, 2, 3, null)]],
    [
      'the second of two reads during a write goes back',
      'violation',
      [op(set('a'), 1, 9, done), op(get, 2, 3, 'a'), op(get, 4, 5, null)],
    ],
    ['a value that nobody wrote', 'violation', [op(set('a'), 1, 2, done), op(get, 3, 4, 'b')]],
    ['the same moment is no order', 'linearizable', [op(set('a'), 1, 2, done), op(get, 2, 3, null)]],
    [
      'an unknown write is seen late',
      'linearizable',
      [op(set('a'), 1, NEVER), op(get, 5, 6, null), op(get, 7, 8, 'a')],
    ],
    ['an unknown write is never seen', 'linearizable', [op(set('a'), 1, NEVER), op(get, 5, 6, null)]],
    [
      'an unknown write is seen and lost',
      'violation',
      [op(set('a'), 1, NEVER), op(get, 5, 6, 'a'), op(get, 7, 8, null)],
    ],
    [
      'an unknown write happens once',
      'violation',
      [op(set('a'), 1, NEVER), op(get, 2, 3, 'a'), op(set('b'), 4, 5, done), op(get, 6, 7, 'b'), op(get, 8, 9, 'a')],
    ],
    [
      'two unknown writes of the same happen twice',
      'linearizable',
      [
        op(set('a'), 1, NEVER),
        op(set('a'), 2, NEVER),
        op(get, 3, 4, 'a'),
        op(set('b'), 5, 6, done),
        op(get, 7, 8, 'b'),
        op(get, 9, 10, 'a'),
      ],
    ],
    ['an unknown write before its call', 'violation', [op(get, 1, 2, 'a'), op(set('a'), 3, NEVER)]],
    [
      'only one compare-and-set wins',
      'violation',
      [op(cas(null, 'a'), 1, 5, true), op(cas(null, 'b'), 2, 6, true), op(get, 7, 8, 'a')],
    ],
    [
      'one compare-and-set wins, one loses',
      'linearizable',
      [op(cas(null, 'a'), 1, 5, true), op(cas(null, 'b'), 2, 6, false), op(get, 7, 8, 'a')],
    ],
    [
      'two swaps can not both find what was there',
      'violation',
      [op({ op: 'swap', value: 'a' }, 1, 5, null), op({ op: 'swap', value: 'b' }, 2, 6, null)],
    ],
    [
      'one swap finds what the other left',
      'linearizable',
      [op({ op: 'swap', value: 'a' }, 1, 5, 'b'), op({ op: 'swap', value: 'b' }, 2, 6, null)],
    ],
    ['what was deleted is gone', 'violation', [op(set('a'), 1, 2), op({ op: 'delete' }, 3, 4), op(get, 5, 6, 'a')]],
  ])('%s: %s', (_name, outcome, history) => {
    expect(checkLinearizable(register, history).outcome).toBe(outcome);
    expect(isLinearizable(register, history)).toBe(outcome === 'linearizable');
  });
});

it('checks keys separately and names the bad one', () => {
  const bad = [op(set('a'), 1, 2, done), op(get, 3, 4, null)].map((one) => ({ ...one, key: 'bad' }));
  const good = [op(set('a'), 1, 2, done), op(get, 3, 4, 'a')];
  const { outcome, explanation } = checkLinearizable(register, [...good, ...bad]);
  expect(outcome).toBe('violation');
  expect(explanation).toContain('key bad');
});

it('draws a violation', () => {
  const history = [op(set('a'), 1, 9, done), op(get, 2, 3, 'a'), op(set('z'), 2, NEVER), op(get, 4, 5, null)];
  expect(checkLinearizable(register, history).explanation).toBe(
    [
      'not linearizable: key k: nowhere can get: null (client 4) have taken effect',
      'the longest order before it (3 operations, from null):',
      '  set "a": true (client 1), then "a"',
      '  get: "a" (client 2), then "a"',
      '  set "z": ? (client 2), then "z"',
      'what overlapped (* the one that does not fit, ..? outcome unknown):',
      '  client 1   |-------------------------------------------------------- set "a": true',
      '  client 2              |---------------------|                        get: "a"',
      '  client 2                         |.................................? set "z": ?',
      '* client 4                                               |----------|  get: null',
    ].join('\n'),
  );
});

it('reports undecided at its search limit', () => {
  const history = Array.from({ length: 20 }, (_, i) => op(set(`${i}`), 1, 50, done));
  history.push(op(get, 60, 61, 'nobody'));
  const { outcome, explanation } = checkLinearizable(register, history, 1000);
  expect(outcome).toBe('undecided');
  expect(explanation).toContain('gave up after 10');
});

it('a violation takes precedence over an undecided key', () => {
  const much = Array.from({ length: 20 }, (_, i) => op(set(`${i}`), 1, 50, done));
  much.push(op(get, 60, 61, 'nobody'));
  const bad = [op(set('a'), 1, 2, done), op(get, 3, 4, null)].map((one) => ({ ...one, key: 'bad' }));
  expect(checkLinearizable(register, [...much, ...bad], 1000).outcome).toBe('violation');
});

it('refuses a return before its call', () => {
  expect(() => checkLinearizable(register, [op(get, 4, 3, null)])).toThrow('operation 0 returns before it is called');
});

const registers: Kind<string | null, RegisterInput, RegisterOutput> = {
  model: register,
  draw(random) {
    const value = random.pick(['a', 'b']);
    return random.pick<RegisterInput>([
      get,
      get,
      set(value),
      cas(random.pick(['a', 'b', null]), value),
      { op: 'delete' },
      { op: 'swap', value },
    ]);
  },
  answer(state, input) {
    if (input.op === 'get' || input.op === 'swap') return state;
    return input.op === 'cas' ? state === input.expected : true;
  },
};
const counters: Kind<number, CounterInput, number> = {
  model: counter,
  draw: (random) => (random.chance(0.4) ? { op: 'get' } : { op: 'add', amount: random.between(1, 2) }),
  answer: (state, input) => (input.op === 'add' ? state + input.amount : state),
};
const strings: Kind<string, AppendInput, string | number> = {
  model: appendString,
  draw: (random) => (random.chance(0.4) ? { op: 'get' } : { op: 'append', text: random.pick(['x', 'yy']) }),
  answer: (state, input) => (input.op === 'append' ? state.length + input.text.length : state),
};

function agrees<State, Input, Output>(kind: Kind<State, Input, Output>): void {
  const seed = 20261121;
  const random = new Random(seed);
  let bad = 0;
  for (let round = 0; round < 1500; round++) {
    const count = random.between(1, 7);
    const good = goodHistory(kind, random, count, { overlap: 35, unknown: 0.2 });
    expect(checkLinearizable(kind.model, good).outcome, `seed ${seed}, round ${round}`).toBe('linearizable');
    const history = spoilt(random, good);
    const expected = isLinearizable(kind.model, history);
    if (!expected) bad++;
    expect(checkLinearizable(kind.model, history).outcome, `seed ${seed}, round ${round}, spoilt`).toBe(
      expected ? 'linearizable' : 'violation',
    );
  }
  expect(bad).toBeGreaterThan(100);
}

describe('agrees with the definition', () => {
  it('on registers', () => agrees(registers));
  it('on counters', () => agrees(counters));
  it('on strings', () => agrees(strings));
});

it('long histories of many clients take few configurations', () => {
  const random = new Random(7);
  const history = goodHistory(counters, random, 5000, { overlap: 40, unknown: 0.002 });
  const { outcome, configurations } = checkLinearizable(counter, history, 200_000);
  expect(outcome).toBe('linearizable');
  expect(configurations).toBeLessThan(200_000);
});
