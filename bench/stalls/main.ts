/** `npm run bench -- stalls`: how long work delays other clients, seen from outside and from inside. See `--help`. */
import { REDIS_COLUMNS } from '../support/comparison.js';
import { ourCommand } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { matchesFilter } from '../support/options.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand, withServers } from '../support/servers.js';
import { COMMAND_LINE, SETUPS, WORK } from './options.js';
import { measureSteps, STEP_COLUMNS } from './steps.js';
import { measureWaits } from './waits.js';

const WAITS_NOTE =
  '5,000 GETs per second from 50 connections. Each is timed from when it was due, so its wait can span several commands. idle and busy-core are controls, in which the server has no other work.';

await runBenchmark(COMMAND_LINE, async (options) => {
  const { only, rounds, keys, elements } = options;
  const work = WORK.filter((name) => matchesFilter(only, `waits/${name}`));
  const setups = SETUPS.filter((name) => matchesFilter(only, `steps/${name}`));
  const peers = findPeers(options.redis && work.length > 0 ? REDIS_AND_VALKEY : []);
  const ours = options.shards
    .map(Number)
    .map((shards) => ({ ...ourCommand(shards), name: countText(shards, 'shard') }));
  const commands = [...peers.redisPeers.map((peer) => redisCommand(peer)), ...ours];
  const metrics = new Metrics();
  for (const name of work) {
    printProgress(`${name}\n`);
    await metrics.attempt(name, () =>
      withServers(commands, (servers) => measureWaits(name, servers, options, metrics)),
    );
  }
  const notes = work.length > 0 ? [WAITS_NOTE] : [];
  if (setups.length > 0) notes.push(...(await measureSteps(setups, options, metrics)));
  const setup = `${countText(rounds, 'round')}; commands name ${countText(keys, 'key')} of 16 B; other work covers ${countText(elements, 'element')}`;
  const columns = [
    ...REDIS_COLUMNS,
    ...ours.map(({ name }) => ({ name, title: name, role: 'ours' }) as const),
    ...STEP_COLUMNS.map((name) => ({ name, title: name, role: 'aside' }) as const),
  ];
  publish(COMMAND_LINE, { setup, peers, metrics, columns, notes }, options);
});
