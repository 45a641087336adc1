import { describe, expect, it } from 'vitest';
import { shardOfSlot, slotOf } from '../../src/base/slots.js';
import { Random } from '../support/random.js';
import { SEED, sized } from '../support/seed.js';
import { playCrowd } from './crowd.js';
import { FaultPlayer } from './faults.js';
import { Values } from './generate/values.js';
import { RULES } from './model/index.js';
import { play } from './play.js';
import { playRounds } from './rounds.js';

const DISPATCHES = ['direct', 'ring', 'auto'] as const;
const SEEDS = [SEED, SEED + 1, SEED + 2];
const ROUNDS = sized(60);
const CROWD_ROUNDS = sized(20);
const FAULT_ROUNDS = 15;
/** Only a hung run takes this long, even on a busy machine. */
const HANGING_MS = 600_000;

describe.each(DISPATCHES)('dispatch %s', (dispatch) => {
  it.each([1, 4])(
    'matches the model, %i shard(s)',
    async (shards) => {
      for (const seed of SEEDS) await play({ seed, shards, dispatch, rounds: ROUNDS });
    },
    HANGING_MS,
  );
});

it.each(DISPATCHES)(
  'keeps many clients apart, dispatch %s',
  async (dispatch) => {
    for (const seed of SEEDS) await playCrowd({ seed, shards: 4, dispatch, rounds: CROWD_ROUNDS });
  },
  HANGING_MS,
);

it(
  'keeps values whole when keys are evicted and shards fail, also during snapshots',
  async () => {
    const players: FaultPlayer[] = [];
    for (const dispatch of DISPATCHES) {
      for (const shards of [1, 4]) {
        const options = { what: 'faults', seed: players.length + 1, shards, dispatch, rounds: FAULT_ROUNDS } as const;
        const player = new FaultPlayer(options);
        players.push(player);
        await playRounds(player, options);
      }
    }
    expect(players.some(({ lost }) => lost.evict > 0)).toBe(true);
    expect(players.some(({ lost }) => lost.trap > 0)).toBe(true);
    expect(players.some(({ snapshots }) => snapshots.compared > 0)).toBe(true);
  },
  HANGING_MS,
);

it('draws keys of every shard, even if there are few keys', () => {
  const values = new Values(new Random(1), { keys: 10, valueMax: 1, elements: 1 });
  const shards = Array.from({ length: 100 }, () => shardOfSlot(slotOf(Buffer.from(values.key())), 4));
  expect(new Set(shards).size).toBe(4);
});

it(
  'detects a snapshot of the wrong point in time',
  async () => {
    const played = play({ seed: 1, shards: 1, dispatch: 'direct', rounds: 500, lateSnapshots: true });
    await expect(played).rejects.toMatchObject({
      cause: { message: expect.stringMatching(/^the snapshot (has|lacks) /) },
    });
  },
  HANGING_MS,
);

it(
  'detects a wrong model',
  async () => {
    const rules = { ...RULES, getdel: RULES.get as (typeof RULES)[string] };
    // A reply or a snapshot shows it first. Either error says how to replay it.
    await expect(play({ seed: 1, shards: 1, dispatch: 'direct', rounds: 500, rules })).rejects.toThrow(
      'npm run fuzz -- --seed 1',
    );
  },
  HANGING_MS,
);
