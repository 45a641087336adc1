/** A server with a log in the test's process, whose memory the test can make scarce. */
import { expect, onTestFinished, vi } from 'vitest';
import type { Replication } from '../../dist/acceptor/replication/replication.js';
import type { ShardPort } from '../../dist/acceptor/shards/shard-port.js';
import type { Engine } from '../../dist/shards/wasm/engine.js';
import { MIB, PAGE } from '../../src/engine/layout/memory.js';
import { plain, type RawClient, request } from './raw-client.js';
import { UnitServer } from './unit-server.js';

/** Sends lines, or scripts, as one pipeline. */
export async function pipeline(client: RawClient, lines: readonly string[]): Promise<unknown[]> {
  const requests = lines.map((line) => (line.includes('(') ? request('EVAL', line, 0) : request(...line.split(' '))));
  client.send(Buffer.concat(requests));
  return (await client.replies(lines.length)).map(plain);
}

export async function start(options: Parameters<typeof UnitServer.start>[0]) {
  const s = await UnitServer.start({ shards: 2, appendonly: true, maxmemoryPolicy: 'noeviction', ...options });
  onTestFinished(() => s.close());
  const log = s.server.parts.replication() as Replication;
  const client = await s.open();
  await expect.poll(() => client.call('EXISTS', 'k'), { timeout: 30_000 }).toBe(0);
  const send = (lines: readonly string[]) => pipeline(client, lines);
  const setRoom = (bytes: number): void => {
    vi.spyOn(log.admission, 'room', 'get').mockReturnValue(bytes);
    log.evictor.check();
  };
  return { s, log, send, setRoom };
}

/** Replaces % by the number of the repetition. */
export const times = (count: number, ...lines: string[]): string[] =>
  Array.from({ length: count }, (_, i) => lines.map((line) => line.replaceAll('%', String(i)))).flat();

/** Makes shard 0 as small as this. */
export function shrink(s: UnitServer, bytes: number): Engine['exports'] {
  const { exports } = (s.server.parts.ports[0] as ShardPort).engine;
  exports.configure(bytes / PAGE, bytes / PAGE, 256, 0, 0, 512 * MIB);
  return exports;
}
