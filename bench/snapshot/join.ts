/** What the clients of a leader feel while a new node gets all data from it. */
import { setTimeout as after } from 'node:timers/promises';
import { burn } from '../support/burner.js';
import { runLoad } from '../support/load.js';
import { freePort } from '../support/ports.js';
import { cpuSeconds } from '../support/process-figures.js';
import { type Contestant, figureOf, start } from './contestants.js';
import type { Data } from './measure.js';

const LOOK_MS = 100;
const TOP_SECONDS = 4;
/** The load goes on for so long at the most while the node joins. */
const JOIN_SECONDS = 600;
const CLIENTS = ['-c', '16'];

export interface Join {
  readonly rate: number;
  /** Milliseconds, from the time at which requests were due: before, and until the node has everything. */
  readonly before: Latencies;
  readonly during: Latencies;
  /** Without the new node, beside a process that does nothing but take as much CPU time as that one did: `share` of a processor. */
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

/** Half of the highest rate of GETs and SETs, alike. */
export async function measureJoin(data: Data, seconds: number): Promise<Join> {
  const peers = { a: `127.0.0.1:${await freePort()}`, b: `127.0.0.1:${await freePort()}` };
  const options = (id: string, list: string) => [
    ...['--cluster-enabled', 'yes', '--node-id', id, '--peers', list, '--shards', '1'],
  ];
  const leader = await start('ringshard', options('a', `a=${peers.a}`));
  let learner: Contestant | undefined;
  try {
    await isReady(leader);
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
    await isReady(learner);
    const joined = (performance.now() - began) / 1000;
    const share = ((cpuSeconds(learner.server.pid) ?? Number.NaN) - cpuBefore) / joined;
    end.abort();
    const during = await loading;
    const snapshotMib = (await figureOf(learner, 'raft', 'raft_snapshot_bytes')) / 1024 ** 2;
    await learner.stop();
    learner = undefined;
    // One that is due now would be felt, too.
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

async function isReady(contestant: Contestant): Promise<void> {
  while ((await figureOf(contestant, 'raft', 'raft_ready')) !== 1) await after(LOOK_MS);
}
