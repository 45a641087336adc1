/** `npm run bench -- clients`: long pipelines of blocking clients, and bursts of new connections. See `--help`. */
import { REDIS_COLUMNS } from '../support/comparison.js';
import { OURS } from '../support/contestants.js';
import { countText } from '../support/format.js';
import { Metrics } from '../support/metrics.js';
import { findPeers, REDIS_AND_VALKEY } from '../support/peers.js';
import { publish } from '../support/report.js';
import { rotated } from '../support/rounds.js';
import { printProgress, runBenchmark } from '../support/run.js';
import { redisCommand, ringshardCommand, withServer } from '../support/servers.js';
import { CASES } from './cases.js';
import { COMMAND_LINE } from './options.js';

const QUANTITIES = [
  { id: 'ms', group: 'Time', unit: 'ms' },
  { id: 'cpuMs', group: 'CPU time', unit: 'ms' },
  { id: 'growth', group: 'Growth of memory', unit: 'bytes' },
] as const;

await runBenchmark(COMMAND_LINE, async (options) => {
  const peers = findPeers(REDIS_AND_VALKEY);
  const commands = [
    ...peers.redisPeers.map((peer) => redisCommand(peer)),
    ringshardCommand(OURS, ['--http-port', '0']),
  ];
  const metrics = new Metrics();
  for (let round = 0; round < options.rounds; round++) {
    for (const [name, { label, run }] of Object.entries(CASES)) {
      for (const command of rotated(commands, round)) {
        await metrics.attempt(`${name}, ${command.name}`, async () => {
          const result = await withServer(command, (server) => run(server, options));
          for (const { id, group, unit } of QUANTITIES.filter(({ id }) => id in result))
            metrics.add({ id: `${name}/${id}`, group, label: label(options), unit }, command.name, round, result[id]);
        });
        printProgress('.');
      }
    }
  }
  printProgress('\n');
  const columns = [...REDIS_COLUMNS, { name: OURS, title: 'ringshard', role: 'ours' as const }];
  const setup = `${countText(options.rounds, 'round')}, each with new servers`;
  publish(COMMAND_LINE, { setup, peers, metrics, columns }, options);
});
