/** Measures latency and memory during a save, and the time to save and load. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { runLoad } from '../support/load.js';
import { residentBytes } from '../support/process-stats.js';
import { type Contestant, infoNumber, saveInBackground, start } from './contestants.js';
import type { Name } from './options.js';
import { busiestThreads, type Probed, probe } from './prober.js';

const POLL_MS = 20;

export interface Data {
  readonly keys: number;
  readonly valueBytes: number;
}

function shape({ keys, valueBytes }: Data): string[] {
  return ['-r', String(keys), '-d', String(valueBytes)];
}

/** Stores every key. */
async function fill({ url, server }: Contestant, data: Data): Promise<void> {
  await runLoad([url, ...shape(data), '--preload', '-n', '1', '-t', 'get'], server.pid);
}

interface Stalls {
  readonly phase: 'at rest' | 'saving';
  /** Latency of the main load, in milliseconds from the intended send time. */
  readonly getP99: number;
  readonly setP99: number;
  /** Results of the probe client, which has one request in flight. */
  readonly get: Probed;
  readonly set: Probed;
  readonly saveSeconds: number;
}

/** GETs and SETs at a fixed rate, first without a save and then with one. */
export async function measureStalls(name: Name, data: Data, rate: number, seconds: number): Promise<Stalls[]> {
  const contestant = await start(name, name === 'ringshard' ? ['--shards', '1'] : []);
  const { server } = contestant;
  try {
    await fill(contestant, data);
    // The acceptor and the shard; a peer has one thread for both.
    const threads = busiestThreads(server, name === 'ringshard' ? 2 : 1);
    const load = [contestant.url, ...shape(data), '--ratio', '1:1', '-c', '8', '--rate', String(rate)];
    const run = async (phase: Stalls['phase']): Promise<Stalls> => {
      const running = runLoad([...load, '--warmup', '1s', '--duration', `${seconds}s`], server.pid);
      let isOver = false;
      // Start probing and saving after the warm-up.
      const probing = after(1200).then(() => probe(server, threads, () => isOver));
      const saving = phase === 'saving' ? after(1500).then(() => saveInBackground(contestant)) : Promise.resolve(0);
      const [{ result }, saveSeconds] = await Promise.all([running, saving]);
      isOver = true;
      const p99Of = (operation: string) => {
        const found = result.operations.find((each) => each.name === operation);
        if (found === undefined) throw new Error(`no ${operation} was sent`);
        return found.latency.p99 / 1000;
      };
      return { phase, getP99: p99Of('get'), setP99: p99Of('set'), ...(await probing), saveSeconds };
    };
    return [await run('at rest'), await run('saving')];
  } finally {
    await contestant.stop();
  }
}

interface Extra {
  readonly dataBytes: number;
  /** The save's peak extra memory, as reported by the server. */
  readonly extraBytes: number;
  /** Peak RSS growth. For a peer this excludes the forked child's pages. */
  readonly grownBytes: number;
  readonly saveSeconds: number;
}

/** Overwrites every key at full speed during a save. */
export async function measureExtra(name: Name, data: Data): Promise<Extra> {
  const contestant = await start(name);
  try {
    await fill(contestant, data);
    const dataBytes = await infoNumber(contestant, 'memory', 'used_memory');
    const resident = () => residentBytes(contestant.server.pid) ?? Number.NaN;
    const before = resident();
    let peak = before;
    const sampler = setInterval(() => {
      peak = Math.max(peak, resident());
    }, POLL_MS);
    const saving = saveInBackground(contestant).finally(() => clearInterval(sampler));
    const all = ['--distribution', 'sequential', '-n', String(data.keys), '-t', 'set', '-c', '4', '-P', '16'];
    const writing = runLoad([contestant.url, ...shape(data), ...all, '--warmup', '0s'], contestant.server.pid);
    const [saveSeconds] = await Promise.all([saving, writing]);
    const extraBytes = await infoNumber(contestant, 'persistence', 'rdb_last_cow_size');
    return { dataBytes, extraBytes, grownBytes: peak - before, saveSeconds };
  } finally {
    await contestant.stop();
  }
}

interface StartTimes {
  readonly name: Name;
  /** From process start to ready, per round. */
  readonly seconds: readonly number[];
}

/** Times each server's start-up from the same file. ringshard writes it: Redis and Valkey refuse each other's. */
export async function measureStarts(names: readonly Name[], data: Data, rounds: number): Promise<StartTimes[]> {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-start-'));
  try {
    const writer = await start('ringshard', ['--dir', dir]);
    await fill(writer, data);
    await writer.client.send('SAVE');
    await writer.stop();
    const times = names.map((name) => ({ name, seconds: [] as number[] }));
    for (let round = 0; round < rounds; round++) {
      for (const { name, seconds } of times) {
        const contestant = await start(name, ['--dir', dir]);
        const keys = await contestant.client.send('DBSIZE');
        await contestant.stop();
        if (keys !== data.keys) throw new Error(`${name} has ${keys} keys of ${data.keys}`);
        seconds.push(contestant.server.readyMs / 1000);
      }
    }
    return times;
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Returns the seconds of each SAVE on an idle server. */
export async function measureSaves(name: Name, data: Data, rounds: number): Promise<number[]> {
  const contestant = await start(name);
  try {
    await fill(contestant, data);
    const seconds: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const began = performance.now();
      const reply = await contestant.client.send('SAVE');
      if (reply !== 'OK') throw new Error(`${name}: ${reply}`);
      seconds.push((performance.now() - began) / 1000);
    }
    return seconds;
  } finally {
    await contestant.stop();
  }
}
