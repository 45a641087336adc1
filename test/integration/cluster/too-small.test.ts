/** A node whose shards or machine cannot hold the committed data. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { InternalRequests } from '../../../dist/acceptor/internal/internal-requests.js';
import { InternalResult } from '../../../dist/acceptor/internal/internal-result.js';
import type { Replication } from '../../../dist/acceptor/replication/replication.js';
import { runCluster } from '../../../dist/cli/cluster/main.js';
import { LiveConfig } from '../../../dist/config/index.js';
import { statusOf } from '../../../dist/http/health.js';
import { TEXTS } from '../../../src/config/commands/texts.js';
import { MIB } from '../../../src/engine/layout/memory.js';
import { pipeline, shrink, start, times } from '../../support/admission.js';
import { freePort } from '../../support/free-port.js';
import { UnitServer } from '../../support/unit-server.js';
import { waitFor } from '../../support/wait.js';

const TOO_SMALL = expect.stringMatching(/^-MISCONF this node has too little memory/);
const IN_LOG = expect.stringMatching(/^-UNKNOWNOUTCOME the write is in the log/);
const VALUE = 'x'.repeat(10_000);
const WAIT_MS = 60_000;

const logOf = ({ server }: UnitServer) => server.parts.replication() as Replication;
const halted = ({ server }: UnitServer) => waitFor(() => statusOf(server.parts) === 'too small', WAIT_MS);

async function startNode(options: Parameters<typeof UnitServer.start>[0]): Promise<UnitServer> {
  const node = await UnitServer.start(options);
  onTestFinished(() => node.close());
  return node;
}

async function cli(node: UnitServer, ...args: string[]): Promise<string> {
  const pieces: string[] = [];
  const out = (piece: string) => void pieces.push(piece);
  await runCluster(
    [...args, '--url', `redis://127.0.0.1:${node.server.listeners.addresses[0]?.port}`],
    {},
    { out, error: out },
  );
  return pieces.join('');
}

it.each(['direct', 'ring'] as const)(
  'answers no read after a lost write, and has it at the next start (%s)',
  async (dispatch) => {
    const { s, send } = await start(dispatch === 'ring' ? { dispatch } : {});
    const [a, b] = s.keys;
    const waiter = await s.open();
    waiter.send('BLPOP list 0\r\n');
    await s.waiting(1);
    shrink(s, 2 * MIB);
    let count = 0;
    let replies: unknown[];
    do replies = await send([`SET {${a}}${++count} ${VALUE}`, `STRLEN {${a}}${count}`, `LCS ${b} {${a}}${count} LEN`]);
    while (replies[0] === 'OK');
    expect(replies).toEqual([IN_LOG, TOO_SMALL, TOO_SMALL]);
    await halted(s);
    expect(await send([`GET ${b}`, `SET ${b} 1`, 'DBSIZE', "return redis.call('get', 'k')", 'SAVE'])).toEqual(
      Array(5).fill(TOO_SMALL),
    );
    expect(await send(['CONFIG SET appendonly no'])).toEqual([expect.stringMatching(/too small/)]);
    await waiter.closed();
    expect(await s.server.stop({ saves: true })).toBeUndefined();
    expect(await (await start({ dir: s.server.parts.config.current.dir })).send(['DBSIZE'])).toEqual([count]);
  },
);

it('starts, and says so, if its log has more data than its machine holds', async () => {
  const { s, send } = await start({ shards: 1 });
  await send(times(40, `SETRANGE k% ${MIB} x`));
  await s.server.stop({ saves: false });
  for (const name of ['machineBytes', 'machineBudget'] as const) {
    const spy = vi.spyOn(LiveConfig.prototype, name, 'get').mockReturnValue(20 * MIB);
    onTestFinished(() => spy.mockRestore());
  }
  const small = await startNode({
    dir: s.server.parts.config.current.dir,
    appendonly: true,
    shards: 1,
    maxmemory: 16 * MIB,
  });
  expect([statusOf(small.server.parts), await small.call('EXISTS', 'k0')]).toEqual(['too small', TOO_SMALL]);
});

it('gives up the lead, and still counts for the quorum', { timeout: 3 * WAIT_MS }, async () => {
  const ids = ['a', 'b', 'c'];
  const peers = (await Promise.all(ids.map(async (id) => `${id}=127.0.0.1:${await freePort()}`))).join(',');
  const nodes = await Promise.all(ids.map((nodeId) => startNode({ clusterEnabled: true, nodeId, peers, shards: 1 })));
  const leader = () => nodes.find((node) => logOf(node).status?.role === 'leader');
  await waitFor(() => leader() !== undefined && nodes.every(({ server }) => statusOf(server.parts) === 'ok'), WAIT_MS);
  const small = leader() as UnitServer;
  const others = nodes.filter((node) => node !== small);
  shrink(small, 2 * MIB);
  const client = await (others[0] as UnitServer).open();
  await waitFor(
    async () => (await pipeline(client, times(600, `SET k% ${VALUE}`))).every((reply) => reply === 'OK'),
    WAIT_MS,
  );
  await halted(small);
  await waitFor(() => others.includes(leader() as UnitServer), WAIT_MS);
  expect(await pipeline(await small.open(), ['READONLY', 'GET k599'])).toEqual(['OK', TOO_SMALL]);
  const next = leader() as UnitServer;
  expect(await small.call('INFO', 'raft')).toContain('raft_ready:0');
  const id = ids[nodes.indexOf(small)];
  const polled = (...args: string[]) => expect.poll(() => cli(next, ...args), { timeout: WAIT_MS });
  await polled('status').toMatch(new RegExp(`^${id} +follower +too small`, 'm'));
  await polled('wait', '--timeout', '0').toContain(`not ready within 0: node ${id} is too small`);
  await others.find((node) => node !== next)?.server.stop({ saves: false });
  await waitFor(async () => (await next.call('SET', 'more', 1)) === 'OK', WAIT_MS);
  expect(await next.call('DBSIZE')).toBe(601);
});

it('keeps a snapshot that does not fit', async () => {
  const { s, log, send } = await start({ shards: 1 });
  await send(times(10, 'SET k% 1'));
  expect(await log.snapshot()).toBeUndefined();
  await s.server.stop({ saves: false });
  const { dir } = s.server.parts.config.current;
  const full = new InternalResult([Buffer.from(TEXTS.OUT_OF_MEMORY)]);
  const load = vi.spyOn(InternalRequests.prototype, 'callWith').mockResolvedValue(full);
  onTestFinished(() => load.mockRestore());
  const small = await startNode({ dir, appendonly: true });
  expect([statusOf(small.server.parts), await small.call('EXISTS', 'k0')]).toEqual(['too small', TOO_SMALL]);
  await small.server.stop();
  load.mockRestore();
  expect(await (await start({ dir })).send(['DBSIZE'])).toEqual([10]);
});
