/** A shard of this thread's own, in which a command runs on copies of its keys. It serves one command at a time. */
import type { Word } from '../../../acceptor/clients/in-process/request-writer.js';
import type { Slices, Steps } from '../../../acceptor/scheduling/slices.js';
import { PAGE } from '../../../engine/layout/memory.js';
import type { Engine } from '../../../shards/wasm/engine.js';
import { compileEngine } from '../../../shards/wasm/load.js';
import type { Received, Words } from '../../partition/routing/call.js';
import type { Argument } from '../session/contract.js';
import { argumentOf, named, privateShard, soleOwner } from '../session/private-shard.js';
import { Session } from '../session/session.js';
import type { Ask } from './copies.js';

const MEMORY_BYTES = 1024 ** 3;
/** Memory cannot shrink, so a shard that has grown by more than this is dropped. */
const KEPT_BYTES = 32 * 1024 ** 2;

export interface Workspace {
  readonly ask: Ask;
  readonly run: (request: Words, protocol: number) => Promise<Received>;
}

const toArgument = (word: Word): Argument => (ArrayBuffer.isView(word) ? argumentOf(word) : String(word));

/** `bytes` is the size that the shard's memory has begun with. */
let spare: { readonly engine: Engine; readonly bytes: number } | undefined;
let previous: Promise<unknown> = Promise.resolve();

/** `use` gets an empty shard, whose time stands at `nowMs`. It must not wait for other nodes. */
export function withWorkspace<T>(slices: Slices, nowMs: number, use: (workspace: Workspace) => Promise<T>): Promise<T> {
  const result = previous.then(() => borrow(slices, nowMs, use));
  previous = result.catch(() => {});
  return result;
}

async function borrow<T>(slices: Slices, nowMs: number, use: (workspace: Workspace) => Promise<T>): Promise<T> {
  const engine = spare?.engine ?? privateShard(compileEngine(), MEMORY_BYTES / PAGE, MEMORY_BYTES);
  const firstBytes = spare?.bytes ?? engine.bytes.length;
  spare = undefined;
  const session = new Session(
    [engine],
    soleOwner(() => {}),
  );
  function* run([name, args]: Words, protocol: number): Steps<Received> {
    session.protocol = protocol;
    const { bytes, start, end } = yield* session.callInSlices(named(name), args.map(toArgument));
    return [Buffer.from(bytes.subarray(start, end))];
  }
  function* runEach(requests: Parameters<Ask>[0]): Steps<Received[]> {
    const replies: Received[] = [];
    for (const [, ...commands] of requests) {
      for (const command of commands) replies.push(yield* run(command, 2));
      yield;
    }
    return replies;
  }
  function* empty(): Steps<void> {
    yield* run(['flushall', []], 2);
    session.end();
    while (engine.exports.housekeep() !== 0) yield;
  }
  session.begin({ connection: 0, flags: 0, database: 0, protocol: 2, nowMs });
  const result = await use({
    ask: async (requests) => slices.run(runEach(requests)),
    run: async (request, protocol) => slices.run(run(request, protocol)),
  });
  if (engine.bytes.length > firstBytes + KEPT_BYTES) return result;
  await slices.run(empty());
  spare = { engine, bytes: firstBytes };
  return result;
}
