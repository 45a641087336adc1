/** Checks and runs engine commands, for transactions and bursts. */
import { performance } from 'node:perf_hooks';
import type { Work } from '../../acceptor/scheduling/work.js';
import type { ShardSet } from '../../base/shard-set.js';
import type { Client } from '../../clients/client.js';
import { type Command, commandById } from '../../commands/table.js';
import { FRAME_COMMAND } from '../../engine/layout/batch.js';
import { wordsOfFrame } from '../../request/measure.js';
import { noteIfSlow } from '../../request/timing.js';
import type { ReplyBuilder } from '../scheduler/exec-replies.js';
import type { Execution } from '../scheduler/execution.js';
import type { TransactionParts } from './parts.js';

interface Owner {
  readonly server: TransactionParts;
  readonly client: Client;
  readonly shards: ShardSet;
  readonly reply: ReplyBuilder;
}

/** Whether an unfinished command holds any key of its shards. */
export function hasHolds({ server, shards }: Owner): boolean {
  for (const { shard, engine } of server.ports) if (shards.has(shard) && engine.exports.hasHolds() !== 0) return true;
  return false;
}

export function hasRoom({ server, shards }: Owner, { session }: Execution): boolean {
  for (let shard = shards.next(0); shard >= 0; shard = shards.next(shard + 1)) {
    if (session.hasRoom(shard)) continue;
    server.acceptor.engine.exports.setMayBeFull(true);
    return false;
  }
  return true;
}

/** A command that takes several steps is timed for the slow log. */
export function* runFrames(owner: Owner, { session }: Execution, start: number, end: number): Work<void> {
  const { engine } = owner.server.acceptor;
  let since = 0;
  for (let frame = start; ; yield) {
    const next = session.runFrames(engine, frame, end, owner.reply);
    if (next === frame) {
      since ||= performance.now();
    } else if (since !== 0) {
      noteDuration(owner, frame, since);
      since = 0;
    }
    if (next === end) return;
    frame = next;
  }
}

export function noteDuration({ server, client }: Owner, frame: number, since: number): void {
  const command = commandById(server.acceptor.engine.halves[(frame + FRAME_COMMAND) >>> 1] as number) as Command;
  noteIfSlow(server, command, client, (performance.now() - since) * 1000, () => wordsOfFrame(server, frame));
}
