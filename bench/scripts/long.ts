/** The latency of GETs on one shard while a script holds another. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Generator } from '../server/generator/client.js';
import { shardOfSlot, slotOf } from '../support/built.js';
import { burn } from '../support/burner.js';
import { OURS, ourCommand } from '../support/contestants.js';
import { withClient } from '../support/resp-client.js';
import { rotated } from '../support/rounds.js';
import { type RunningServer, withLog, withServers } from '../support/servers.js';
import type { Context } from './options.js';

const STRINGS = { keys: { prefix: '{a}:', count: 10_000 }, valueBytes: 64 };
const GROUP = '5,000 GETs per second from 50 connections, on another shard than the script';
/** On a busy machine, a smoke run's short phase can pass without a reply. It is then repeated. */
const ATTEMPTS = 50;
/** Redis has `os.clock` from 7.4 on, and a TIME that advances in scripts before 7.2. */
const SPIN = `local hasClock, clock = pcall(function() return os.clock end)
  if not hasClock then clock = function() local t = redis.call('TIME') return t[1] + t[2] / 1e6 end end
  local finish = clock() + ARGV[1]
  for _ = 1, 50000 do
    for _ = 1, 1000 do redis.call('INCR', KEYS[1]) end
    if clock() > finish then break end
  end
  return 1`;

export async function measureLong({ options, metrics, contestants }: Context): Promise<void> {
  const shards = Math.max(2, options.shards);
  const shardOf = (key: string): number => shardOfSlot(slotOf(Buffer.from(key)), shards);
  const key = [...'bcdefghij'].find((one) => shardOf(one) !== shardOf('a')) as string;
  const ms = options.smoke ? 50 : 1000;
  const spin = ({ port }: RunningServer): Promise<number> =>
    withClient(port, (client) => client.integer('EVAL', SPIN, 1, key, ms / 1000));
  const generator = new Generator();

  async function p999During({ port, pid }: RunningServer, phase: () => Promise<unknown>): Promise<number> {
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      const gets = generator.start({ kind: 'paced-gets', port, pid, ...STRINGS, connections: 50, rate: 100 });
      await sleep((attempt * ms) / 5);
      gets.reset();
      await phase();
      const p999 = (await gets.stop()).latency?.p999;
      if (Number.isFinite(p999)) return p999 as number;
    }
    return Number.NaN;
  }

  const ours = options.log ? withLog(ourCommand(shards)) : ourCommand(shards);
  const commands = contestants.map((command) => (command.name === OURS ? ours : command));
  await withServers(commands, async (servers) => {
    for (const server of servers) {
      await generator.run({ kind: 'fill', port: server.port, ...STRINGS, options: [] });
      await p999During(server, () => spin(server));
    }
    for (let round = 0; round < options.rounds; round++) {
      for (const server of rotated(servers, round)) {
        const add = (id: string, label: string, unit: 'us' | 'count', value: number): void =>
          metrics.add({ id: `long/${id}`, group: GROUP, label, unit, better: 'less' }, server.name, round, value);
        const idle = await p999During(server, () => sleep(ms));
        const beside = await p999During(server, () => spin(server));
        // The control: what a busy core costs on this machine, whoever uses it.
        const stopBurner = burn(1);
        const control = await p999During(server, () => sleep(ms)).finally(stopBurner);
        add('idle', 'p99.9 alone', 'us', idle);
        add('script', 'p99.9 beside the script', 'us', beside);
        add('control', 'p99.9 beside a busy process', 'us', control);
        add('ratio', 'beside the script / alone', 'count', beside / idle);
      }
    }
  }).finally(() => generator.close());
}
