/**
 * Fuzzes ringshard against a simple model (test/fuzz). Modes: one client (`model`), concurrent clients (`crowd`), the
 * same with a durable server or a cluster that is stopped or killed (`restarts`, `cluster`), evictions and failing
 * shards (`faults`), blocked clients (`blocking`), rollbacks (`sessions`), and random input to the memcached framers
 * (`memcached`). `lua` compares random programs with the reference Lua. `modes` compares a server with a log, one
 * without and Redis; `modes-cluster` does so for a node of three. `redis` compares all commands' replies and key events
 * with Redis's. `search` compares searches with a scan of all keys, and `queries` tests their parser. `order`
 * compares the requests of several connections with their order of arrival. Stops at the first mismatch and prints
 * how to reproduce it.
 *
 *   npm run fuzz -- [--what model|crowd|blocking|sessions|transactions|faults|restarts|cluster|memcached|lua|modes|...]
 *     [--seconds 60] [--seed N] [--shards N] [--dispatch auto|direct|ring] [--rounds N] [--scripts]
 *
 * `--scripts` puts the commands of `model`, `restarts` and `cluster` into Lua scripts. Without `--what` and `--seed`,
 * a third of the runs do so.
 *
 * With both `--seed` and `--rounds`, it replays that one run. Otherwise it tries consecutive seeds until the time is
 * up.
 */
import { parseArgs } from 'node:util';
import '../test/support/debug.cjs';
import { playBlocking } from '../test/fuzz/blocking/player.ts';
import { playCrowd } from '../test/fuzz/crowd.ts';
import { playFaults } from '../test/fuzz/faults.ts';
import { playLua } from '../test/fuzz/lua/play.ts';
import { playFramers } from '../test/fuzz/memcached/play.ts';
import { playModes } from '../test/fuzz/modes/play.ts';
import { playOrder } from '../test/fuzz/order/play.ts';
import { play } from '../test/fuzz/play.ts';
import { playAgainstRedis } from '../test/fuzz/redis/play.ts';
import { playRestarts } from '../test/fuzz/restarts/play.ts';
import { playQueries } from '../test/fuzz/search/parser.ts';
import { playSearch } from '../test/fuzz/search/play.ts';
import { playSessions } from '../test/fuzz/sessions.ts';
import { playTransactions } from '../test/fuzz/transactions.ts';

const SHARDS = [1, 2, 4, 7];
const DISPATCHES = ['auto', 'direct', 'ring'];
const ROUNDS = 300;
const TURNS = [
  'model',
  'crowd',
  'blocking',
  'sessions',
  'transactions',
  'faults',
  'restarts',
  'memcached',
  'lua',
  'modes',
  'order',
  'cluster',
  'search',
  'queries',
];
const SEED_LIMIT = 2 ** 32;

const { values } = parseArgs({
  options: {
    what: { type: 'string' },
    seconds: { type: 'string', default: '60' },
    scripts: { type: 'boolean' },
    seed: { type: 'string' },
    shards: { type: 'string' },
    dispatch: { type: 'string' },
    rounds: { type: 'string' },
  },
});

const until = Date.now() + Number(values.seconds) * 1000;
const isReplay = values.seed !== undefined && values.rounds !== undefined;
const first = values.seed === undefined ? Math.floor(Math.random() * SEED_LIMIT) : Number(values.seed);

/** Derives unspecified options from the seed, so that a run is reproducible. */
function optionsOf(seed) {
  return {
    seed,
    scripts: values.scripts ?? ((values.what ?? values.seed) === undefined && Math.floor(seed / 12) % 3 === 0),
    shards: Number(values.shards ?? SHARDS[seed % SHARDS.length]),
    dispatch: values.dispatch ?? DISPATCHES[seed % DISPATCHES.length],
    rounds: Number(values.rounds ?? ROUNDS),
  };
}

const goOn = () => isReplay || Date.now() < until;
let commands = 0;
let pieces = 0;
let programs = 0;
let runs = 0;
for (let seed = first; runs === 0 || (!isReplay && Date.now() < until); seed = (seed + 1) % SEED_LIMIT) {
  try {
    const what = values.what ?? (values.seed === undefined ? TURNS[runs % TURNS.length] : 'model');
    if (what === 'memcached') pieces += await playFramers({ ...optionsOf(seed), goOn });
    else if (what === 'lua') programs += playLua({ ...optionsOf(seed), goOn });
    else if (what === 'blocking') commands += await playBlocking({ ...optionsOf(seed), goOn });
    else if (what === 'crowd') commands += await playCrowd({ ...optionsOf(seed), goOn });
    else if (what === 'transactions') commands += await playTransactions({ ...optionsOf(seed), goOn });
    else if (what === 'sessions') commands += await playSessions({ ...optionsOf(seed), goOn });
    else if (what === 'faults') commands += await playFaults({ ...optionsOf(seed), goOn });
    else if (what === 'search') commands += await playSearch({ ...optionsOf(seed), what, goOn });
    else if (what === 'order') commands += await playOrder({ ...optionsOf(seed), what, goOn });
    else if (what === 'queries') commands += await playQueries({ ...optionsOf(seed), what, goOn });
    else if (what === 'redis') commands += await playAgainstRedis({ ...optionsOf(seed), what, goOn });
    else if (what === 'modes' || what === 'modes-cluster')
      commands += await playModes({ ...optionsOf(seed), what, goOn });
    else if (what === 'restarts' || what === 'cluster')
      commands += await playRestarts({ ...optionsOf(seed), what, goOn });
    else commands += await play({ ...optionsOf(seed), goOn });
  } catch (error) {
    console.error(error.cause === undefined ? error.message : error);
    process.exit(1);
  }
  runs++;
}
console.log(
  `${commands} commands, ${programs} Lua programs and ${pieces} conversations with memcached's framers ` +
    `in ${runs} runs from seed ${first} on: no difference`,
);
