/** The queue and leaderboard workloads, against ringshard and, where they are installed, Redis and Valkey. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { isInstalled, REDIS_PEERS } from '../../support/installed.js';
import { redisServer } from '../../support/load/real-servers.js';
import { inconsistenciesOf, load, loadWhile } from '../../support/load/runs.js';
import { useStarted } from '../../support/load/started.js';
import { RawClient } from '../../support/raw-client.js';
import { useServers } from '../../support/servers.js';
import { waitFor } from '../../support/wait.js';

const started = useStarted();
const servers = useServers();

describe.each(['ringshard', ...REDIS_PEERS.map(({ program }) => program).filter(isInstalled)])('%s', (name) => {
  const peer = REDIS_PEERS.find(({ program }) => program === name);

  async function start(): Promise<{ url: string; client: RawClient }> {
    const { port } = await (peer === undefined ? servers.start({ shards: 4 }) : started(await redisServer(peer)));
    const client = await RawClient.open(port);
    onTestFinished(() => client.close());
    return { url: `redis://127.0.0.1:${port}`, client };
  }

  it('queue: every job is pushed and popped', async () => {
    const { url, client } = await start();
    for (const args of ['-c 2', '-c 7 -T 2 -P 8 -r 20 --resp 3', '-c 4 -r 5 --rate 5000']) {
      const result = await load(url, '--workload', 'queue', '-n', 400, ...args.split(' '));
      expect([...inconsistenciesOf(result), ...result.errors], args).toEqual([]);
      expect(result.operations, args).toMatchObject([
        { name: 'BRPOP', succeeded: 200 },
        { name: 'LPUSH', succeeded: 200 },
      ]);
      expect(await client.call('DBSIZE'), args).toBe(0);
    }
  });

  it('queue: half of the connections produce, and a stopped run pushes for every pop', async () => {
    const { url, client } = await start();
    const { operations } = await loadWhile([url, '--workload', 'queue', '-c', 6], async () => {
      let commands: string[] = [];
      await waitFor(async () => {
        commands = String(await client.call('CLIENT', 'LIST')).match(/(?<=cmd=)(brpop|lpush)/g) ?? [];
        return commands.length === 6;
      });
      expect(commands.sort().join(' ')).toBe('brpop brpop brpop lpush lpush lpush');
    });
    expect(operations[1]?.sent).toBe(operations[0]?.sent);
  });

  it('leaderboard: uses the members that it has preloaded', async () => {
    const { url, client } = await start();
    const result = await load(url, '--workload', 'leaderboard', '--members', 10_000, '-r', 2, '-n', 300, '-c', 4);
    expect([...inconsistenciesOf(result), ...result.errors]).toEqual([]);
    expect(result.totals.succeeded).toBe(300);
    expect(result.settings.distribution).toBe('uniform over 2 keys of 10,000 members');
    for (const n of [0, 1]) expect(await client.call('ZCARD', `board:00000000000${n}`)).toBe(10_000);
  });
});
