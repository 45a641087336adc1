import { expect, it } from 'vitest';
import { sized } from '../../support/seed.js';
import { SimulationFailure } from '../failure.js';
import { paxosOptionsOf } from '../options.js';
import { play } from '../play.js';
import { PAXOS_CANARIES, type PaxosCanary } from './canaries.js';
import { playTangle } from './tangle.js';

const SEEDS = sized(30);
const TANGLES = sized(200);
/** Of the Raft clients. They decide how long a run lasts. */
const OPERATIONS = 100;
/** More than any canary needs. */
const CANARY_SEEDS = 1000;

/** Where the search begins for the bugs that few seeds expose. It only saves time. */
const FIRST_SEEDS: Partial<Record<PaxosCanary, number>> = { 'promise-forgotten': 2012, 'answer-before-sync': 43 };

const options = (seed: number) => paxosOptionsOf(seed, OPERATIONS);

it(`keeps registers linearizable beside Raft for ${SEEDS} seeds`, () => {
  const outcomes = Array.from({ length: SEEDS }, (_, i) => play(options(i + 1)));
  const sum = (name: keyof (typeof outcomes)[0]) => outcomes.reduce((total, one) => total + (one[name] ?? 0), 0);
  for (const name of ['fastChanges', 'leaseReads', 'conflicts', 'forgotten', 'unknownCommands', 'epochs'] as const)
    expect(sum(name), name).toBeGreaterThan(SEEDS);
  expect(sum('undecidedKeys')).toBeLessThan(SEEDS / 10);
}, 300_000);

it(`keeps them linearizable in ${TANGLES} tangled runs`, () => {
  const outcomes = Array.from({ length: TANGLES }, (_, i) => playTangle(i + 1));
  const sum = (name: keyof (typeof outcomes)[0]) => outcomes.reduce((total, one) => total + one[name], 0);
  expect(Math.min(sum('forgotten'), sum('epochs'))).toBeGreaterThan(5 * TANGLES);
  expect(sum('undecidedKeys')).toBe(0);
}, 300_000);

it('is deterministic for a given seed', () => {
  expect(play(options(7))).toEqual(play(options(7)));
});

it.each(Object.keys(PAXOS_CANARIES) as PaxosCanary[])(
  'detects the injected bug %s',
  (paxosCanary) => {
    const playAll = () => {
      const first = FIRST_SEEDS[paxosCanary] ?? 1;
      for (let seed = first; seed < first + CANARY_SEEDS; seed++)
        play({ ...options(seed), ...PAXOS_CANARIES[paxosCanary], paxosCanary });
    };
    expect(playAll).toThrow(
      expect.objectContaining({
        constructor: SimulationFailure,
        message: expect.stringMatching(/not linearizable|token/),
      }),
    );
  },
  300_000,
);
