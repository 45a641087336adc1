/** A write that the log or the gate refuses gets an error in the client's protocol. */

import { expect, it, vi } from 'vitest';
import { type Answer, Pieces } from '../../../../../src/acceptor/clients/handler.js';
import { CommandState } from '../../../../../src/acceptor/connection/request-state.js';
import { commandId } from '../../../../../src/config/commands/table.js';
import { MemcachedCommands } from '../../../../../src/coordinator/handlers/memcached/commands.js';
import { PROTOCOL_MEMCACHED, PROTOCOL_MEMCACHED_BINARY } from '../../../../../src/engine/layout/batch.js';
import { LOCAL_COMMAND, LOCAL_PAUSED } from '../../../../../src/engine/layout/connection.js';
import { MC_BITS, MC_END, MC_OPCODE, MC_QUIET } from '../../../../../src/engine/layout/memcached.js';
import { BINARY_FLUSH, BINARY_FLUSHQ } from '../../../../../src/engine/layout/memcached-binary.js';
import { Failure, OK } from '../../../../../src/rings/messages/value.js';
import { binaryReplies } from '../../../../support/memcached-binary.js';

const ERROR = 'CLUSTERDOWN no leader';
const TEMPORARY = [expect.stringMatching(/^81.. 0086 .* Temporary failure$/)];
/** A Unix time before the fake server's clock. */
const PAST_SECONDS = 1_000_000_000;

/** A server whose log replies `answer` to every write. */
function serverWith(protocol: number, answer: Answer = new Failure(ERROR), gateError?: string) {
  const endAfterReply = vi.fn();
  const server = {
    ports: [],
    config: { current: { memcachedFlushAll: true } },
    acceptor: { records: { protocol: () => protocol, database: () => 0 } },
    access: { refusal: () => undefined },
    clients: { find: () => undefined },
    pause: {},
    misses: { replyTo: () => undefined },
    stats: { noteIfForMemory: () => {} },
    monitors: { showWords: () => {}, showMemcached: () => {} },
    gate: { refusal: () => gateError, isFullIn: () => false },
    longChanges: { make: (change: () => unknown) => change() },
    replication: () => ({ run: async () => answer }),
    saves: { afterFlush: async () => {} },
    groups: { isPartitioned: false },
    routing: { isDivided: false },
    now: () => PAST_SECONDS * 2000,
    toWallClock: (at: number) => at,
    waitTime: () => 0,
  };
  const commands = new MemcachedCommands(server as never, vi.fn());
  const run = async (name: string, reason: number, args: Buffer[]) =>
    Buffer.concat(
      (await commands.run({ endAfterReply, command: new CommandState() } as never, {
        command: commandId(name),
        reason,
        args,
      })) as Buffer[],
    );
  const line = async (text: string) => String(await run('mc|local', LOCAL_COMMAND, [Buffer.from(text)]));
  return { run, line, endAfterReply };
}

function argsOf(opcode: number, bits = 0): Buffer[] {
  const options = Buffer.alloc(128);
  options.writeUInt32LE(opcode, MC_OPCODE);
  options.writeUInt32LE(bits, MC_BITS);
  return [Buffer.from('key'), options];
}

it.each<[string, Answer, string?]>([
  ['the log', new Failure(ERROR)],
  ['a shard', new Pieces([Buffer.from(`-${ERROR}\r\n`)])],
  ['the gate', OK, ERROR],
])('flush_all reports an error from %s', async (_, answer, gateError = undefined) => {
  const { line } = serverWith(PROTOCOL_MEMCACHED, answer, gateError);
  expect(await line('flush_all')).toBe(`SERVER_ERROR ${ERROR}\r\n`);
  expect(await line('flush_all noreply')).toBe('');
});

it('a binary flush reports an error even if it is quiet', async () => {
  const { run } = serverWith(PROTOCOL_MEMCACHED_BINARY);
  for (const args of [argsOf(BINARY_FLUSH), argsOf(BINARY_FLUSHQ, MC_QUIET)])
    expect(binaryReplies(await run('mc|binary|local', LOCAL_COMMAND, args))).toEqual(TEMPORARY);
});

it('a flush_all whose time has passed reports an error to its client', async () => {
  const { line } = serverWith(PROTOCOL_MEMCACHED);
  expect(await line(`flush_all ${PAST_SECONDS}`)).toBe(`SERVER_ERROR ${ERROR}\r\n`);
});

it('a paused binary write gets a binary error', async () => {
  const { run } = serverWith(PROTOCOL_MEMCACHED_BINARY);
  expect(binaryReplies(await run('mc|binary|store', LOCAL_PAUSED, argsOf(1)))).toEqual(TEMPORARY);
});

it('a paused text write gets an error unless it has noreply', async () => {
  const { run } = serverWith(PROTOCOL_MEMCACHED);
  expect(String(await run('mc|store', LOCAL_PAUSED, argsOf(0)))).toBe(`SERVER_ERROR ${ERROR}\r\n`);
  expect(String(await run('mc|store', LOCAL_PAUSED, argsOf(0, MC_QUIET)))).toBe('');
});

it.each([ERROR, undefined])('an error before the last key of a gat ends the connection (%#)', async (gateError) => {
  const { run, endAfterReply } = serverWith(PROTOCOL_MEMCACHED, new Failure(ERROR), gateError);
  await run('mc|gat', LOCAL_PAUSED, argsOf(0, MC_END));
  expect(endAfterReply).not.toHaveBeenCalled();
  expect(String(await run('mc|gat', LOCAL_PAUSED, argsOf(0)))).toBe(`SERVER_ERROR ${ERROR}\r\n`);
  expect(endAfterReply).toHaveBeenCalled();
});
