/** Measures the latency of a leader's clients while a new node catches up. */
import { setTimeout as after } from 'node:timers/promises';
import { freePort } from '../../test/support/free-port.js';
import { burn } from '../support/burner.js';
import { runLoad } from '../support/load.js';
import { cpuSeconds } from '../support/process-stats.js';
import { type Contestant, infoNumber, start } from './contestants.js';
import type { Data } from './measure.js';

const POLL_MS = 100;
const TOP_SECONDS = 4;
/** Maximum duration of the load during the join. */
const JOIN_SECONDS = 600;
const CLIENTS = ['-c', '16'];

export interface Join {
  readonly rate: number;
  /** Latencies before and during the join, in milliseconds from the intended send time. */
  readonly before: Latencies;
  readonly during: Latencies;
  /** Control run: no node joins, but a dummy process uses as much CPU as the new node did (`share` of a core). */
  readonly beside: Latencies;
  readonly share: number;
  readonly snapshotMib: number;
  readonly seconds: number;
}

interface Latencies {
  readonly p50: number;
  readonly p99: number;
  readonly generator: number;
}

/** The load is 50 % GET and 50 % SET, at half of the leader's maximum rate. */
export async function measureJoin(data: Data, seconds: number): Promise<Join> {
  const peers = { a: `127.0.0.1:${await freePort()}`, b: `127.0.0.1:${await freePort()}` };
  const options = (id: string, list: string) => [
    ...['--cluster-enabled', 'yes', '--node-id', id, '--peers', list, '--shards', '1'],
  ];
  const leader = await start('ringshard', options('a', `a=${peers.a}`));
  let learner: Contestant | undefined;
  try {
    await waitUntilReady(leader);
    const shape = [leader.url, '-r', String(data.keys), '-d', String(data.valueBytes), '--ratio', '1:1', ...CLIENTS];
    await runLoad([...shape, '--preload', '-n', '1'], leader.server.pid);
    await leader.client.send('RAFT', 'SNAPSHOT');
    const top = await runLoad([...shape, '--duration', `${Math.min(TOP_SECONDS, seconds)}s`], leader.server.pid);
    const rate = Math.round(top.result.totals.throughput / 2);
    const load = async (duration: number, signal?: AbortSignal): Promise<Latencies> => {
      const args = [...shape, '--rate', String(rate), '--warmup', '1s', '--duration', `${duration}s`];
      const { result } = await runLoad(args, leader.server.pid, signal);
      const { p50, p99 } = result.totals.latency;
      return {
        p50: p50 / 1000,
        p99: p99 / 1000,
        generator: Math.max(...result.series.map(({ stall }) => stall)) / 1000,
      };
    };
    const before = await load(seconds);
    learner = await start('ringshard', [...options('b', `a=${peers.a},b=${peers.b}`), '--cluster-join', 'yes']);
    const end = new AbortController();
    const loading = load(JOIN_SECONDS, end.signal);
    await after(1500);
    const began = performance.now();
    const cpuBefore = cpuSeconds(learner.server.pid) ?? Number.NaN;
    const added = await leader.client.send('RAFT', 'ADD', 'b', peers.b);
    if (added !== 'OK') throw new Error(`the node was not added: ${added}`);
    await waitUntilReady(learner);
    const joined = (performance.now() - began) / 1000;
    const share = ((cpuSeconds(learner.server.pid) ?? Number.NaN) - cpuBefore) / joined;
    end.abort();
    const during = await loading;
    const snapshotMib = (await infoNumber(learner, 'raft', 'raft_snapshot_bytes')) / 1024 ** 2;
    await learner.stop();
    learner = undefined;
    // Snapshot now, so that an automatic one does not disturb the control run.
    await leader.client.send('RAFT', 'SNAPSHOT');
    const endBurning = burn(share);
    const beside = await load(seconds);
    await endBurning();
    return { rate, before, during, beside, share, snapshotMib, seconds: joined };
  } finally {
    await learner?.stop();
    await leader.stop();
  }
}

async function waitUntilReady(contestant: Contestant): Promise<void> {
  while ((await infoNumber(contestant, 'raft', 'raft_ready')) !== 1) await after(POLL_MS);
}
