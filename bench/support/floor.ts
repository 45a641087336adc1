/** The floor: a server that answers with canned bytes (floor.mjs). No server in Node can be faster with this client. */
import { join } from 'node:path';
import { FLOOR } from './contestants.js';
import type { Batch } from './drive.js';
import { encodeRequest, Random } from './requests.js';
import { type RunningServer, type ServerCommand, startServer } from './servers.js';

interface Canned {
  readonly request: (random: Random, serial: number) => string[];
  readonly canned?: string;
}

export function floorCommand(workloads: readonly Canned[]): ServerCommand {
  const kinds = workloads.flatMap(({ request, canned }) => {
    if (canned === undefined) return [];
    const sample = encodeRequest(request(new Random(1), 0));
    return [{ start: `${sample.split('\n', 3).join('\n')}\n`, requestBytes: sample.length, reply: canned }];
  });
  return commandOf(kinds);
}

/** For requests of any size, one at a time. `replies` are by a connection's first bytes. */
export function floorOfReads(replies: Readonly<Record<string, string>>): ServerCommand {
  return commandOf(Object.entries(replies).map(([start, reply]) => ({ start, reply })));
}

function commandOf(kinds: readonly object[]): ServerCommand {
  const file = join(import.meta.dirname, 'floor.mjs');
  return { name: FLOOR, file: process.execPath, args: [file, '{port}', JSON.stringify(kinds)] };
}

/** Three processes, of which the first forwards two requests in three (forwarding-floor.mjs). */
export async function startForwardingFloor(): Promise<RunningServer> {
  const file = join(import.meta.dirname, 'forwarding-floor.mjs');
  const start = (...others: RunningServer[]): Promise<RunningServer> =>
    startServer({
      name: FLOOR,
      file: process.execPath,
      args: [file, '{port}', ...others.map(({ port }) => `${port}`)],
    });
  const owners = [await start(), await start()];
  const entry = await start(...owners);
  const nodes = [entry, ...owners];
  const stop = async (): Promise<void> => {
    for (const node of nodes) await node.stop();
  };
  return { ...entry, pids: nodes.map(({ pid }) => pid), stop };
}

/** The same requests, with the replies that the floor gives. The client checks them as it does the real ones. */
export function floorBatches(batches: readonly Batch[], canned: string | undefined): Batch[] {
  if (canned === undefined) return [];
  return batches.map((batch) => ({ ...batch, replies: batch.replies && Buffer.from(canned.repeat(batch.requests)) }));
}
