import { describe, expect, it } from 'vitest';
import { playCrowd } from './crowd.js';
import { FuzzFailure } from './failure.js';
import { RULES } from './model/index.js';
import { play } from './play.js';
import { playRestarts } from './restarts/play.js';

const DISPATCHES = ['direct', 'ring', 'auto'] as const;
const SEEDS = [1, 2, 3];
const ROUNDS = 60;
const CROWD_ROUNDS = 20;
const RESTARTS_ROUNDS = 26;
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

it(
  'matches the model with a random seed',
  async () => {
    const seed = Number(process.env.SEED ?? Math.floor(Math.random() * 2 ** 32));
    console.log(`fuzz: seed ${seed}`);
    for (const shards of [1, 4]) await play({ seed, shards, dispatch: 'auto', rounds: ROUNDS });
    await playCrowd({ seed, shards: 4, dispatch: 'auto', rounds: CROWD_ROUNDS });
  },
  HANGING_MS,
);

it.each(DISPATCHES)(
  'keeps many clients apart, dispatch %s',
  async (dispatch) => {
    for (const seed of SEEDS) await playCrowd({ seed, shards: 4, dispatch, rounds: CROWD_ROUNDS });
  },
  HANGING_MS,
);

it(
  'keeps all acknowledged writes when a server is killed',
  async () => {
    await playRestarts({ what: 'restarts', seed: 1, shards: 4, dispatch: 'auto', rounds: RESTARTS_ROUNDS });
  },
  HANGING_MS,
);

it(
  'keeps all acknowledged writes on every node when a cluster is stopped or killed',
  async () => {
    await playRestarts({ what: 'cluster', seed: 1, shards: 2, dispatch: 'auto', rounds: RESTARTS_ROUNDS });
  },
  HANGING_MS,
);

it(
  'detects a server that loses data',
  async () => {
    const played = playRestarts({
      ...{ what: 'restarts', seed: 1, shards: 1, dispatch: 'auto', rounds: RESTARTS_ROUNDS },
      forgets: true,
    });
    await expect(played).rejects.toThrow('"KEYS" "*"');
  },
  HANGING_MS,
);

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
    await expect(play({ seed: 1, shards: 1, dispatch: 'direct', rounds: 500, rules })).rejects.toThrow(FuzzFailure);
  },
  HANGING_MS,
);
