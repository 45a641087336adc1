/** No push lands inside a reply, in any mode. unit/acceptor/connection/pushes.test.ts has the cases with exact timing. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'vitest';
import { Cluster } from '../../../support/cluster/cluster.js';
import { Groups } from '../../../support/groups.js';
import { ifThorough, SEED, sized } from '../../../support/seed.js';
import type { Options } from '../../../support/server-process.js';
import { useServers } from '../../../support/servers.js';
import { playPushes } from './play.js';

/** Only a hung run takes this long, even on a busy machine. */
const HANGING_MS = 600_000;
const LOG = { appendonly: 'yes' };
const THREADS = { 'io-threads': 2 };
/** A stall of the machine must cause no time-out. */
const PATIENT = { 'cluster-write-timeout': 60_000 };
const servers = useServers();

async function single(options: Options): Promise<number> {
  const dir = mkdtempSync(join(tmpdir(), 'ringshard-pushes-'));
  servers.later(() => rmSync(dir, { recursive: true, force: true }));
  return (await servers.start({ dir, ...options })).port;
}

async function follower(shards: number): Promise<number> {
  const cluster = await Cluster.start(2, { ...PATIENT, shards }, false);
  servers.later(() => cluster.end());
  return cluster.others((await cluster.leader()).id)[0]?.ports.client as number;
}

async function forwarder(shards: number): Promise<number> {
  const groups = await Groups.start(2, { options: { ...PATIENT, shards } });
  servers.later(() => groups.end());
  return (await groups.leader(0)).ports.client;
}

interface Mode {
  readonly name: string;
  /** Returns the port. */
  readonly start: () => Promise<number>;
  readonly hasGroups?: boolean;
}

const MODES: Mode[] = [
  { name: 'no log', start: () => single({}) },
  { name: 'a log and shards', start: () => single({ ...LOG, shards: 2 }) },
  { name: 'I/O threads', start: () => single({ ...THREADS, shards: 2 }) },
  { name: 'two groups', start: () => forwarder(1), hasGroups: true },
  ...ifThorough<Mode>(
    { name: 'shards', start: () => single({ shards: 4 }) },
    { name: 'rings', start: () => single({ shards: 2, dispatch: 'ring' }) },
    { name: 'a log', start: () => single(LOG) },
    { name: 'a synced log', start: () => single({ ...LOG, appendfsync: 'always' }) },
    { name: 'a follower', start: () => follower(1) },
    { name: 'a follower with shards', start: () => follower(3) },
    { name: 'two groups with shards', start: () => forwarder(2), hasGroups: true },
  ),
];

for (const [i, { name, start, hasGroups = false }] of MODES.entries()) {
  it(`pushes stay between replies: ${name}`, { timeout: HANGING_MS }, async () => {
    await playPushes(await start(), SEED * 100 + i, sized(3), hasGroups).catch((cause) => {
      const command = `SEED=${SEED} npm test -- test/fuzz/modes/pushes -t ': ${name}$'`;
      throw new Error(`repeat the requests, though not their timing, with: ${command}`, { cause });
    });
  });
}
